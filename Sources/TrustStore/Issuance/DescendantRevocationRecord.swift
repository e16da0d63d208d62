import HashTreeCollections
import Raft

/// The periods in which everything that one principal issued is revoked.
package struct DescendantRevocationRecord: Sendable, Equatable {
    package struct Period: Sendable, Equatable, Record {
        /// The first second of the period.
        package var since: Int64 = 0
        /// The log entry that ends the period.
        var index = LogIndex.zero
        /// The time of that entry.
        var seconds: Int64 = 0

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

    /// The digest of the principal's name, as traces contain it.
    var principal = ""
    package var name = ""
    /// Oldest first.
    package var periods: [Period] = []
    // The remaining fields describe the latest revocation.
    package var reason: String?
    package var createdAt: Int64 = 0
    package var createdBy = ""
    var index = LogIndex.zero
    /// The principal's position among those that the log entry at `index` revoked. Both together form the ID.
    var ordinal: UInt16 = 0

    package var place: RevocationPlace { RevocationPlace(index: index, ordinal: ordinal) }
    package var id: String { place.id }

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
    var key: String { principal }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("principal", &principal)
        visit("name", &name)
        visit("periods", &periods, max: Self.periodsMax)
        visit("reason", &reason)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("index", &index)
        visit("ordinal", &ordinal, absent: 0)
    }
}

extension TrustState {
    /// The revocation that covers a credential with this trace, if there is one.
    package func revocation(covering trace: IssuanceTrace) -> DescendantRevocationRecord? {
        for step in trace.steps {
            guard let record = descendantRevocations[step.principal] else { continue }
            if record.periods.contains(where: { $0.covers(step) }) { return record }
        }
        return nil
    }
}

extension Step {
    /// When the cluster's time is set back, a period that ends in the future would cover credentials not yet issued.
    mutating func redateDescendantRevocations() {
        let now = now
        let futureRecords = state.descendantRevocations.values.filter { $0.createdAt > now }
        for var record in futureRecords.sorted(by: { $0.principal < $1.principal }) {
            record.createdAt = now
            record.periods = record.periods.map { period in
                DescendantRevocationRecord.Period(
                    since: min(period.since, now), index: period.index, seconds: min(period.seconds, now))
            }
            put(record)
        }
    }
}
