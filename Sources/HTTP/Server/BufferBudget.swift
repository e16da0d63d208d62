/// Limits the bytes that the connections of one loop buffer together.
///
/// Each connection has limits of its own, but thousands of unfinished uploads would still exhaust the memory. The
/// connections that have buffered for longest are evicted first, so a client that sends and reads promptly is served.
struct BufferBudget<Connection: Hashable> {
    /// A connection that buffers no more than this is neither counted nor evicted. Ordinary requests are smaller.
    static var exemptBytesMax: Int { 16 << 10 }

    private struct Buffer {
        /// A connection that has buffered for longer has a lower number.
        let order: UInt64
        let byteCount: Int
    }

    private let bytesMax: Int
    private var buffers: [Connection: Buffer] = [:]
    private var byteCount: Int = 0
    private var nextOrder: UInt64 = 0

    init(bytesMax: Int) { self.bytesMax = bytesMax }

    /// Records how much a connection buffers now, and returns the connections that must be closed.
    mutating func record(_ bufferedBytes: Int, for connection: Connection) -> [Connection] {
        guard bufferedBytes > Self.exemptBytesMax else {
            forget(connection)
            return []
        }
        nextOrder += 1
        let previous: Buffer = buffers[connection] ?? Buffer(order: nextOrder, byteCount: 0)
        buffers[connection] = Buffer(order: previous.order, byteCount: bufferedBytes)
        byteCount += bufferedBytes - previous.byteCount
        guard byteCount > bytesMax else { return [] }
        return evict()
    }

    mutating func forget(_ connection: Connection) {
        guard !buffers.isEmpty else { return }
        byteCount -= buffers.removeValue(forKey: connection)?.byteCount ?? 0
    }

    /// Frees an eighth of the budget, so that the connections are not sorted for each read.
    private mutating func evict() -> [Connection] {
        var evicted: [Connection] = []
        for (connection, _) in buffers.sorted(by: { $0.value.order < $1.value.order }) {
            guard byteCount > bytesMax - bytesMax / 8 else { break }
            forget(connection)
            evicted.append(connection)
        }
        return evicted
    }
}
