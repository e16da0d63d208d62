/// A published key that is not used to verify tokens.
package struct SkippedIssuerKey: Sendable, Equatable, Record {
    /// Names the key and says why it was skipped.
    package var reason: String = ""
    /// True for a key with another purpose, such as encryption. Skipping it is normal.
    package var isForOtherUse: Bool = false

    init() {}

    /// The reason may quote the issuer's text, so it is shortened and limited to printable ASCII.
    package init(_ reason: String, isForOtherUse: Bool = false) {
        let bytes: [UInt8] = reason.utf8.prefix(Self.reasonBytesMax).map { byte in
            Self.printableASCII.contains(byte) ? byte : UInt8(ascii: "?")
        }
        self.reason = bytes.isEmpty ? "no reason was given" : String(decoding: bytes, as: UTF8.self)
        self.isForOtherUse = isForOtherUse
    }

    private static let reasonBytesMax: Int = 300
    private static let printableASCII: Range<UInt8> = 0x20..<0x7F

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("reason", &reason, .text)
        visit("other_use", &isForOtherUse)
    }
}

/// The contents of an issuer's key set, within the limits of the replicated state.
package struct IssuerKeyList: Sendable, Equatable {
    package private(set) var keys: [IssuerKey] = []
    package private(set) var skipped: [SkippedIssuerKey] = []

    private static let quotedKeyIDLengthMax: Int = 64

    /// A key that the log would reject is skipped, so that it does not block the other keys.
    package init(_ published: [IssuerKey], skipped others: [SkippedIssuerKey] = []) {
        for key in published {
            do throws(CommandRefusal) {
                try key.checkFields()
                keys.append(key)
            } catch {
                let keyID = (key.keyID ?? "").prefix(Self.quotedKeyIDLengthMax)
                skipped.append(SkippedIssuerKey("key \(keyID): \(error.message)"))
            }
        }
        // Keys for other uses come last, so they are the first to be summarized.
        skipped += others.filter { !$0.isForOtherUse }
        skipped += others.filter(\.isForOtherUse)
        summarizeExcessSkippedKeys()
    }

    /// If too many keys were skipped, replaces the last ones with one entry that counts them.
    private mutating func summarizeExcessSkippedKeys() {
        guard skipped.count > StateLimits.issuerSkippedKeysMax else { return }
        let excess: ArraySlice<SkippedIssuerKey> = skipped.dropFirst(StateLimits.issuerSkippedKeysMax - 1)
        let summary = SkippedIssuerKey("\(excess.count) more keys", isForOtherUse: excess.allSatisfy(\.isForOtherUse))
        skipped = skipped.dropLast(excess.count) + [summary]
    }
}
