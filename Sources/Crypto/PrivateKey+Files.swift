internal import COpenSSL

/// Parses private keys in their file formats: PEM or DER, encrypted or not.
extension PrivateKey {
    /// - Parameter passphrase: Required for an encrypted key. Without it, this throws `unsupported`.
    package convenience init(_ block: PEM.Block, passphrase: SecretBytes? = nil) throws(CryptoError) {
        guard block.bytes.count <= Self.pkcs8BytesMax else { throw .malformed(.privateKey) }
        guard !Self.isEncrypted(block) else {
            guard let passphrase else { throw .unsupported(.privateKey) }
            try self.init(checking: Self.opened(block, passphrase))
            return
        }
        switch block.label {
        case "PRIVATE KEY": try self.init(pkcs8: SecretBytes(block.bytes))
        case "RSA PRIVATE KEY": try self.init(block.bytes, kind: EVP_PKEY_RSA)
        case "EC PRIVATE KEY": try self.init(block.bytes, kind: EVP_PKEY_EC)
        default: throw .unsupported(.privateKey)
        }
    }

    package static func isEncrypted(_ block: PEM.Block) -> Bool {
        !block.header.isEmpty || block.label == "ENCRYPTED PRIVATE KEY"
    }

    /// Returns the PEM block for a DER-encoded private key, or nil if the data is not a private key.
    package static func block(ofDER der: [UInt8]) -> PEM.Block? {
        defer { OpenSSLErrorQueue.clear() }
        if let information = unsafe derDecoding(
            der.span, { unsafe d2i_PKCS8_PRIV_KEY_INFO(nil, $0, $1) }, free: { unsafe PKCS8_PRIV_KEY_INFO_free($0) })
        {
            unsafe PKCS8_PRIV_KEY_INFO_free(information)
            return PEM.Block(label: "PRIVATE KEY", bytes: der)
        }
        for (kind, label) in [(EVP_PKEY_RSA, "RSA PRIVATE KEY"), (EVP_PKEY_EC, "EC PRIVATE KEY")] {
            guard
                let key = unsafe derDecoding(
                    der.span, { unsafe d2i_PrivateKey(kind, nil, $0, $1) }, free: { unsafe EVP_PKEY_free($0) })
            else { continue }
            unsafe EVP_PKEY_free(key)
            return PEM.Block(label: label, bytes: der)
        }
        if let sealed = unsafe derDecoding(
            der.span, { unsafe d2i_X509_SIG(nil, $0, $1) }, free: { unsafe X509_SIG_free($0) })
        {
            unsafe X509_SIG_free(sealed)
            return PEM.Block(label: "ENCRYPTED PRIVATE KEY", bytes: der)
        }
        return nil
    }

    private static func opened(_ block: PEM.Block, _ passphrase: SecretBytes) throws(CryptoError) -> KeyHandle {
        let text = Array(PEM.encode(label: block.label, block.bytes, header: block.header).utf8)
        defer { OpenSSLErrorQueue.clear() }
        guard !passphrase.withSpan({ span in span.indices.contains { span[$0] == 0 } }) else {
            throw .authenticationFailed
        }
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
            throw cossl_err_reason(ERR_peek_last_error()) == EVP_R_UNSUPPORTED_ALGORITHM
                ? .unsupported(.privateKey) : .authenticationFailed
        }
        return unsafe KeyHandle(owning: key)
    }
}
