import EventLoop
import TrustStore

/// Makes a state of checked rows. One batch is read into it on a second thread while the caller fetches and checks the
/// next; the bytes that are read are those that were checked. A state of less than one batch needs no thread.
final class StateLoading {
    static let batchBytes = 1 << 20
    /// Rows may be empty.
    static let batchRows = 16_384

    private struct Batch {
        var bytes: [UInt8] = []
        /// Rows name theirs by its place here, and so have no reference to count.
        var collections: [StateCollection] = []
        var rows: [(collection: Int, key: Range<Int>, value: Range<Int>)] = []

        mutating func append(_ more: Span<UInt8>) -> Range<Int> {
            unsafe more.withUnsafeBufferPointer { unsafe bytes.append(contentsOf: $0) }
            return bytes.count - more.count..<bytes.count
        }

        func add(to loader: inout TrustStateLoader) -> StateLoadError? {
            do throws(StateLoadError) {
                for (collection, key, value) in rows {
                    try loader.add(
                        collections[collection], key: bytes.span.extracting(key), value: bytes.span.extracting(value))
                }
                return nil
            } catch {
                return error
            }
        }
    }

    /// Belongs to the thread while there is one.
    private final class Reader {
        var loader = TrustStateLoader()
        /// The first.
        var failure: StateLoadError?
        /// Changes places with the one that is being filled, since new memory costs more than the copying.
        var batch = Batch()

        /// Leaves the batch empty.
        func read() {
            failure = batch.add(to: &loader)
            batch.bytes.removeAll(keepingCapacity: true)
            batch.rows.removeAll(keepingCapacity: true)
            batch.collections = []
        }
    }

    private let reader = Reader()
    private var batch = Batch()
    private var thread: SideThread?

    deinit { thread?.join() }

    /// - Throws: what was wrong with an earlier row.
    func add(_ collection: StateCollection, key: Span<UInt8>, value: Span<UInt8>) throws(StateLoadError) {
        if batch.collections.last != collection { batch.collections.append(collection) }
        let row = (batch.collections.count - 1, batch.append(key), batch.append(value))
        batch.rows.append(row)
        guard batch.bytes.count >= Self.batchBytes || batch.rows.count >= Self.batchRows else { return }
        try awaitReader()
        swap(&batch, &reader.batch)
        thread = SideThread { [reader] in reader.read() }
    }

    func finish() throws(StateLoadError) -> TrustState {
        try awaitReader()
        swap(&batch, &reader.batch)
        reader.read()
        try awaitReader()
        // Rows wait in the memory of the threads that read them, and the state is made in that of this one.
        defer { if thread != nil { returnFreeMemory() } }
        return try exchange(&reader.loader, with: TrustStateLoader()).finish()
    }

    private func awaitReader() throws(StateLoadError) {
        thread?.join()
        if let failure = reader.failure { throw failure }
    }
}
