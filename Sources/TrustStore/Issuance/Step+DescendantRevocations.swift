import HashTreeCollections
import Raft

extension Step {
    /// Adds the period of `new` to the principal's record of the same group, or stores `new` as a further record.
    mutating func addDescendantRevocation(_ new: DescendantRevocationRecord) throws(CommandRefusal) {
        var records: [DescendantRevocationRecord] = state.descendantRevocations(of: new.principal)
        if records.isEmpty {
            try checkRoom(
                state.descendantRevocations.count, below: DescendantRevocationRecord.countMax,
                "revocations of descendants")
        }
        if let position: Int = records.firstIndex(where: { $0.group?.id == new.group?.id }) {
            records[position] = Self.extended(records[position], by: new)
        } else {
            records.append(new)
        }
        store(Self.bounded(records), of: new.principal)
    }

    mutating func removeDescendantRevocations(inGroup id: String) {
        for record in state.descendantRevocations(inGroup: id) {
            let others = state.descendantRevocations(of: record.principal).filter { $0.group?.id != id }
            store(others, of: record.principal)
        }
    }

    /// A group keeps its first ID, which the caller has received for an undo.
    private static func extended(_ earlier: DescendantRevocationRecord, by new: DescendantRevocationRecord)
        -> DescendantRevocationRecord
    {
        var record: DescendantRevocationRecord = new.group == nil ? new : earlier
        record.group = new.group
        record.periods = earlier.periods
        for period in new.periods { record.add(period) }
        return record
    }

    /// If there are too many reversible records, the oldest one is merged with the permanent one.
    private static func bounded(_ records: [DescendantRevocationRecord]) -> [DescendantRevocationRecord] {
        var reversible: [DescendantRevocationRecord] = records.filter { $0.group != nil }
        guard reversible.count > DescendantRevocationRecord.reversibleCountMax else { return records }
        var permanent: DescendantRevocationRecord = reversible.removeFirst()
        let periods = records.filter { $0.group == nil }.flatMap(\.periods) + permanent.periods
        permanent.group = nil
        permanent.periods = []
        for period in periods.sorted(by: { $0.index < $1.index }) { permanent.add(period) }
        return [permanent] + reversible
    }

    /// Replaces all records of a principal.
    private mutating func store(_ records: [DescendantRevocationRecord], of principal: String) {
        for surplus in state.descendantRevocations(of: principal).dropFirst(records.count) {
            remove(DescendantRevocationRecord.self, surplus.key)
        }
        for position in records.indices {
            var record: DescendantRevocationRecord = records[position]
            record.position = UInt16(position)
            record.followingCount = UInt16(records.count - position - 1)
            if state.descendantRevocations[record.key] != record { put(record) }
        }
    }

    /// When the cluster's time is set back, a period that ends in the future would cover credentials not yet issued.
    mutating func redateDescendantRevocations() {
        let now = now
        let futureRecords = state.descendantRevocations.values.filter { $0.createdAt > now }
        for var record in futureRecords.sorted(by: { $0.key < $1.key }) {
            record.createdAt = now
            record.periods = record.periods.map { period in
                DescendantRevocationRecord.Period(
                    since: min(period.since, now), index: period.index, seconds: min(period.seconds, now))
            }
            put(record)
        }
    }
}
