internal import COpenSSL

/// Parses private keys in their file formats: PEM or DER, encrypted or not.
extension PrivateKey {
    /// - Parameter passphrase: Required for an encrypted key. Without it, this throws `unsupported`.
    package convenience init(_ block: PEM.Block, passphrase: SecretBytes? = nil) throws(CryptoError) {
        guard block.bytes.count <= Self.pkcs8BytesMax else { throw .malformed(.privateKey) }
        if Self.isEncrypted(block) {
            guard let passphrase else { throw .unsupported(.privateKey) }
            try self.init(checking: Self.decrypted(block, passphrase))
            return
        }
        switch block.label {
        case "PRIVATE KEY": try self.init(pkcs8: SecretBytes(block.bytes))
        case "RSA PRIVATE KEY": try self.init(block.bytes, kind: EVP_PKEY_RSA)
        case "EC PRIVATE KEY": try self.init(block.bytes, kind: EVP_PKEY_EC)
        default: throw .unsupported(.privateKey)
        }
    }

    /// In the traditional PEM formats, only an encrypted key has header lines (`Proc-Type` and `DEK-Info`).
    package static func isEncrypted(_ block: PEM.Block) -> Bool {
        !block.header.isEmpty || block.label == "ENCRYPTED PRIVATE KEY"
    }

    /// Returns the PEM block for a DER-encoded private key, or nil if the data is not a private key.
    package static func block(ofDER der: [UInt8]) -> PEM.Block? {
        defer { OpenSSLErrorQueue.clear() }
        guard let label: String = label(ofDER: der) else { return nil }
        return PEM.Block(label: label, bytes: der)
    }

    private static func label(ofDER der: [UInt8]) -> String? {
        if isPKCS8(der) { return "PRIVATE KEY" }
        if isKey(der, ofKind: EVP_PKEY_RSA) { return "RSA PRIVATE KEY" }
        if isKey(der, ofKind: EVP_PKEY_EC) { return "EC PRIVATE KEY" }
        if isEncryptedPKCS8(der) { return "ENCRYPTED PRIVATE KEY" }
        return nil
    }

    private static func isPKCS8(_ der: [UInt8]) -> Bool {
        unsafe isDecodable(
            der, by: { unsafe d2i_PKCS8_PRIV_KEY_INFO(nil, $0, $1) }, free: { unsafe PKCS8_PRIV_KEY_INFO_free($0) })
    }

    private static func isKey(_ der: [UInt8], ofKind kind: CInt) -> Bool {
        unsafe isDecodable(der, by: { unsafe d2i_PrivateKey(kind, nil, $0, $1) }, free: { unsafe EVP_PKEY_free($0) })
    }

    /// OpenSSL represents an EncryptedPrivateKeyInfo as an `X509_SIG`.
    private static func isEncryptedPKCS8(_ der: [UInt8]) -> Bool {
        unsafe isDecodable(der, by: { unsafe d2i_X509_SIG(nil, $0, $1) }, free: { unsafe X509_SIG_free($0) })
    }

    private static func isDecodable(
        _ der: [UInt8], by decode: (UnsafeMutablePointer<UnsafePointer<UInt8>?>, Int) -> OpaquePointer?,
        free: (OpaquePointer) -> Void
    ) -> Bool {
        guard let object = unsafe derDecoding(der.span, decode, free: free) else { return false }
        unsafe free(object)
        return true
    }

    private static func decrypted(_ block: PEM.Block, _ passphrase: SecretBytes) throws(CryptoError) -> KeyHandle {
        let text = Array(PEM.encode(label: block.label, block.bytes, header: block.header).utf8)
        defer { OpenSSLErrorQueue.clear() }
        // OpenSSL takes the passphrase as a C string, and would ignore everything after a zero byte.
        let hasZeroByte: Bool = passphrase.withSpan { span in span.indices.contains { span[$0] == 0 } }
        guard !hasZeroByte else { throw .authenticationFailed }
        let secret = passphrase.cString()
        let key = unsafe text.withUnsafeBufferPointer { text -> OpaquePointer? in
            guard let bio = unsafe BIO_new_mem_buf(text.baseAddress, CInt(text.count)) else { return nil }
            defer { unsafe BIO_free(bio) }
            return unsafe secret.withSpan { secret in
                unsafe secret.withUnsafeBufferPointer {
                    unsafe PEM_read_bio_PrivateKey(bio, nil, nil, UnsafeMutableRawPointer(mutating: $0.baseAddress))
                }
            }
        }
        guard let key = unsafe key else {
            let isUnsupported: Bool = cossl_err_reason(ERR_peek_last_error()) == EVP_R_UNSUPPORTED_ALGORITHM
            throw isUnsupported ? .unsupported(.privateKey) : .authenticationFailed
        }
        return unsafe KeyHandle(owning: key)
    }
}
