internal import COpenSSL

/// Detects public keys whose signatures anyone can forge and that OpenSSL still accepts. `PublicKey` rejects such keys,
/// but also rejects secure key types that Credence does not use. This check is for certificates that OpenSSL verifies:
/// a peer's certificate and its CA chain.
package enum AnybodysKey {
    /// The y coordinates of the four small-order points of Ed448 (RFC 8032 §5.2): 0, 1 and p − 1, little-endian.
    private static let smallEd448: [[UInt8]] = {
        let zero = [UInt8](repeating: 0, count: 56)
        let one: [UInt8] = [1] + [UInt8](repeating: 0, count: 55)
        // p is 2⁴⁴⁸ − 2²²⁴ − 1, so both halves of p − 1 are 2²²⁴ − 2.
        let half: [UInt8] = [0xFE] + [UInt8](repeating: 0xFF, count: 27)
        return [zero, one, half + half]
    }()

    /// Returns true if the key of an `X509` is forgeable or cannot be read.
    package static func isIn(_ x509: OpaquePointer) -> Bool {
        defer { OpenSSLErrorQueue.clear() }
        guard let key = unsafe X509_get0_pubkey(x509), let bits = unsafe X509_get0_pubkey_bitstr(x509) else {
            return true
        }
        let count = Int(unsafe ASN1_STRING_length(bits))
        let encoded = unsafe Array(UnsafeBufferPointer(start: ASN1_STRING_get0_data(bits), count: count))
        switch unsafe EVP_PKEY_get_base_id(key) {
        case EVP_PKEY_ED25519: return !Sodium.isEd25519Key(encoded)
        // The 57th byte is ignored. It holds the sign of x.
        case EVP_PKEY_ED448: return smallEd448.contains(Array(encoded.prefix(56)))
        // The point at infinity (SEC 1 §2.3.3).
        case EVP_PKEY_EC: return encoded == [0]
        case EVP_PKEY_RSA, EVP_PKEY_RSA_PSS:
            guard unsafe EVP_PKEY_up_ref(key) == 1, let numbers = unsafe KeyHandle(owning: key).rsaNumbers() else {
                return true
            }
            // With the exponent 1, a padded message is its own signature. A ROCA modulus can be factored
            // (CVE-2017-15361).
            return numbers.exponent == [1] || ROCA.isLikely(numbers.modulus)
        default: return false
        }
    }

    /// Returns the depth of the first forgeable key in the chain that an `X509_STORE_CTX` has built, or nil if there
    /// is none. A missing chain or certificate counts as forgeable.
    static func depth(inChainOf context: OpaquePointer) -> Int? {
        guard let chain = unsafe X509_STORE_CTX_get0_chain(context) else { return 0 }
        let count: Int = max(0, Int(unsafe cossl_certificates_count(chain)))
        return (0..<count).first { depth in
            guard let certificate = unsafe cossl_certificates_at(chain, CInt(depth)) else { return true }
            return unsafe isIn(certificate)
        }
    }
}

extension Certificate {
    package var hasAnybodysKey: Bool { unsafe withHandle { unsafe AnybodysKey.isIn($0) } }
}
