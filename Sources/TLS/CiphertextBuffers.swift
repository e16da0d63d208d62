internal import COpenSSL

/// A session's unread incoming and unsent outgoing ciphertext. OpenSSL accesses both buffers through one custom BIO.
///
/// OpenSSL's own memory BIOs need three calls for each byte count, zero their whole capacity at each reset, and keep
/// the size that they reached during the handshake.
final class CiphertextBuffers {
    /// An empty buffer with a larger capacity is freed.
    static let idleBytesMax = 16 << 10

    private var incoming: [UInt8] = []
    private var readCount = 0
    private var outgoing: [UInt8] = []

    var unreadCount: Int { incoming.count - readCount }
    var outgoingCount: Int { outgoing.count }
    /// The allocated capacity, whether or not it is in use.
    var incomingRoomCount: Int { incoming.capacity }
    var outgoingRoomCount: Int { outgoing.capacity }

    func feed(_ ciphertext: borrowing Span<UInt8>) {
        incoming.removeFirst(readCount)
        readCount = 0
        unsafe ciphertext.withUnsafeBufferPointer { unsafe incoming.append(contentsOf: $0) }
    }

    /// Passes all outgoing bytes to `body`, and then discards them.
    ///
    /// - Parameter keepsRoom: Whether to keep the capacity for the next write.
    func takeOutgoing(keepsRoom: Bool, _ body: (borrowing Span<UInt8>) -> Void) {
        guard !outgoing.isEmpty else { return }
        var bytes = exchange(&outgoing, with: [])
        body(bytes.span)
        // If `body` has caused another write, `outgoing` has new bytes and must not be replaced.
        guard keepsRoom, outgoing.isEmpty, bytes.count <= Self.idleBytesMax else { return }
        bytes.removeAll(keepingCapacity: true)
        outgoing = bytes
    }

    /// Frees the memory of a large read once all of it has been consumed.
    func trimIncoming() {
        guard incomingRoomCount > Self.idleBytesMax, unreadCount == 0 else { return }
        incoming = []
        readCount = 0
    }

    private func read(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        let count = min(buffer.count, unreadCount)
        unsafe incoming[readCount..<readCount + count].withUnsafeBytes { unsafe buffer.copyMemory(from: $0) }
        readCount += count
        return count
    }

    // MARK: - For OpenSSL

    /// Returns a BIO that the caller owns (+1). The BIO does not retain these buffers, so they must outlive it.
    func makeBIO() -> OpaquePointer? {
        guard let method = unsafe Self.method, let bio = unsafe BIO_new(method) else { return nil }
        unsafe BIO_set_data(bio, Unmanaged.passUnretained(self).toOpaque())
        unsafe BIO_set_init(bio, 1)
        return unsafe bio
    }

    private static func buffers(of bio: OpaquePointer?) -> CiphertextBuffers {
        unsafe Unmanaged<CiphertextBuffers>.fromOpaque(BIO_get_data(bio)).takeUnretainedValue()
    }

    /// Created once, and never changed or freed.
    private nonisolated(unsafe) static let method: OpaquePointer? = {
        guard let method = unsafe BIO_meth_new(BIO_get_new_index() | BIO_TYPE_SOURCE_SINK, "ciphertext") else {
            return nil
        }
        unsafe BIO_meth_set_read_ex(method) { bio, start, room, count in
            let buffer = unsafe UnsafeMutableRawBufferPointer(start: start, count: room)
            let read = unsafe CiphertextBuffers.buffers(of: bio).read(into: buffer)
            unsafe count?.pointee = read
            unsafe cossl_bio_set_waits_for_input(bio, read == 0)
            return read == 0 ? 0 : 1
        }
        unsafe BIO_meth_set_write_ex(method) { bio, start, count, written in
            let bytes = unsafe UnsafeRawBufferPointer(start: start, count: count)
            unsafe CiphertextBuffers.buffers(of: bio).outgoing.append(contentsOf: bytes)
            unsafe written?.pointee = count
            unsafe cossl_bio_set_waits_for_input(bio, false)
            return 1
        }
        // A flush succeeds without doing anything. All other commands return 0, so the input never reports EOF.
        unsafe BIO_meth_set_ctrl(method) { _, command, _, _ in command == BIO_CTRL_FLUSH ? 1 : 0 }
        return unsafe method
    }()
}
