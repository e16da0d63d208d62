import HashTreeCollections
package import Raft

/// The periods in which everything that one principal issued is revoked.
///
/// A principal has one record for each revocation that can be undone, and at most one for all permanent ones.
package struct DescendantRevocationRecord: Sendable, Equatable {
    package struct Period: Sendable, Equatable, Record {
        /// The first second of the period.
        package var since: Int64 = 0
        /// The log entry that ends the period.
        package internal(set) var index = LogIndex.zero
        /// The time of that entry.
        package internal(set) var seconds: Int64 = 0

        /// Members' clocks differ by less than this.
        private static let clockToleranceSeconds: Int64 = 2

        /// The index decides, because a member that lags can still authenticate the principal after the revocation's
        /// time. The time matters only after a restore from a backup, which reuses indexes.
        func covers(_ step: IssuanceTrace.Step) -> Bool {
            guard step.seconds >= since else { return false }
            let isEarlierInLog: Bool = step.index < index
            return isEarlierInLog || step.seconds < seconds - Self.clockToleranceSeconds
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("since", &since)
            visit("index", &index)
            visit("seconds", &seconds)
        }
    }

    package static let countMax = 100_000
    /// Beyond this, the two oldest periods become one that also covers the time between them.
    static let periodsMax = 8
    /// Beyond this number of reversible revocations of one principal, the oldest one becomes permanent.
    static let reversibleCountMax: Int = 32

    /// The digest of the principal's name, as traces contain it.
    package var principal = ""
    package var name = ""
    /// Oldest first.
    package var periods: [Period] = []
    // The next five fields describe the latest revocation, or the first one of the record's group.
    package var reason: String?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    var index = LogIndex.zero
    /// The principal's position among those that the log entry at `index` revoked. Both together form the ID.
    var ordinal: UInt16 = 0
    /// Nil for the permanent revocations.
    package var group: RevocationGroup?
    /// The record's position among those of its principal.
    var position: UInt16 = 0
    /// The number of the principal's records at later positions. Knowing it saves verification a lookup.
    var followingCount: UInt16 = 0

    package var place: RevocationPlace { RevocationPlace(index: index, ordinal: ordinal) }
    package var id: String { place.id }

    func covers(_ step: IssuanceTrace.Step) -> Bool { periods.contains { $0.covers(step) } }

    /// Appends the newest period, and drops the earlier ones that it contains.
    mutating func add(_ period: Period) {
        periods.removeAll { $0.since >= period.since }
        periods.append(period)
        guard periods.count > Self.periodsMax else { return }
        let oldest = periods.removeFirst()
        periods[0].since = oldest.since
    }
}

extension DescendantRevocationRecord: TableRow {
    static let collection = StateCollection("descendant_revocations")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, DescendantRevocationRecord>>? {
        \.descendantRevocations
    }
    var key: String { Self.key(of: principal, at: position) }

    static func key(of principal: String, at position: UInt16) -> String {
        position == 0 ? principal : "\(principal):\(position)"
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("principal", &principal)
        visit("name", &name)
        visit("periods", &periods, max: Self.periodsMax)
        visit("reason", &reason)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("index", &index)
        visit("ordinal", &ordinal, absent: 0)
        visit("group", &group)
        visit("position", &position, absent: 0)
        visit("following_count", &followingCount, absent: 0)
    }
}

extension TrustState {
    /// The revocation that covers a credential with this trace, if there is one.
    package func revocation(covering trace: IssuanceTrace) -> DescendantRevocationRecord? {
        for step in trace.steps {
            var next: DescendantRevocationRecord? = descendantRevocations[step.principal]
            while let record = next {
                if record.covers(step) { return record }
                next = descendantRevocation(after: record)
            }
        }
        return nil
    }

    package func descendantRevocation(id: String) -> DescendantRevocationRecord? {
        guard let place = RevocationPlace(id) else { return nil }
        return records(DescendantRevocationRecord.byPlace, at: IndexRank(place)).first
    }

    /// The records of one principal, in the order of their positions.
    package func descendantRevocations(of principal: String) -> [DescendantRevocationRecord] {
        guard let first: DescendantRevocationRecord = descendantRevocations[principal] else { return [] }
        return Array(sequence(first: first, next: descendantRevocation(after:)))
    }

    /// Oldest first.
    package func descendantRevocations(inGroup id: String) -> [DescendantRevocationRecord] {
        records(DescendantRevocationRecord.byGroup, at: IndexRank(hashing: id))
            .filter { $0.group?.id == id }
            .sorted { $0.place < $1.place }
    }

    private func descendantRevocation(after record: DescendantRevocationRecord) -> DescendantRevocationRecord? {
        guard record.followingCount > 0 else { return nil }
        return descendantRevocations[DescendantRevocationRecord.key(of: record.principal, at: record.position + 1)]
    }
}
