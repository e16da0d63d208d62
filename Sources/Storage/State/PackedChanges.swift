package import TrustStore

/// State changes for the storage thread, packed into one buffer. Individual changes would each be reference-counted and
/// freed on a different CPU than the one that allocated them, which costs more than writing them.
package struct PackedChanges: Sendable {
    private struct Row {
        let collection: StateCollection
        let keyBytes: Int
        /// Nil if the row is removed.
        let valueBytes: Int?
        let origin: RowOrigin?
    }

    private var bytes: [UInt8] = []
    private var rows: [Row] = []
    /// Every entry changes the single row of `meta`, so only the last change is kept.
    private var meta: StateChange?

    package init() {}

    package init(_ changes: [StateChange]) { append(contentsOf: changes) }

    package var count: Int { rows.count }

    /// Reserves capacity for `count` entries of typical size.
    package mutating func reserve(entries count: Int) {
        bytes.reserveCapacity(count * Self.entryBytesUsual)
        rows.reserveCapacity(count * Self.entryRowsUsual)
    }

    private static let entryBytesUsual = 384
    private static let entryRowsUsual = 3

    package mutating func append(contentsOf changes: [StateChange]) {
        for change in changes {
            guard change.collection != .meta else {
                meta = change
                continue
            }
            bytes.append(contentsOf: change.key.utf8)
            if let value = change.value { bytes.append(contentsOf: value) }
            rows.append(
                Row(
                    collection: change.collection, keyBytes: change.key.utf8.count, valueBytes: change.value?.count,
                    origin: change.origin))
        }
    }

    package mutating func append(contentsOf later: PackedChanges) {
        bytes.append(contentsOf: later.bytes)
        rows.append(contentsOf: later.rows)
        meta = later.meta ?? meta
    }

    /// Calls `body` for each change in order, with the change of `meta` last. A nil value means that the row is
    /// removed.
    func read(each body: (StateCollection, _ key: Span<UInt8>, _ value: Span<UInt8>?, RowOrigin?) throws -> Void)
        rethrows
    {
        let all = bytes.span
        var start = 0
        for row in rows {
            let keyEnd = start + row.keyBytes
            let key = all.extracting(start..<keyEnd)
            start = keyEnd + (row.valueBytes ?? 0)
            if row.valueBytes == nil {
                try body(row.collection, key, nil, row.origin)
            } else {
                try body(row.collection, key, all.extracting(keyEnd..<start), row.origin)
            }
        }
        guard let meta else { return }
        let key = meta.key
        if let value = meta.value {
            try body(.meta, key.utf8.span, value.span, nil)
        } else {
            try body(.meta, key.utf8.span, nil, nil)
        }
    }
}
