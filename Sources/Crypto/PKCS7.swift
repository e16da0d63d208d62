internal import COpenSSL

/// Reads a `.p7b` or `.p7c` file (RFC 2315, RFC 5652), which is a SignedData structure without signers.
package enum PKCS7 {
    package static let derBytesMax = 1 << 20

    /// Returns nil if the data is not SignedData.
    package static func certificates(in der: [UInt8]) throws(CryptoError) -> [Certificate]? {
        guard der.count <= derBytesMax,
            let file = unsafe derDecoding(der.span, { unsafe d2i_PKCS7(nil, $0, $1) }, free: { unsafe PKCS7_free($0) })
        else { return nil }
        defer { unsafe PKCS7_free(file) }
        guard let stack = unsafe cossl_pkcs7_certificates(file) else { return nil }
        var certificates: [Certificate] = []
        for index in 0..<max(0, unsafe cossl_certificates_count(stack)) {
            guard let next = unsafe cossl_certificates_at(stack, index) else { continue }
            certificates.append(try Certificate(der: unsafe derEncoding { unsafe i2d_X509(next, $0) }))
        }
        return certificates
    }

    /// In DER format. Empty if the data is not SignedData.
    package static func revocationLists(in der: [UInt8]) -> [[UInt8]] {
        guard der.count <= derBytesMax,
            let file = unsafe derDecoding(der.span, { unsafe d2i_PKCS7(nil, $0, $1) }, free: { unsafe PKCS7_free($0) })
        else { return [] }
        defer { unsafe PKCS7_free(file) }
        return (0..<max(0, unsafe cossl_pkcs7_crl_count(file))).map { index in
            unsafe derEncoding { unsafe i2d_X509_CRL(cossl_pkcs7_crl_at(file, index), $0) }
        }
    }
}

extension Certificate {
    /// Parses the output of `openssl x509 -addtrust`. The trust settings that follow the certificate are ignored.
    package convenience init(trusted der: [UInt8]) throws(CryptoError) {
        let read = unsafe derDecoding(der.span, { unsafe d2i_X509_AUX(nil, $0, $1) }, free: { unsafe X509_free($0) })
        guard let read = unsafe read else { throw .malformed(.certificate) }
        defer { unsafe X509_free(read) }
        try self.init(der: unsafe derEncoding { unsafe i2d_X509(read, $0) })
    }
}
