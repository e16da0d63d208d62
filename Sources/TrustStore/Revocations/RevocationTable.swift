import HashTreeCollections
import Raft

/// The revoked tokens by their id. A copy shares all but what changed since.
///
/// There may be millions, so the usual record, of a token that this cluster minted, is kept in 40 bytes: its id as 128 bits, its
/// times and index as numbers, and who and why as a number too, since an operator revokes many tokens for one reason. A
/// record that does not fit is kept whole beside them.
///
/// Nearly every id that is looked up is not revoked, and each verification asks: `RevocationFilter` says so with one look. The
/// ids lie in many parts, each with a filter of its own, so that none takes long to make anew when it is full, and a change copies
/// little. The newest wait in `RecentRevocations`, and go to their parts together.
package struct RevocationTable: Sendable {
    /// A power of two. Few enough to stay in the processor's own memory, and many enough that one of them, which has 160,000 of the
    /// ten million that are stored at most (`StateLimits`), is made anew in some milliseconds.
    static let partsCount = 64

    /// Made with the first record, since most states have none.
    private var parts: [RevocationPart] = []
    /// Of ids that no part has.
    private var recent = RecentRevocations()
    /// The order of the records in `parts`. After loading, `compactOrder` may have positions without a record, which lists skip.
    private var compactOrder = SortedTree<CompactPosition>()
    private var wholeOrder = SortedTree<WholePosition>()
    private var causes = RevocationCauses()
    package private(set) var count = 0
    private var wholeCount = 0

    private struct WholePosition: Sendable, Comparable {
        let place: RevocationPlace
        let tokenID: String

        static func < (first: Self, second: Self) -> Bool { (first.place, first.tokenID) < (second.place, second.tokenID) }
    }

    package init() {}

    package var isEmpty: Bool { count == 0 }

    package subscript(tokenID: String) -> RevocationRecord? {
        guard !isEmpty else { return nil }
        let key = RevocationKey(tokenID)
        guard mayContain(key) else { return nil }
        if let id = key.compact, let entry = recent[key] { return record(id, entry) }
        let part = parts[Self.place(key.hash)]
        if let id = key.compact, let entry = part.compact[id] { return record(id, entry) }
        return part.whole[tokenID]
    }

    package func contains(_ tokenID: String) -> Bool { !isEmpty && contains(RevocationKey(tokenID)) }

    package func contains(_ key: RevocationKey) -> Bool {
        mayContain(key) && (recent[key] != nil || parts[Self.place(key.hash)].contains(key))
    }

    /// False when it is certain that this token is not revoked; true says nothing.
    package func mayContain(_ key: RevocationKey) -> Bool {
        // An id of another form is only among the records kept whole, and mostly there are none.
        guard !isEmpty, key.compact != nil || wholeCount > 0 else { return false }
        // Through a span, since a part that is copied out for this has its references counted, each somewhere else in memory.
        return parts.span[Self.place(key.hash)].mayContain(key) || recent.mayContain(key)
    }

    /// All of them, oldest first. Takes time and memory in proportion: not for the verification path.
    package func sorted() -> [RevocationRecord] {
        settledParts.flatMap { part in part.compact.map { record($0.key, $0.value) } + Array(part.whole.values) }
            .sorted { ($0.index, $0.ordinal) < ($1.index, $1.ordinal) }
    }

    /// The revocations that follow `place` in the given direction, or all of them if it is nil. The sequence is lazy.
    package func records(past place: RevocationPlace?, newestFirst: Bool) -> AnySequence<RevocationRecord> {
        let precedes: (RevocationPlace, RevocationPlace) -> Bool = { newestFirst ? $1 < $0 : $0 < $1 }
        func isPast(_ other: RevocationPlace) -> Bool { place.map { precedes($0, other) } ?? true }
        let positions = newestFirst ? compactOrder.descending { isPast($0.place) } : compactOrder.ascending { isPast($0.place) }
        let entries = newestFirst ? wholeOrder.descending { isPast($0.place) } : wholeOrder.ascending { isPast($0.place) }
        let unsettled = recent.elements.filter { isPast($0.value.place) }.sorted { precedes($0.value.place, $1.value.place) }
        return AnySequence { () -> MergedSequence<RevocationRecord> in
            let sources: [AnySequence<RevocationRecord>] = [
                AnySequence(positions.lazy.flatMap { parts[$0.part].compact.elements(at: $0).map { record($0.key, $0.value) } }),
                AnySequence(entries.lazy.compactMap { self[$0.tokenID] }),
                AnySequence(unsettled.lazy.map { record($0.key, $0.value) }),
            ]
            return MergedSequence(sources) { precedes($0.place, $1.place) }
        }
    }

    /// Up to `max` ids of tokens that ended before `time`, in the order of their revocation. Takes time in proportion to all.
    package func ended(before time: Int64, max: Int) -> [String] {
        func hasEnded(_ end: Int64?) -> Bool { end.map { $0 < time } ?? false }
        let found = settledParts.flatMap { part in
            part.compact.filter { hasEnded($0.value.expiresAt) }.map { (index: $0.value.index, ordinal: $0.value.ordinal, id: $0.key.text) }
                + part.whole.values.filter { hasEnded($0.expiresAt) }.map { (index: $0.index.rawValue, ordinal: $0.ordinal, id: $0.tokenID) }
        }
        return found.sorted { ($0.index, $0.ordinal) < ($1.index, $1.ordinal) }.prefix(max).map(\.id)
    }

    mutating func insert(_ record: RevocationRecord) {
        let key = RevocationKey(record.tokenID)
        if recent.isFull || recent[key] != nil { settle() }
        let isReplaced = contains(key)
        if isReplaced { remove(record.tokenID) }
        guard let id = key.compact, let entry = compact(record) else {
            wholeOrder.insert(WholePosition(place: record.place, tokenID: record.tokenID))
            return change(Self.place(key.hash)) { $0.insert(record, key) }
        }
        guard !isEmpty, !isReplaced else { return store(id, entry, hash: key.hash) }
        recent.append(id, entry, hash: key.hash)
        count += 1
    }

    private mutating func store(_ id: CompactTokenID, _ entry: CompactRevocation, hash: UInt64) {
        addPosition(of: entry, hash: hash)
        change(Self.place(hash)) { $0.insert(id, entry, hash: hash) }
    }

    /// The loader calls this for each record that it later passes to `fill`, because rows mostly arrive in order and parts do not.
    mutating func addPosition(of entry: CompactRevocation, hash: UInt64) { compactOrder.insert(CompactPosition(entry, hash: hash)) }

    /// Brings the recent ones to their parts.
    private mutating func settle() {
        let settling = exchange(&recent, with: RecentRevocations())
        count -= settling.count
        for (id, entry) in settling.elements { store(id, entry, hash: RevocationKey.hash(id)) }
    }

    /// With all records in them.
    private var settledParts: [RevocationPart] {
        var table = self
        table.settle()
        return table.parts
    }

    /// See `RevocationPart.fill`.
    mutating func fill(_ place: Int, with elements: [CompactRevocations.Element]) {
        precondition(recent.count == 0, "parts are filled before anything compact is inserted")
        change(place) { $0.fill(with: elements) }
    }

    mutating func compact(_ record: RevocationRecord) -> CompactRevocation? { CompactRevocation(record, causes: &causes) }

    mutating func number(_ cause: RevocationCauses.Cause) -> UInt32? { causes.number(cause) }

    private mutating func change(_ place: Int, _ body: (inout RevocationPart) -> Void) {
        if parts.isEmpty { parts = Array(repeating: RevocationPart(), count: Self.partsCount) }
        count -= parts[place].count
        wholeCount -= parts[place].whole.count
        body(&parts[place])
        count += parts[place].count
        wholeCount += parts[place].whole.count
    }

    mutating func remove(_ tokenID: String) {
        guard !isEmpty else { return }
        let key = RevocationKey(tokenID)
        if recent[key] != nil { settle() }
        let part = Self.place(key.hash)
        let position = key.compact.flatMap { parts[part].compact[$0] }.map { CompactPosition($0, hash: key.hash) }
        if let whole = parts[part].whole[tokenID] { wholeOrder.remove(WholePosition(place: whole.place, tokenID: tokenID)) }
        change(part) { $0.remove(key) }
        if let position, parts[part].compact.elements(at: position).isEmpty { compactOrder.remove(position) }
    }

    /// By bits that the filter does not use.
    static func place(_ hash: UInt64) -> Int { Int(truncatingIfNeeded: hash >> 32) & (partsCount - 1) }

    private func record(_ id: CompactTokenID, _ entry: CompactRevocation) -> RevocationRecord {
        let cause = causes[entry.cause]
        return RevocationRecord(
            tokenID: id.text, reason: cause.reason, expiresAt: entry.expiresAt, createdAt: entry.createdAt, createdBy: cause.createdBy,
            index: LogIndex(entry.index), ordinal: entry.ordinal)
    }
}

extension RevocationTable: Equatable {
    /// By what they say: causes may be numbered in another order in a state that was loaded.
    package static func == (first: RevocationTable, second: RevocationTable) -> Bool {
        guard first.count == second.count else { return false }
        return zip(first.settledParts, second.settledParts).allSatisfy { one, other in
            guard one.compact.count == other.compact.count, one.whole == other.whole else { return false }
            return one.compact.allSatisfy { id, entry in
                other.compact[id].map { second.record(id, $0) == first.record(id, entry) } ?? false
            }
        }
    }
}
