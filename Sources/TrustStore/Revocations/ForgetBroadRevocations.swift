/// Removes entries of ended sessions, of expired former certificates, and of old logouts.
///
/// An issuer's tokens have no maximum lifetime, so an old logout could still match one. The removed logouts are therefore replaced with a
/// single revocation of the issuer that has the latest of their cutoffs. No token becomes valid again.
package struct ForgetBroadRevocations: AppliedChange {
    static let kind = ChangeKind(
        "forget_broad_revocations", event: "revocations-forgotten")
    var facts: ChangeFacts { .removal }

    /// The most entries of each type that one change removes. The next change removes the rest.
    package static let countMax = 5_000

    package init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {}

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    /// Whether the change would remove anything at `now`.
    package static func isDue(in state: TrustState, at now: Int64) -> Bool {
        let removable: [AnySequence<BroadRevocationRecord>] =
            expired(in: state, at: now) + [oldLogouts(in: state, at: now)]
        return removable.contains { $0.makeIterator().next() != nil }
    }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let expired = Self.oldest(of: Self.expired(in: step.state, at: step.now).joined())
        for record in expired { step.remove(BroadRevocationRecord.self, record.key) }
        try replaceOldLogouts(&step)
        return step.done("")
    }

    /// Handles one issuer only, because a revocation's ID is the index of its log entry.
    private func replaceOldLogouts(_ step: inout Step) throws(CommandRefusal) {
        let old = Self.oldest(of: Self.oldLogouts(in: step.state, at: step.now))
        guard let issuer = old.first.flatMap(SignOuts.issuer) else { return }
        let logouts = old.filter { SignOuts.issuer(of: $0) == issuer }
        // Covered revocations are removed first, because removing the one that covers them changes their keys.
        for record in logouts where record.isCovered { step.removeRevocation(record) }
        for record in logouts where !record.isCovered { step.removeRevocation(record) }

        let latestCutoff: Int64 = logouts.compactMap(\.target.before).reduce(0, max)
        guard !SignOuts.isCovered(.issuer(issuer, before: latestCutoff), in: step.state, at: step.now) else { return }
        try step.putRevocation(of: .issuer(issuer, before: latestCutoff), reason: "replaces old logouts")
    }

    /// The first `countMax` records in log order. The key breaks ties, so that every member selects the same ones.
    private static func oldest(of records: some Sequence<BroadRevocationRecord>) -> ArraySlice<BroadRevocationRecord> {
        let sorted: [BroadRevocationRecord] = records.sorted { left, right in
            if left.index != right.index { return left.index < right.index }
            return left.key < right.key
        }
        return sorted.prefix(countMax)
    }

    /// The expired revocations of sessions, and of certificates that no longer have a trust store entry.
    ///
    /// The margin covers the last token of a session, whose `iat` may be ahead of the time of the logout.
    private static func expired(in state: TrustState, at now: Int64) -> [AnySequence<BroadRevocationRecord>] {
        let cutoff: Int64 = now - Revoke.aheadSecondsMax
        return [
            state.records(BroadRevocationRecord.sessionsByEnd, below: cutoff),
            state.records(BroadRevocationRecord.formerCertificatesByEnd, below: cutoff),
        ]
    }

    /// The logouts of subjects that are older than the retention period, plus a margin for clock skew.
    private static func oldLogouts(in state: TrustState, at now: Int64) -> AnySequence<BroadRevocationRecord> {
        let cutoff: Int64 = now - SignOuts.retentionSeconds(in: state) - TrustState.endedSecondsMin
        return state.records(BroadRevocationRecord.logoutsByCutoff, below: cutoff)
    }
}
