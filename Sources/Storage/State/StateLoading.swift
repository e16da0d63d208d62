import EventLoop
import TrustStore

/// Builds a state from stored rows. A second thread loads one batch while the caller fetches the next. The caller
/// verifies checksums for as long as it would otherwise wait, and the thread verifies the rest. The bytes that are
/// loaded are the same bytes that were verified. A state smaller than one batch needs no thread.
struct StateLoading: ~Copyable {
    static let batchBytes = 1 << 20
    /// The row count needs its own limit, because rows may be empty.
    static let batchRows = 16_384

    /// The positions of one row's parts in `Batch.bytes`.
    private struct RowRanges {
        let key: Range<Int>
        let value: Range<Int>
        /// Nil for a row that was verified as part of its bundle.
        let checksum: Range<Int>?
    }

    /// Marks where a collection begins in a batch. It has the rows up to the next collection's `firstRow`.
    private struct CollectionStart {
        let collection: StateCollection
        let firstRow: Int
    }

    /// The rows that are handed to the second thread together.
    private struct Batch {
        /// The key, value and checksum of each row.
        var bytes: [UInt8] = []
        var rows: [RowRanges] = []
        var collections: [CollectionStart] = []

        /// The rows before this index match their checksums.
        var firstUnchecked = 0

        /// The indexes in `rows` of the collection that starts at this position of `collections`.
        private func rowRange(ofCollectionAt position: Int) -> Range<Int> {
            let isLast = position == collections.count - 1
            let end = isLast ? rows.count : collections[position + 1].firstRow
            return collections[position].firstRow..<end
        }

        /// Verifies checksums for as long as `shouldContinue` returns true. Stops before a row that does not match.
        mutating func check(while shouldContinue: () -> Bool) { firstUnchecked = endOfChecked(while: shouldContinue) }

        private func endOfChecked(while shouldContinue: () -> Bool) -> Int {
            let all = bytes.span
            for position in collections.indices {
                let collection: StateCollection = collections[position].collection
                let range: Range<Int> = rowRange(ofCollectionAt: position)
                var checksums = RowChecksum(table: collection.rawValue)
                for index in range.clamped(to: firstUnchecked..<rows.count) {
                    let row = rows[index]
                    guard let checksum = row.checksum else { continue }
                    guard shouldContinue() else { return index }
                    let isIntact = checksums.matches(
                        all.extracting(checksum), key: all.extracting(row.key), value: all.extracting(row.value))
                    guard isIntact else { return index }
                }
            }
            return rows.count
        }

        /// Verifies the remaining checksums, and passes the rows to the loader.
        func add(to loader: inout TrustStateLoader, file: String) throws(StorageError) {
            let all = bytes.span
            let checkedEnd = endOfChecked { true }
            for position in collections.indices {
                let collection: StateCollection = collections[position].collection
                let range: Range<Int> = rowRange(ofCollectionAt: position)
                guard range.upperBound <= checkedEnd else { throw StateSchema.damagedRow(of: collection, file: file) }
                for row in rows[range] {
                    do {
                        try loader.add(collection, key: all.extracting(row.key), value: all.extracting(row.value))
                    } catch {
                        throw StorageError(error, in: file)
                    }
                }
            }
        }
    }

    /// Owned by the side thread while that thread runs.
    private final class Reader {
        var loader = TrustStateLoader()
        /// Empty until `finish`.
        var state = TrustState()
        /// The first error.
        var failure: StorageError?
        /// Swapped with the batch that is being filled, because allocating new memory costs more than the copying.
        var batch = Batch()

        /// Leaves the batch empty.
        func read(file: String) {
            do { try batch.add(to: &loader, file: file) } catch { failure = error }
            batch.bytes.removeAll(keepingCapacity: true)
            batch.rows.removeAll(keepingCapacity: true)
            batch.collections = []
            batch.firstUnchecked = 0
        }

        /// Loads the last batch and builds the state.
        func finish(file: String) {
            read(file: file)
            guard failure == nil else { return }
            do {
                state = try exchange(&loader, with: TrustStateLoader()).finish()
            } catch {
                failure = StorageError(error, in: file)
            }
        }
    }

    private let file: String
    private let reader = Reader()
    private var batch = Batch()
    private var thread: SideThread?

    init(file: String) { self.file = file }

    deinit { thread?.join() }

    /// Sets the collection of the rows that follow.
    mutating func begin(_ collection: StateCollection) {
        batch.collections.append(CollectionStart(collection: collection, firstRow: batch.rows.count))
    }

    /// - Throws: An error from an earlier row.
    mutating func add(key: Span<UInt8>, value: Span<UInt8>, checksum: Span<UInt8>) throws(StorageError) {
        let key = batch.bytes.append(key)
        let value = batch.bytes.append(value)
        let checksum = batch.bytes.append(checksum)
        batch.rows.append(RowRanges(key: key, value: value, checksum: checksum))
        try handOverIfFull()
    }

    /// Adds a row from a bundle whose checksum has been verified.
    mutating func add(checkedKey key: Span<UInt8>, value: Span<UInt8>) throws(StorageError) {
        let key = batch.bytes.append(key)
        let value = batch.bytes.append(value)
        batch.rows.append(RowRanges(key: key, value: value, checksum: nil))
        try handOverIfFull()
    }

    private mutating func handOverIfFull() throws(StorageError) {
        guard batch.bytes.count >= Self.batchBytes || batch.rows.count >= Self.batchRows else { return }
        if let thread { batch.check { thread.isAtWork } }
        try awaitReader()
        let reader = reader
        swap(&batch, &reader.batch)
        // The new batch continues the collection with which the full one ended.
        if let current = reader.batch.collections.last?.collection { begin(current) }
        thread = SideThread { [reader, file] in reader.read(file: file) }
    }

    /// Loads the remaining rows, and returns the state.
    mutating func finish() throws(StorageError) -> TrustState {
        try awaitReader()
        let reader = reader
        swap(&batch, &reader.batch)
        if thread == nil {
            reader.finish(file: file)
        } else {
            // A new thread inherits the allocator arena of the threads that loaded the rows, so the state reuses the
            // memory that buffered them.
            SideThread { [reader, file] in reader.finish(file: file) }.join()
            returnFreeMemory()
        }
        try awaitReader()
        return exchange(&reader.state, with: TrustState())
    }

    private func awaitReader() throws(StorageError) {
        thread?.join()
        if let failure = reader.failure { throw failure }
    }
}

extension StorageError {
    fileprivate init(_ error: StateLoadError, in file: String) {
        self = .corrupt(file: file, index: nil, what: error.description)
    }
}
