internal import COpenSSL

/// The contents of a `.p12` or `.pfx` file (RFC 7292): certificates, and usually the private key of one of them.
package struct PKCS12: Sendable {
    package static let derBytesMax: Int = 1 << 20

    package let certificates: [Certificate]
    package let key: PrivateKey?

    /// Checks whether the data starts like PKCS #12: a SEQUENCE that begins with version 3 and another SEQUENCE.
    package static func isLikely(_ der: [UInt8]) -> Bool {
        let contentStart: [UInt8] = [0x02, 0x01, 0x03, 0x30]
        var outer = DERReader(der[...])
        if let content = outer.next(.sequence)?.content { return content.starts(with: contentStart) }
        // BER also allows a SEQUENCE of indefinite length.
        let indefiniteSequence: [UInt8] = [0x30, 0x80]
        return der.starts(with: indefiniteSequence + contentStart)
    }

    /// - Parameter passphrase: Empty if the file has no passphrase.
    package init(_ der: [UInt8], passphrase: SecretBytes) throws(CryptoError) {
        defer { OpenSSLErrorQueue.clear() }
        guard der.count <= Self.derBytesMax else { throw .malformed(.certificate) }
        // Older versions of Windows, macOS and OpenSSL use legacy ciphers. A separate library context keeps those
        // unavailable to all other code.
        guard let library = unsafe OSSL_LIB_CTX_new() else { throw OpenSSLErrorQueue.drain("PKCS #12") }
        defer { unsafe OSSL_LIB_CTX_free(library) }
        let defaultProvider = unsafe OSSL_PROVIDER_load(library, "default")
        let legacyProvider = unsafe OSSL_PROVIDER_load(library, "legacy")
        defer {
            if let provider = unsafe defaultProvider { unsafe OSSL_PROVIDER_unload(provider) }
            if let provider = unsafe legacyProvider { unsafe OSSL_PROVIDER_unload(provider) }
        }
        guard let file = unsafe Self.decoded(der, library) else { throw .malformed(.certificate) }
        defer { unsafe PKCS12_free(file) }
        let contents: Contents = try unsafe Self.contents(of: file, passphrase)
        certificates = contents.certificates
        key = contents.key
    }

    private struct Contents {
        var certificates: [Certificate] = []
        var key: PrivateKey?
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

    private static func contents(of file: OpaquePointer, _ passphrase: SecretBytes) throws(CryptoError) -> Contents {
        let secret = passphrase.cString()
        var key: OpaquePointer?
        var keyCertificate: OpaquePointer?
        var otherCertificates: OpaquePointer?
        let isDecrypted = secret.withSpan { secret in
            unsafe secret.withUnsafeBufferPointer { secret in
                unsafe secret.withMemoryRebound(to: CChar.self) {
                    unsafe PKCS12_parse(file, $0.baseAddress, &key, &keyCertificate, &otherCertificates) == 1
                }
            }
        }
        guard isDecrypted else {
            // A wrong passphrase makes the check of the file's MAC fail.
            let reason = cossl_err_reason(ERR_peek_last_error())
            throw reason == PKCS12_R_MAC_VERIFY_FAILURE ? .authenticationFailed : .unsupported(.certificate)
        }
        defer {
            unsafe EVP_PKEY_free(key)
            unsafe X509_free(keyCertificate)
            if let stack = unsafe otherCertificates { unsafe cossl_certificates_free(stack) }
        }
        var contents = Contents()
        if let certificate = unsafe keyCertificate { contents.certificates.append(try unsafe copy(certificate)) }
        if let stack = unsafe otherCertificates {
            for index in 0..<max(0, unsafe cossl_certificates_count(stack)) {
                guard let certificate = unsafe cossl_certificates_at(stack, index) else { continue }
                contents.certificates.append(try unsafe copy(certificate))
            }
        }
        if let key = unsafe key { contents.key = try unsafe PrivateKey(pkcs8: pkcs8(key)) }
        return contents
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
