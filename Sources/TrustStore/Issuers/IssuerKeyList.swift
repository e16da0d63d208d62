/// A published key that is not used to verify tokens.
package struct SkippedIssuerKey: Sendable, Equatable, Record {
    /// Names the key and says why it was skipped.
    package var reason: String = ""
    /// True for a key with another purpose, such as encryption. Skipping it is normal.
    package var isForOtherUse: Bool = false

    init() {}

    /// The reason may quote the issuer's text, so it is shortened and limited to printable ASCII.
    package init(_ reason: String, isForOtherUse: Bool = false) {
        let bytes: [UInt8] = reason.utf8.prefix(Self.reasonBytesMax).map { (0x20..<0x7F).contains($0) ? $0 : 0x3F }
        self.reason = bytes.isEmpty ? "no reason was given" : String(decoding: bytes, as: UTF8.self)
        self.isForOtherUse = isForOtherUse
    }

    private static let reasonBytesMax: Int = 300

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("reason", &reason, .text)
        visit("other_use", &isForOtherUse)
    }
}

/// The contents of an issuer's key set, within the limits of the replicated state.
package struct IssuerKeyList: Sendable, Equatable {
    package private(set) var keys: [IssuerKey] = []
    package private(set) var skipped: [SkippedIssuerKey] = []

    /// A key that the log would reject is skipped, so that it does not block the other keys.
    package init(_ published: [IssuerKey], skipped others: [SkippedIssuerKey] = []) {
        for key in published {
            do throws(CommandRefusal) {
                try key.checkFields()
                keys.append(key)
            } catch {
                skipped.append(SkippedIssuerKey("key \((key.keyID ?? "").prefix(64)): \(error.message)"))
            }
        }
        skipped += others.filter { !$0.isForOtherUse } + others.filter(\.isForOtherUse)
        guard skipped.count > StateLimits.issuerSkippedKeysMax else { return }
        let rest: ArraySlice<SkippedIssuerKey> = skipped.dropFirst(StateLimits.issuerSkippedKeysMax - 1)
        let summary = SkippedIssuerKey(
            "\(rest.count) more keys", isForOtherUse: rest.allSatisfy(\.isForOtherUse))
        skipped = skipped.dropLast(rest.count) + [summary]
    }

    /// The list without the fields that older members cannot decode, if the cluster may still have such members.
    package func storable(atFeatureLevel level: Int64) -> IssuerKeyList {
        guard level < Feature.issuerExtensions.level else { return self }
        // Keys that differ only in their thumbprints become equal, and older members reject a token with two candidates.
        var plain: [IssuerKey] = []
        for key in keys.map({ IssuerKey(keyID: $0.keyID, algorithm: $0.algorithm, publicKey: $0.publicKey) })
        where !plain.contains(key) { plain.append(key) }
        return IssuerKeyList(plain)
    }
}
