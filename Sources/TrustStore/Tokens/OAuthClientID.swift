/// The IDs that the cluster assigns to OAuth clients have a recognizable format. A token that contains one is valid only while
/// that client exists. A client with a chosen ID has an assigned one too, so a later client with that ID revives no token.
package enum OAuthClientID {
    private static let prefix = "client-"
    package static let randomByteCount = 10

    package static func of(random digits: String) -> String { prefix + digits }

    package static let chosenBytesMax: Int = 128
    /// The console and the members act under these IDs.
    private static let reserved: [String] = ["console", "cluster"]

    /// Why a client's creator cannot choose this ID. It must not look like any other kind of subject, such as a
    /// fingerprint, an address or `ISSUER:NAME`.
    package static func flaw(inChosen text: String) -> String? {
        let segments: [Substring] = text.split(separator: "/", omittingEmptySubsequences: false)
        guard text.utf8.count <= chosenBytesMax, segments.allSatisfy({ RoleRecord.isValidName(String($0)) }) else {
            return
                "must be up to \(chosenBytesMax) lowercase letters, digits, dots, underscores, hyphens and slashes, such as shop/checkout"
        }
        let isReserved: Bool = reserved.contains(text) || isValid(text) || Fingerprint.isValid(text)
        return isReserved ? "is reserved for an ID that the cluster assigns; choose another" : nil
    }

    package static func isValid(_ text: String) -> Bool {
        let digitCount: Int = 2 * randomByteCount
        guard text.utf8.count == prefix.utf8.count + digitCount, text.utf8.starts(with: prefix.utf8) else {
            return false
        }
        // The random part has the same hexadecimal digits as a fingerprint.
        return Fingerprint.isPrefix(String(text.dropFirst(prefix.count)))
    }
}
