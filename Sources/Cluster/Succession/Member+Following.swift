import Raft
import Synchronization
import TrustStore

/// The verifier's side of following. It compares the verifier's log with the successor's.
extension Member {
    private static let entriesPerRead: Int = 1_000
    private static let bytesPerRead: Int = 1 << 20

    /// Returns true if the log may have revocations that the successor lacks, and that the operator has not agreed to lose.
    /// Entries that it cannot read count as revocations.
    func hasRevocations(beyond offer: FollowOffer) async throws(AuditError) -> Bool {
        let last: LogIndex = view.index
        guard offer.discardThrough < last else { return false }
        if let successorChain = offer.commonChain, let ownChain = try await chain(at: offer.commonIndex) {
            // The logs already differ at the common index, so the later entries are not the only difference.
            if ownChain != successorChain { return true }
        }
        var after: LogIndex = max(offer.commonIndex, offer.discardThrough)
        let harmlessEdits: HarmlessEdits = shared.harmlessEdits.withLock { $0 }
        while after < last {
            let run: AuditRun? = try await auditRun(
                after: after, through: last, countMax: Self.entriesPerRead, bytesMax: Self.bytesPerRead)
            guard let run, run.base.index == after, let end = run.records.last?.entry.index else { return true }
            if run.records.contains(where: { $0.mayHaveRemovedAccess(except: harmlessEdits) }) { return true }
            after = end
        }
        return false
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

extension AuditRecord {
    fileprivate func mayHaveRemovedAccess(except harmlessEdits: HarmlessEdits) -> Bool {
        guard entry.kind == .command else { return false }
        if case .refused? = outcome { return false }
        guard let command = try? Command(decoding: entry.payload) else { return true }
        if command.isEdit, harmlessEdits.contains(entry.index) { return false }
        return command.mayRemoveAccess && EntrySignificance.of(command, at: entry.index.rawValue).isChange
    }
}
