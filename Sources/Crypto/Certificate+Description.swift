internal import COpenSSL
internal import Notation

/// The parts of a certificate by which people recognize it.
extension Certificate {
    /// The subject in the format of RFC 2253, but with characters beyond ASCII unescaped.
    package var subjectText: String { unsafe withHandle { unsafe Self.text(of: X509_get_subject_name($0)) } }

    package var issuerText: String { unsafe withHandle { unsafe Self.text(of: X509_get_issuer_name($0)) } }

    /// In hexadecimal, without the zero byte that keeps a large number positive in DER.
    package var serialText: String {
        let octets: [UInt8] = serial
        let isPadded: Bool = octets.count > 1 && octets[0] == 0
        return Hex.encode(isPadded ? Array(octets.dropFirst()) : octets)
    }

    /// Whether it was made to issue certificates. `openssl req -x509` also marks a self-signed client as a CA, but
    /// gives it no key usage.
    package var isMeantAsAuthority: Bool {
        let hasKeyUsage: Bool = unsafe withHandle { unsafe X509_get_ext_by_NID($0, NID_key_usage, -1) >= 0 }
        let maySign: Bool = unsafe withHandle { unsafe X509_get_key_usage($0) & UInt32(KU_KEY_CERT_SIGN) != 0 }
        return isAuthority && hasKeyUsage && maySign
    }

    private static func text(of name: OpaquePointer?) -> String {
        guard let bio = unsafe BIO_new(BIO_s_mem()) else { preconditionFailure("cannot print a name: out of memory") }
        defer { unsafe BIO_free(bio) }
        let escaping: CInt = ASN1_STRFLGS_ESC_2253 | ASN1_STRFLGS_ESC_CTRL | ASN1_STRFLGS_UTF8_CONVERT
        let flags: CInt = escaping | XN_FLAG_SEP_COMMA_PLUS | XN_FLAG_DN_REV
        guard unsafe X509_NAME_print_ex(bio, name, 0, UInt(flags)) > 0 else {
            OpenSSLErrorQueue.clear()
            return ""
        }
        var text = [UInt8](repeating: 0, count: unsafe cossl_bio_pending(bio))
        let count: CInt = unsafe text.withUnsafeMutableBytes { unsafe BIO_read(bio, $0.baseAddress, CInt($0.count)) }
        return String(decoding: text.prefix(Int(max(0, count))), as: UTF8.self)
    }
}
