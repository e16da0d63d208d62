package import JOSE
import Notation
package import Raft

/// The principals that issued a credential, directly or through other credentials.
///
/// A token carries its trace in a claim, and a stored credential keeps it in its record. A member can therefore tell
/// whether a credential descends from a revoked principal, even when the credentials in between no longer exist.
package struct IssuanceTrace: Sendable, Hashable {
    /// One principal, and the last time it issued something on the way to the credential.
    package struct Step: Sendable, Hashable {
        /// A digest of the principal's name, as `Principal` in the Tokens target computes it.
        package let principal: String
        /// The last command in the state that authenticated the principal.
        package let index: LogIndex
        /// Unix seconds.
        package let seconds: Int64

        package init(principal: String, index: LogIndex, seconds: Int64) {
            self.principal = principal
            self.index = index
            self.seconds = seconds
        }
    }

    /// The most principals that a credential can have above it. A longer trace is an error and is never shortened.
    package static let stepsMax = 64
    /// A caller's trace can exceed `stepsMax`. It must still decode, so that the caller gets an error that explains it.
    private static let decodedStepsMax = 512
    /// The length of a principal's digest in base64url.
    package static let principalBytes = 16

    /// At most one step for each principal.
    package private(set) var steps: [Step] = []

    package init() {}

    package var isEmpty: Bool { steps.isEmpty }

    /// Only the latest step of a principal is needed. If a revocation covers an earlier step, then the credential that
    /// took the later step was already revoked, or was authenticated by a state that did not have the revocation yet.
    package mutating func add(_ step: Step) {
        guard let position = steps.firstIndex(where: { $0.principal == step.principal }) else {
            steps.append(step)
            return
        }
        let existing: Step = steps[position]
        steps[position] = Step(
            principal: step.principal, index: max(existing.index, step.index),
            seconds: max(existing.seconds, step.seconds))
    }

    /// Keeps the principals, and replaces the index and the time of the step at each position.
    mutating func redate(_ date: (Int) -> (LogIndex, Int64)) {
        for position in steps.indices {
            let (index, seconds): (LogIndex, Int64) = date(position)
            steps[position] = Step(principal: steps[position].principal, index: index, seconds: seconds)
        }
    }

    package func merging(_ other: IssuanceTrace) -> IssuanceTrace {
        var merged = self
        for step in other.steps { merged.add(step) }
        return merged
    }
}

/// In tokens, commands and rows, a trace is an array of strings of the form `PRINCIPAL.INDEX.SECONDS`.
extension IssuanceTrace {
    package var json: JSON { .strings(steps.map { "\($0.principal).\($0.index.rawValue).\($0.seconds)" }) }

    /// Returns nil unless every element is a well-formed step.
    package init?(json: JSON) {
        guard let elements = json.arrayValue, elements.count <= Self.decodedStepsMax else { return nil }
        for element in elements {
            guard let step = element.stringValue.flatMap(Self.step) else { return nil }
            add(step)
        }
    }

    private static func step(_ text: String) -> Step? {
        let bytes: Span<UInt8> = text.utf8.span
        let period = UInt8(ascii: ".")
        // A principal's digest has a fixed length, and consists of visible ASCII.
        guard text.hasOnlyBytes(in: 0x21...0x7E), bytes.firstIndex(of: period, from: 0) == principalBytes,
            let indexEnd: Int = bytes.firstIndex(of: period, from: principalBytes + 1),
            let index: Int64 = number(bytes.extracting(principalBytes + 1..<indexEnd)),
            let seconds: Int64 = number(bytes.extracting(droppingFirst: indexEnd + 1)),
            UInt64(index) <= LogIndex.max.rawValue
        else { return nil }
        let principal = String(Substring(text.utf8.prefix(principalBytes)))
        return Step(principal: principal, index: LogIndex(UInt64(index)), seconds: seconds)
    }

    /// Returns nil unless the bytes are decimal digits, and their value fits.
    private static func number(_ digits: Span<UInt8>) -> Int64? {
        guard !digits.isEmpty else { return nil }
        var value: Int64 = 0
        for position in digits.indices {
            let digit = Int64(digits[position]) - Int64(UInt8(ascii: "0"))
            guard (0...9).contains(digit), value <= (Int64.max - digit) / 10 else { return nil }
            value = value * 10 + digit
        }
        return value
    }
}

extension IssuanceTrace: FieldValue {
    var stored: JSON? { json }

    static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError) -> Self {
        guard let trace = IssuanceTrace(json: try reader.value(name)) else {
            throw reader.error(name, "must be an issuance trace")
        }
        return trace
    }
}
