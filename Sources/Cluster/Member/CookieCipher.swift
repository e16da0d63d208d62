import Crypto

/// Encrypts the console's renewal cookie, so that any member can read it and the browser's user cannot.
package struct CookieCipher: Sendable {
    private let key: SecretBytes
    private static let associatedData: [UInt8] = Array("console-renewal".utf8)

    /// Returns nil on a verifier, which does not have the cluster's data key.
    package init?(of member: Member) {
        let identity = member.identity
        guard !identity.isVerifier else { return nil }
        // Cookies get their own key, so that their number does not count against the data key's limit of random nonces.
        let purpose = Array("credence/1/\(identity.clusterID)/console-cookie".utf8)
        key = SecretBytes(HMAC(.sha256).authenticate(purpose, key: identity.custody.dataKey.bytes))
    }

    package func encrypt(_ plaintext: [UInt8]) -> [UInt8]? {
        try? AESGCM.seal(plaintext.span, key: key, associatedData: Self.associatedData)
    }

    /// Returns nil for a cookie that was changed, or that was encrypted before the data key was rotated.
    package func decrypt(_ ciphertext: [UInt8]) -> [UInt8]? {
        guard let plaintext = try? AESGCM.open(ciphertext, key: key, associatedData: Self.associatedData) else {
            return nil
        }
        return plaintext.withSpan { bytes in bytes.indices.map { bytes[$0] } }
    }
}
