import EventLoop
import TrustStore

/// Builds a state from stored rows. A second thread loads one batch while the caller fetches the next. The caller
/// verifies checksums for as long as it would otherwise wait, and the thread verifies the rest. The bytes that are
/// loaded are the same bytes that were verified. A state smaller than one batch needs no thread.
struct StateLoading: ~Copyable {
    static let batchBytes = 1 << 20
    /// The row count needs its own limit, because rows may be empty.
    static let batchRows = 16_384

    private struct Batch {
        /// The key, value and checksum of each row.
        var bytes: [UInt8] = []
        /// A row without a checksum was verified as part of its bundle.
        var rows: [(key: Range<Int>, value: Range<Int>, checksum: Range<Int>?)] = []
        /// Each collection has the rows from its `firstRow` up to that of the next collection.
        var collections: [(collection: StateCollection, firstRow: Int)] = []

        /// The rows before this index match their checksums.
        var firstUnchecked = 0

        private var runs: [(collection: StateCollection, rows: Range<Int>)] {
            zip(collections, collections.dropFirst().map(\.firstRow) + [rows.count]).map {
                ($0.collection, $0.firstRow..<$1)
            }
        }

        /// Stops before a row that does not match its checksum.
        mutating func check(while goesOn: () -> Bool) { firstUnchecked = endOfChecked(while: goesOn) }

        private func endOfChecked(while goesOn: () -> Bool) -> Int {
            let all = bytes.span
            for (collection, range) in runs {
                var checksums = RowChecksum(table: collection.rawValue)
                for place in range.clamped(to: firstUnchecked..<rows.count) {
                    let row = rows[place]
                    guard let checksum = row.checksum else { continue }
                    guard goesOn(),
                        checksums.matches(
                            all.extracting(checksum), key: all.extracting(row.key), value: all.extracting(row.value))
                    else { return place }
                }
            }
            return rows.count
        }

        func add(to loader: inout TrustStateLoader, file: String) throws(StorageError) {
            let all = bytes.span
            let checkedEnd = endOfChecked { true }
            for (collection, range) in runs {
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
            do { state = try exchange(&loader, with: TrustStateLoader()).finish() } catch {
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
    mutating func begin(_ collection: StateCollection) { batch.collections.append((collection, batch.rows.count)) }

    /// - Throws: An error from an earlier row.
    mutating func add(key: Span<UInt8>, value: Span<UInt8>, checksum: Span<UInt8>) throws(StorageError) {
        let row = (batch.bytes.append(key), batch.bytes.append(value), batch.bytes.append(checksum))
        batch.rows.append(row)
        try handOverIfFull()
    }

    /// Adds a row from a bundle whose checksum has been verified.
    mutating func add(checkedKey key: Span<UInt8>, value: Span<UInt8>) throws(StorageError) {
        let key = batch.bytes.append(key)
        let value = batch.bytes.append(value)
        batch.rows.append((key, value, nil))
        try handOverIfFull()
    }

    private mutating func handOverIfFull() throws(StorageError) {
        guard batch.bytes.count >= Self.batchBytes || batch.rows.count >= Self.batchRows else { return }
        if let thread { batch.check { thread.isAtWork } }
        try awaitReader()
        let reader = reader
        swap(&batch, &reader.batch)
        if let current = reader.batch.collections.last?.collection { begin(current) }
        thread = SideThread { [reader, file] in reader.read(file: file) }
    }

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
