import HashTreeCollections
import Raft
import TrustStore

/// Finds the access that a history took away between two of its states, and that a restored state still grants.
///
/// It compares states instead of reading entries, so it also works with a backup that has no export. It ignores commands
/// that were rejected, and revocations that were undone in the same history.
struct RevocationComparison {
    let before: TrustState
    let after: TrustState
    /// The stored revocations of later entries are compared. This is the index of `before`, unless no backup is that old.
    let sinceIndex: LogIndex
    /// The first fingerprints of the certificates whose renewal was forced between the two states.
    var forcedRenewals: Set<String> = []
    /// They are compared like the records of `before`.
    var interim = InterimRecords()
    /// True if some entries between the two states are in no export, so that `interim` is incomplete.
    var hasGap: Bool = false

    /// In the order in which the remedies must be applied. A key is edited before it is revoked, and a CA gets its CRL and
    /// its revocation before it is removed.
    ///
    /// - Parameter now: Unix seconds.
    func missing(in target: TrustState, now: Int64) -> [MissingRevocation] {
        var missing: [MissingRevocation] = apiKeyRestrictions(in: target, now: now)
        missing += clientRestrictions(in: target, now: now)
        missing += certificateRestrictions(in: target)
        missing += authorityRestrictions(in: target)
        missing += revocationLists(in: target)
        missing += compromisedAuthorities(in: target)
        missing += tokenRevocations(in: target, now: now)
        missing += broadRevocations(in: target, now: now)
        missing += descendantRevocations(in: target)
        missing += suspensions(in: target)
        missing += renamedIssuers(in: target)
        missing += authorityRemovals(in: target)
        missing += roleRestrictions(in: target)
        missing += issuerRestrictions(in: target)
        missing += keyRemovals(in: target, now: now)
        missing += verifierRemovals(in: target)
        missing += clusterChanges(in: target)
        // Several versions of one record can lead to the same finding.
        let repeatable = Set(missing.filter(\.hasRemedy).map(\.text))
        var texts: Set<String> = []
        return missing.filter { ($0.hasRemedy || !repeatable.contains($0.text)) && texts.insert($0.text).inserted }
    }

    /// Whether the history has changed a value, and the target still has the earlier one.
    static func isLost<Record>(_ value: (Record) -> some Equatable, old: Record, new: Record, kept: Record) -> Bool {
        value(new) != value(old) && value(kept) == value(old)
    }

    /// The elements of `kept` that `old` has and `new` lacks.
    static func withdrawn<Element: Equatable>(from old: [Element], in new: [Element], keptIn kept: [Element])
        -> [Element]
    {
        kept.filter { old.contains($0) && !new.contains($0) }
    }
}
