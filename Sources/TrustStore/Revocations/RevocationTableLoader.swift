/// Fills a table with stored rows, of which there may be millions while nobody can use the member yet.
struct RevocationTableLoader {
    /// Compact records wait for the last row, so that each part is made at once: lists that grow leave holes in the memory, a third
    /// of it. They wait in blocks of this length, whose memory then serves for the lists.
    private static let blockLength = 1_024

    private var table = RevocationTable()
    private var waiting = [[[CompactRevocations.Element]]](repeating: [], count: RevocationTable.partsCount)
    /// Each part's block that is not full yet.
    private var newest = [[CompactRevocations.Element]](repeating: [], count: RevocationTable.partsCount)
    /// Most rows have the cause of the row before.
    private var cause: (reason: [UInt8]?, createdBy: [UInt8], number: UInt32)?
    /// The second row of the last list, and its `RevocationRow.shared`.
    private var model: CompactRevocation?
    private var modelBytes: [UInt8] = []

    mutating func insert(_ record: RevocationRecord) {
        guard let id = CompactTokenID(record.tokenID), let entry = table.compact(record) else { return table.insert(record) }
        keep(entry, for: id)
    }

    /// Takes a row of the usual form, exactly as `RevocationRecord` writes it. False, and nothing has happened, for any other: that
    /// is for `JSON` to read, and to refuse.
    mutating func insert(key: Span<UInt8>, value: Span<UInt8>) -> Bool {
        guard let id = CompactTokenID(key) else { return false }
        if var entry = model, let ordinal = RevocationRow.ordinal(of: value, tokenID: key, shared: modelBytes.span) {
            entry.ordinal = ordinal
            keep(entry, for: id)
            return true
        }
        guard let row = RevocationRow(value), value.extracting(row.tokenID).hasSameBytes(as: key),
            CompactRevocation.areKept(createdAt: row.createdAt, expiresAt: row.expiresAt), let cause = number(row, value)
        else { return false }
        let entry = CompactRevocation(
            createdAt: row.createdAt, expiresAt: row.expiresAt, cause: cause, index: UInt64(row.index), ordinal: row.ordinal)
        if row.ordinal == 1 { (model, modelBytes) = (entry, value.extracting(row.shared).copied) }
        keep(entry, for: id)
        return true
    }

    mutating func finish() -> RevocationTable {
        // The same memory for each part: new memory costs more than the copying.
        var elements: [CompactRevocations.Element] = []
        for place in waiting.indices {
            elements.removeAll(keepingCapacity: true)
            for block in exchange(&waiting[place], with: []) { elements += block }
            elements += exchange(&newest[place], with: [])
            if !elements.isEmpty { table.fill(place, with: elements) }
        }
        return table
    }

    private mutating func keep(_ entry: CompactRevocation, for id: CompactTokenID) {
        // The last row of an id counts.
        if !table.isEmpty { table.remove(id.text) }
        let hash = RevocationKey.hash(id)
        table.addPosition(of: entry, hash: hash)
        let place = RevocationTable.place(hash)
        newest[place].append((id, entry))
        guard newest[place].count == Self.blockLength else { return }
        waiting[place].append(exchange(&newest[place], with: []))
        // The first grows as arrays do: most states have few.
        newest[place].reserveCapacity(Self.blockLength)
    }

    private mutating func number(_ row: RevocationRow, _ value: Span<UInt8>) -> UInt32? {
        let createdBy = value.extracting(row.createdBy)
        if let cause, createdBy.hasSameBytes(as: cause.createdBy.span) {
            switch (row.reason, cause.reason) {
            case (nil, nil): return cause.number
            case (let range?, let reason?) where value.extracting(range).hasSameBytes(as: reason.span): return cause.number
            default: break
            }
        }
        let reason = row.reason.map { value.extracting($0).copied }
        let texts = (reason: reason.map { String(decoding: $0, as: UTF8.self) }, createdBy: String(decoding: createdBy.copied, as: UTF8.self))
        guard let number = table.number(RevocationCauses.Cause(reason: texts.reason, createdBy: texts.createdBy)) else { return nil }
        cause = (reason, createdBy.copied, number)
        return number
    }
}

extension Span<UInt8> {
    fileprivate var copied: [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(count)
        for index in indices { bytes.append(self[index]) }
        return bytes
    }
}
