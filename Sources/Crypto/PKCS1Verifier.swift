internal import COpenSSL

/// Checks RSASSA-PKCS1-v1_5 (RFC 8017 §8.2.2) for one key with the exponent 65537, which nearly all have, and one hash.
///
/// The arithmetic is OpenSSL's, but in the 18 multiplications that this exponent needs: its own way, for any exponent,
/// takes a fifth longer. Nothing of a signature is parsed. There is one block that is right for a digest, and it is
/// compared whole. All of it is public, so the time taken tells nothing. One thread at a time uses it.
@safe final class PKCS1Verifier {
    private static let exponent: [UInt8] = [1, 0, 1]
    /// 65537 is 2¹⁶ + 1.
    private static let squaringsCount = 16

    private let signatureByteCount, digestByteCount: Int
    /// Each is made with this object, and freed with it. `frame` is the right block (§9.2) with zeros for the digest.
    private let modulus = unsafe BN_new(), frame = unsafe BN_new()
    private let given = unsafe BN_new(), found = unsafe BN_new(), expected = unsafe BN_new()
    private let scratch = unsafe BN_CTX_new()
    private let montgomery = unsafe BN_MONT_CTX_new()

    /// Nil for another exponent, and for a modulus that is even or too short for the block.
    init?(modulus bytes: [UInt8], exponent: [UInt8], hash: HashAlgorithm) {
        (signatureByteCount, digestByteCount) = (bytes.count, hash.byteCount)
        let info = Self.digestInfoStart(hash) + repeatElement(0, count: hash.byteCount)
        let paddingCount = bytes.count - 3 - info.count
        guard exponent == Self.exponent, paddingCount >= 8, bytes[bytes.count - 1] & 1 == 1 else { return nil }
        let block: [UInt8] = [0, 1] + repeatElement(0xFF, count: paddingCount) + [0] + info
        guard unsafe ![modulus, frame, given, found, expected, scratch, montgomery].contains(nil),
            unsafe Self.read(bytes.span, into: modulus), unsafe Self.read(block.span, into: frame),
            unsafe BN_MONT_CTX_set(montgomery, modulus, scratch) == 1
        else { return nil }
    }

    deinit {
        unsafe BN_free(modulus)
        unsafe BN_free(frame)
        unsafe BN_free(given)
        unsafe BN_free(found)
        unsafe BN_free(expected)
        unsafe BN_CTX_free(scratch)
        unsafe BN_MONT_CTX_free(montgomery)
    }

    /// Nil when OpenSSL fails, which tells nothing of the signature.
    func isValid(_ signature: Span<UInt8>, digest: Span<UInt8>) -> Bool? {
        guard signature.count == signatureByteCount, digest.count == digestByteCount else { return false }
        guard unsafe Self.read(signature, into: given) else { return nil }
        // Or a signature plus the modulus would be a second one (§5.2.2).
        guard unsafe BN_cmp(given, modulus) < 0 else { return false }
        guard raise(), unsafe Self.read(digest, into: expected), unsafe BN_add(expected, expected, frame) == 1 else {
            return nil
        }
        return unsafe BN_cmp(found, expected) == 0
    }

    /// Leaves `given` to the power of the exponent in `found`. The last factor is not in Montgomery's form, and so
    /// takes the product out of it.
    private func raise() -> Bool {
        guard unsafe BN_to_montgomery(found, given, montgomery, scratch) == 1 else { return false }
        for _ in 0..<Self.squaringsCount {
            guard unsafe BN_mod_mul_montgomery(found, found, found, montgomery, scratch) == 1 else { return false }
        }
        return unsafe BN_mod_mul_montgomery(found, found, given, montgomery, scratch) == 1
    }

    /// Big-endian.
    private static func read(_ bytes: Span<UInt8>, into number: OpaquePointer?) -> Bool {
        unsafe bytes.withUnsafeBufferPointer { unsafe BN_bin2bn($0.baseAddress, CInt($0.count), number) != nil }
    }

    /// The DER of a DigestInfo up to the digest (§9.2, note 1).
    private static func digestInfoStart(_ hash: HashAlgorithm) -> [UInt8] {
        let number: UInt8 =
            switch hash {
            case .sha256: 1
            case .sha384: 2
            case .sha512: 3
            }
        let algorithm: [UInt8] = [0x06, 0x09, 0x60, 0x86, 0x48, 0x01, 0x65, 0x03, 0x04, 0x02, number, 0x05, 0x00]
        let count = UInt8(hash.byteCount)
        return [0x30, count + 17, 0x30, 0x0D] + algorithm + [0x04, count]
    }
}
