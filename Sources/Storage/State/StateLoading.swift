import EventLoop
import TrustStore

/// Makes a state of stored rows. One batch is read into it on a second thread while the caller fetches the next. The caller
/// checks his rows for as long as he would have to wait, and the thread checks the rest; the bytes that are read are those that
/// were checked. A state of less than one batch needs no thread.
struct StateLoading: ~Copyable {
    static let batchBytes = 1 << 20
    /// Rows may be empty.
    static let batchRows = 16_384

    private struct Batch {
        /// Of each row its key, its value and its checksum.
        var bytes: [UInt8] = []
        /// One without a checksum was checked with its bundle.
        var rows: [(key: Range<Int>, value: Range<Int>, checksum: Range<Int>?)] = []
        /// Each has the rows from there on, up to those of the next.
        var collections: [(collection: StateCollection, firstRow: Int)] = []

        /// The rows before this one fit their checksums.
        var firstUnchecked = 0

        private var runs: [(collection: StateCollection, rows: Range<Int>)] {
            zip(collections, collections.dropFirst().map(\.firstRow) + [rows.count]).map {
                ($0.collection, $0.firstRow..<$1)
            }
        }

        /// Stops before a row that does not fit.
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

    /// Belongs to the thread while there is one.
    private final class Reader {
        var loader = TrustStateLoader()
        /// Empty until `finish`.
        var state = TrustState()
        /// The first.
        var failure: StorageError?
        /// Changes places with the one that is being filled, since new memory costs more than the copying.
        var batch = Batch()

        /// Leaves the batch empty.
        func read(file: String) {
            do { try batch.add(to: &loader, file: file) } catch { failure = error }
            batch.bytes.removeAll(keepingCapacity: true)
            batch.rows.removeAll(keepingCapacity: true)
            batch.collections = []
            batch.firstUnchecked = 0
        }

        /// With the last batch.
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

    /// Whose rows come next.
    mutating func begin(_ collection: StateCollection) { batch.collections.append((collection, batch.rows.count)) }

    /// - Throws: what was wrong with an earlier row.
    mutating func add(key: Span<UInt8>, value: Span<UInt8>, checksum: Span<UInt8>) throws(StorageError) {
        let row = (batch.bytes.append(key), batch.bytes.append(value), batch.bytes.append(checksum))
        batch.rows.append(row)
        try handOverIfFull()
    }

    /// The same for a row of a bundle that fits its checksum.
    mutating func add(checkedKey key: Span<UInt8>, value: Span<UInt8>) throws(StorageError) {
        let (key, value) = (batch.bytes.append(key), batch.bytes.append(value))
        batch.rows.append((key, value, nil))
        try handOverIfFull()
    }

    private mutating func handOverIfFull() throws(StorageError) {
        guard batch.bytes.count >= Self.batchBytes || batch.rows.count >= Self.batchRows else { return }
        if let thread { batch.check { thread.isAtWork } }
        try awaitReader()
        swap(&batch, &reader.batch)
        if let current = reader.batch.collections.last?.collection { begin(current) }
        thread = SideThread { [reader, file] in reader.read(file: file) }
    }

    mutating func finish() throws(StorageError) -> TrustState {
        try awaitReader()
        swap(&batch, &reader.batch)
        if thread == nil {
            reader.finish(file: file)
        } else {
            // A new thread takes over the memory of those that read the rows, and so makes the state where these have waited.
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
