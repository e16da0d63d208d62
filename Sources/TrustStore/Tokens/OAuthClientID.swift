/// OAuth client IDs have a recognizable format. A token that contains one is valid only while that client exists.
package enum OAuthClientID {
    private static let prefix = "client-"
    package static let randomByteCount = 10

    package static func of(random digits: String) -> String { prefix + digits }

    package static func isValid(_ text: String) -> Bool {
        let digitCount: Int = 2 * randomByteCount
        guard text.utf8.count == prefix.utf8.count + digitCount, text.utf8.starts(with: prefix.utf8) else {
            return false
        }
        // The random part has the same hexadecimal digits as a fingerprint.
        return Fingerprint.isPrefix(String(text.dropFirst(prefix.count)))
    }
}
