internal import COpenSSL

/// Public keys for which anybody can sign, and whose signatures OpenSSL takes. `PublicKey` refuses them, but also sound kinds that
/// are not used here; this is for the keys of certificates that are left to OpenSSL: a peer's, and those of the CAs above it.
package enum AnybodysKey {
    /// The y of the four points of small order of Ed448 (RFC 8032 §5.2): 0, 1 and p − 1, little-endian.
    private static let smallEd448: [[UInt8]] = {
        let half = [0xFE] + [UInt8](repeating: 0xFF, count: 27)
        return [[UInt8](repeating: 0, count: 56), [1] + [UInt8](repeating: 0, count: 55), half + half]
    }()

    /// - Parameter x509: an X509; one whose key cannot be read counts too.
    package static func isIn(_ x509: OpaquePointer) -> Bool {
        defer { OpenSSLErrorQueue.clear() }
        guard let key = unsafe X509_get0_pubkey(x509), let bits = unsafe X509_get0_pubkey_bitstr(x509) else {
            return true
        }
        let count = Int(unsafe ASN1_STRING_length(bits))
        let encoded = unsafe Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(bits), count: count))
        switch unsafe EVP_PKEY_get_base_id(key) {
        case EVP_PKEY_ED25519: return !Sodium.isEd25519Key(encoded)
        case EVP_PKEY_ED448: return smallEd448.contains(Array(encoded.prefix(56)))
        // The point at infinity (SEC 1 §2.3.3).
        case EVP_PKEY_EC: return encoded == [0]
        case EVP_PKEY_RSA, EVP_PKEY_RSA_PSS:
            guard unsafe EVP_PKEY_up_ref(key) == 1, let numbers = unsafe KeyHandle(owning: key).rsaNumbers() else {
                return true
            }
            return numbers.exponent == [1] || ROCA.isLikely(numbers.modulus)
        default: return false
        }
    }

    /// The depth of the first such key in the chain that an X509_STORE_CTX has built.
    static func depth(inChainOf context: OpaquePointer) -> Int? {
        guard let chain = unsafe X509_STORE_CTX_get0_chain(context) else { return 0 }
        return (0..<max(0, Int(unsafe cossl_certificates_count(chain)))).first { depth in
            unsafe cossl_certificates_at(chain, CInt(depth)).map { unsafe isIn($0) } ?? true
        }
    }
}

extension Certificate {
    package var hasAnybodysKey: Bool { unsafe withHandle { unsafe AnybodysKey.isIn($0) } }
}
