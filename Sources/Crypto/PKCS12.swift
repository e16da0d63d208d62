internal import COpenSSL

/// The contents of a `.p12` or `.pfx` file (RFC 7292): certificates, and usually the private key of one of them.
package struct PKCS12: Sendable {
    package static let derBytesMax = 1 << 20

    package let certificates: [Certificate]
    package let key: PrivateKey?

    /// Checks whether the data starts like PKCS #12: a SEQUENCE that begins with version 3 and another SEQUENCE.
    package static func isLikely(_ der: [UInt8]) -> Bool {
        var outer = DERReader(der[...])
        guard let content = outer.next(.sequence)?.content else {
            return der.starts(with: [0x30, 0x80, 0x02, 0x01, 0x03, 0x30])
        }
        return content.starts(with: [0x02, 0x01, 0x03, 0x30])
    }

    /// - Parameter passphrase: Empty if the file has no passphrase.
    package init(_ der: [UInt8], passphrase: SecretBytes) throws(CryptoError) {
        defer { OpenSSLErrorQueue.clear() }
        guard der.count <= Self.derBytesMax else { throw .malformed(.certificate) }
        // Older versions of Windows, macOS and OpenSSL use legacy ciphers. A separate library context keeps those
        // unavailable to all other code.
        guard let library = unsafe OSSL_LIB_CTX_new() else { throw OpenSSLErrorQueue.drain("PKCS #12") }
        defer { unsafe OSSL_LIB_CTX_free(library) }
        let (usual, older) = unsafe (OSSL_PROVIDER_load(library, "default"), OSSL_PROVIDER_load(library, "legacy"))
        defer {
            if let usual = unsafe usual { unsafe OSSL_PROVIDER_unload(usual) }
            if let older = unsafe older { unsafe OSSL_PROVIDER_unload(older) }
        }
        guard let file = unsafe Self.decoded(der, library) else { throw .malformed(.certificate) }
        defer { unsafe PKCS12_free(file) }
        (certificates, key) = try unsafe Self.contents(of: file, passphrase)
    }

    private static func decoded(_ der: [UInt8], _ library: OpaquePointer) -> OpaquePointer? {
        var file = unsafe PKCS12_init_ex(NID_pkcs7_data, library, nil)
        let read = unsafe der.withUnsafeBufferPointer { der in
            var cursor = der.baseAddress
            return unsafe d2i_PKCS12(&file, &cursor, der.count)
        }
        // On failure, OpenSSL has already freed `file`.
        return unsafe read
    }

    private static func contents(of file: OpaquePointer, _ passphrase: SecretBytes) throws(CryptoError) -> (
        [Certificate], PrivateKey?
    ) {
        let secret = passphrase.cString()
        var (key, own, others): (OpaquePointer?, OpaquePointer?, OpaquePointer?)
        let isOpen = secret.withSpan { secret in
            unsafe secret.withUnsafeBufferPointer { secret in
                unsafe secret.withMemoryRebound(to: CChar.self) {
                    unsafe PKCS12_parse(file, $0.baseAddress, &key, &own, &others) == 1
                }
            }
        }
        guard isOpen else {
            let reason = cossl_err_reason(ERR_peek_last_error())
            throw reason == PKCS12_R_MAC_VERIFY_FAILURE ? .authenticationFailed : .unsupported(.certificate)
        }
        defer {
            unsafe EVP_PKEY_free(key)
            unsafe X509_free(own)
            if let others = unsafe others { unsafe cossl_certificates_free(others) }
        }
        var certificates: [Certificate] = []
        if let own = unsafe own { certificates.append(try unsafe copy(own)) }
        if let others = unsafe others {
            for index in 0..<max(0, unsafe cossl_certificates_count(others)) {
                if let next = unsafe cossl_certificates_at(others, index) { certificates.append(try unsafe copy(next)) }
            }
        }
        return (
            certificates, try unsafe key.map { (key) throws(CryptoError) in try unsafe PrivateKey(pkcs8: pkcs8(key)) }
        )
    }

    /// Returns an independent copy, because the original belongs to a library context that is about to be freed.
    private static func copy(_ certificate: OpaquePointer) throws(CryptoError) -> Certificate {
        try Certificate(der: unsafe derEncoding { unsafe i2d_X509(certificate, $0) })
    }

    private static func pkcs8(_ key: OpaquePointer) throws(CryptoError) -> SecretBytes {
        guard let information = unsafe EVP_PKEY2PKCS8(key) else { throw .unsupported(.privateKey) }
        defer { unsafe PKCS8_PRIV_KEY_INFO_free(information) }
        return SecretBytes(unsafe derEncoding { unsafe i2d_PKCS8_PRIV_KEY_INFO(information, $0) })
    }
}
