import Notation

/// The text that users see for a refused command.
///
/// A refusal's `message` is stored in the replicated state and is part of the digest that members compare. Changing it
/// would make members of different versions diverge, so the stored messages are frozen. To improve one, add a row to
/// `RefusalWording.all` instead. A new refusal needs no row, because it stores a code and arguments in place of a message.
package struct RefusalWording: Sendable {
    /// Stands for a value in both patterns. The values appear in the same order in both.
    static let placeholder: String = "{}"

    let stored: String
    let displayed: String
    /// The positions of the values that are stored as Unix seconds, and displayed as times.
    let timePositions: Set<Int>
    /// The fixed parts of `stored`. Every refusal is compared with all rows, so they are found only once.
    private let parts: [Substring]

    init(stored: String, displayed: String, timePositions: Set<Int> = []) {
        self.stored = stored
        self.displayed = displayed
        self.timePositions = timePositions
        parts = Self.fixedParts(of: stored)
    }

    /// The message to show for `refusal`. A message that has no row is shown as it is stored.
    package static func text(for refusal: CommandRefusal) -> String {
        all.lazy.compactMap { $0.rewording(refusal.message) }.first ?? refusal.message
    }

    /// The text to show for a field's rule without the field's name. The API uses it when it checks that rule before it
    /// proposes a command.
    package static func text(forRule rule: String) -> String {
        let message: String = text(for: .invalid("", rule))
        let fieldPrefix: String = CommandRefusal.invalid("", "").message
        return String(message.trimmingPrefix(fieldPrefix))
    }

    /// The text before, between and after the placeholders.
    static func fixedParts(of pattern: String) -> [Substring] {
        pattern.split(separator: placeholder, omittingEmptySubsequences: false)
    }

    /// Nil if `message` does not match the stored pattern.
    private func rewording(_ message: String) -> String? {
        guard let values: [Substring] = values(in: message) else { return nil }
        let texts: [String] = values.enumerated().map { position, value in
            guard timePositions.contains(position), let seconds = Int64(value) else { return String(value) }
            return RFC3339.text(seconds)
        }
        // No value follows the last fixed part.
        return zip(Self.fixedParts(of: displayed), texts + [""]).map { part, value in "\(part)\(value)" }.joined()
    }

    /// The text that `message` has in place of each placeholder. Nil if it does not match the stored pattern.
    private func values(in message: String) -> [Substring]? {
        guard parts.count > 1, let first = parts.first, let last = parts.last else {
            return message == stored ? [] : nil
        }
        guard message.hasPrefix(first), message.dropFirst(first.count).hasSuffix(last) else { return nil }
        var rest: Substring = message.dropFirst(first.count).dropLast(last.count)
        var values: [Substring] = []
        for part in parts.dropFirst().dropLast() {
            guard let range: Range<String.Index> = rest.firstRange(of: part) else { return nil }
            values.append(rest[..<range.lowerBound])
            rest = rest[range.upperBound...]
        }
        return values + [rest]
    }
}
