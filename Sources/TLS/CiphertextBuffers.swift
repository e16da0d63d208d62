internal import COpenSSL

/// What a session has been fed and not read, and what it has written and not sent. OpenSSL reaches both through one BIO.
///
/// Its own memory BIOs are asked for each count through three calls, write zeros over all their room at each reset, and keep the size
/// that the handshake gave them.
final class CiphertextBuffers {
    /// Room beyond this is given back when it is empty.
    static let idleBytesMax = 16 << 10

    private var incoming: [UInt8] = []
    private var readCount = 0
    private var outgoing: [UInt8] = []

    var unreadCount: Int { incoming.count - readCount }
    var outgoingCount: Int { outgoing.count }
    /// Of memory, used or not.
    var incomingRoomCount: Int { incoming.capacity }
    var outgoingRoomCount: Int { outgoing.capacity }

    func feed(_ ciphertext: borrowing Span<UInt8>) {
        incoming.removeFirst(readCount)
        readCount = 0
        unsafe ciphertext.withUnsafeBufferPointer { unsafe incoming.append(contentsOf: $0) }
    }

    /// Lends all that is outgoing, and then forgets it.
    ///
    /// - Parameter keepsRoom: for what is written next.
    func takeOutgoing(keepsRoom: Bool, _ body: (borrowing Span<UInt8>) -> Void) {
        guard !outgoing.isEmpty else { return }
        var bytes = exchange(&outgoing, with: [])
        body(bytes.span)
        guard keepsRoom, outgoing.isEmpty, bytes.count <= Self.idleBytesMax else { return }
        bytes.removeAll(keepingCapacity: true)
        outgoing = bytes
    }

    /// Gives back the memory of a large read once all of it has been used.
    func trimIncoming() {
        guard incomingRoomCount > Self.idleBytesMax, unreadCount == 0 else { return }
        (incoming, readCount) = ([], 0)
    }

    private func read(into buffer: UnsafeMutableRawBufferPointer) -> Int {
        let count = min(buffer.count, unreadCount)
        unsafe incoming[readCount..<readCount + count].withUnsafeBytes { unsafe buffer.copyMemory(from: $0) }
        readCount += count
        return count
    }

    // MARK: - For OpenSSL

    /// +1. It does not hold these buffers, which must outlive it.
    func makeBIO() -> OpaquePointer? {
        guard let method = unsafe Self.method, let bio = unsafe BIO_new(method) else { return nil }
        unsafe BIO_set_data(bio, Unmanaged.passUnretained(self).toOpaque())
        unsafe BIO_set_init(bio, 1)
        return unsafe bio
    }

    private static func buffers(of bio: OpaquePointer?) -> CiphertextBuffers {
        unsafe Unmanaged<CiphertextBuffers>.fromOpaque(BIO_get_data(bio)).takeUnretainedValue()
    }

    /// Made once, never changed afterwards, and never freed.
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
        // To flush is nothing to do, and to all other questions the answer is no: the input has no end, for one.
        unsafe BIO_meth_set_ctrl(method) { _, command, _, _ in command == BIO_CTRL_FLUSH ? 1 : 0 }
        return unsafe method
    }()
}
