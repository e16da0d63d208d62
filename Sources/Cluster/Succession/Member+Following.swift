import Raft
import Synchronization
import TrustStore

/// The verifier's side of following. It compares the verifier's log with the successor's.
extension Member {
    private static let bytesPerRead: Int = 1 << 20

    /// A verifier stores only committed entries. After a crash, it has not applied the last of them.
    func lastStoredIndex() async -> LogIndex {
        max(view.index, await driver.ask { core, _ in core.raftStatus.durableIndex })
    }

    /// Says why the log may have revocations that the successor lacks. Nil if it has none, or if the operator has agreed to
    /// lose them.
    func lostRevocation(beyond offer: FollowOffer, checked: VerifierFile.CheckedEntries?) async throws(AuditError)
        -> String?
    {
        let last: LogIndex = await lastStoredIndex()
        guard offer.discardThrough < last else { return nil }
        if let successorChain = offer.commonChain, let ownChain = try await chain(at: offer.commonIndex) {
            // The later entries are then not the only difference.
            if ownChain != successorChain { return "the logs already differ at entry \(offer.commonIndex)" }
        }
        let floor: LogIndex = max(offer.commonIndex, offer.discardThrough)
        guard let index = try await removalScan(checked).lastRemoval(after: floor, through: last) else { return nil }
        return try await describeRemoval(at: index)
    }

    private func describeRemoval(at index: LogIndex) async throws(AuditError) -> String {
        guard try await auditHead().unstoredCount == 0 else {
            return "this verifier cannot store its newest entries; free space on its disk without restarting it"
        }
        let run: AuditRun? = try await auditRun(
            after: index.previous, through: index, countMax: 1, bytesMax: Self.bytesPerRead)
        guard let entry = run?.records.first?.entry, let command = try? Command(decoding: entry.payload) else {
            return "this verifier cannot check entry \(index), because it lacks that entry or cannot read it"
        }
        let removal: String = "entry \(index) (\(command.change.kind.name)) may have taken access away"
        guard index > view.index else { return removal }
        return removal + "; it was stored but not applied, so only an export of the stopped verifier has it"
    }

    /// Checks the entries that the verifier shares with the successor, because it may not get them again after its join.
    /// A later restore of an older backup can lose them.
    func checkCommonEntries(of offer: FollowOffer, checked: VerifierFile.CheckedEntries?) async throws(AuditError)
        -> VerifierFile.CheckedEntries?
    {
        guard let chain = offer.commonChain else { return nil }
        let indexes: ClosedRange<LogIndex>? = try await removalScan(checked).harmlessEntries(through: offer.commonIndex)
        return indexes.map { VerifierFile.CheckedEntries(indexes: $0, lastChain: chain) }
    }

    private func removalScan(_ checked: VerifierFile.CheckedEntries?) async throws(AuditError) -> RemovalScan {
        var indexes: ClosedRange<LogIndex>?
        // The hash proves that the checked entries belong to this log.
        if let checked, try await chain(at: checked.indexes.upperBound) == checked.lastChain {
            indexes = checked.indexes
        }
        return RemovalScan(harmlessEdits: shared.harmlessEdits.withLock { $0 }, checked: indexes) {
            (after, last) async throws(AuditError) in
            try await self.auditRun(
                after: after, through: last, countMax: RemovalScan.entriesPerRead, bytesMax: Self.bytesPerRead)
        }
    }

    /// Nil if this member's audit log does not contain the index.
    func chain(at index: LogIndex) async throws(AuditError) -> [UInt8]? {
        let head: AuditHead = try await auditHead()
        if head.end.position.index == index { return head.end.chain }
        let run: AuditRun? = try await auditRun(
            after: index, through: view.index, countMax: 1, bytesMax: Self.bytesPerRead)
        guard let run, run.base.index == index else { return nil }
        return run.baseChain
    }
}
