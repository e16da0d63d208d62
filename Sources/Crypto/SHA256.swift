internal import COpenSSL

/// SHA-256 (FIPS 180-4).
package enum SHA256 {
    package static let byteCount = 32

    package static func hash(_ message: Span<UInt8>) -> [UInt8] {
        var stream = SHA256Stream()
        stream.update(message)
        return stream.finalize()
    }

    package static func hash(_ message: [UInt8]) -> [UInt8] {
        hash(message.span)
    }

    package static func hash(_ message: ArraySlice<UInt8>) -> [UInt8] {
        hash(message.span)
    }

    /// `output` must hold the digest's length, at most 64 bytes.
    static func digest(_ message: Span<UInt8>, with algorithm: OpaquePointer, into output: UnsafeMutableBufferPointer<UInt8>) {
        let done = unsafe message.withUnsafeBytes { message in
            unsafe EVP_Digest(message.baseAddress, message.count, output.baseAddress, nil, algorithm, nil)
        }
        precondition(done == 1, "SHA-2 failed: out of memory")
    }
}

/// SHA-256 over pieces. Not through `EVP`, which allocates for each message: that takes longer than to hash a row or an entry.
package struct SHA256Stream: ~Copyable {
    private var state = SHA256_CTX()

    package init() {
        unsafe Self.check(cossl_sha256_begin(&state))
    }

    package mutating func update(_ bytes: Span<UInt8>) {
        unsafe Self.check(bytes.withUnsafeBytes { unsafe cossl_sha256_add(&state, $0.baseAddress, $0.count) })
    }

    package mutating func update(_ bytes: [UInt8]) {
        update(bytes.span)
    }

    package mutating func update(_ bytes: ArraySlice<UInt8>) {
        update(bytes.span)
    }

    /// Big-endian, as every number in a hashed record.
    package mutating func update(_ number: UInt64) {
        unsafe Self.check(withUnsafeBytes(of: number.bigEndian) { unsafe cossl_sha256_add(&state, $0.baseAddress, $0.count) })
    }

    /// The hash so far, after which the stream begins anew.
    package mutating func finalizeAndRestart() -> InlineArray<32, UInt8> {
        var digest = InlineArray<32, UInt8>(repeating: 0)
        var bytes = digest.mutableSpan
        unsafe Self.check(bytes.withUnsafeMutableBufferPointer { unsafe cossl_sha256_end(&state, $0.baseAddress) })
        unsafe Self.check(cossl_sha256_begin(&state))
        return digest
    }

    package consuming func finalize() -> [UInt8] {
        let digest = finalizeAndRestart()
        var bytes: [UInt8] = []
        bytes.append(addingCapacity: digest.count) { for place in digest.indices { $0.append(digest[place]) } }
        return bytes
    }

    private static func check(_ status: CInt) { precondition(status == 1, "SHA-256 failed") }
}
