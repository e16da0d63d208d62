/// The SHA-512 hash function (FIPS 180-4).
package enum SHA512 {
    package static func hash(_ message: Span<UInt8>) -> [UInt8] {
        unsafe [UInt8](unsafeUninitializedCapacity: HashAlgorithm.sha512.byteCount) { buffer, initialized in
            // Despite its type, this function computes whichever algorithm it is given.
            unsafe SHA256.digest(message, with: HashAlgorithm.sha512.fetched, into: buffer)
            initialized = HashAlgorithm.sha512.byteCount
        }
    }
}
