import Crypto
import HashTreeCollections
import Intake
import Raft
import TrustStore

/// Lets a verifier follow the successor of its cluster. It joins as a new member, because the two logs may conflict.
extension Member {
    private static let entriesPerRead: Int = 1_000
    private static let bytesPerRead: Int = 1 << 20

    /// Runs on the successor. The old key stops counting once its name has been used again, so a removal is final.
    func offer(for request: SuccessorRequest, from record: RemovedMemberRecord) async -> FollowOffer? {
        let state: TrustState = view.state
        guard let applied = request.verifierIndex, !record.isEphemeral,
            (try? Certificate(der: record.certificate))?.mayServe == false,
            time.roughSeconds < record.removedAt + FollowOffer.seconds, state.member(named: record.name) == nil,
            !state.removedMembers.values.contains(where: { $0.name == record.name && $0.index > record.index })
        else { return nil }
        let index: LogIndex = min(applied, Rebuilding.lastKeptIndex(for: record))
        var offer: FollowOffer
        do throws(AuditError) {
            offer = FollowOffer(
                commonIndex: index, commonChain: try await chain(at: index), discardThrough: record.discardThrough)
        } catch {
            return nil
        }
        guard request.hasLostRevocations == false else { return offer }
        let admission = Admission(isForVerifiers: true)
        offer.joinToken = try? await createJoinToken(for: record.name, admitting: admission, by: .system).token.text
        return offer
    }

    /// Runs on the verifier. Entries that it cannot read count as revocations.
    func hasRevocations(beyond offer: FollowOffer) async throws(AuditError) -> Bool {
        let last: LogIndex = view.index
        guard offer.discardThrough < last else { return false }
        if let theirs = offer.commonChain, let own = try await chain(at: offer.commonIndex), own != theirs {
            return true
        }
        var after: LogIndex = max(offer.commonIndex, offer.discardThrough)
        while after < last {
            guard
                let run = try await auditRun(
                    after: after, through: last, countMax: Self.entriesPerRead, bytesMax: Self.bytesPerRead),
                run.base.index == after, let end = run.records.last?.entry.index
            else { return true }
            for record in run.records where record.entry.kind == .command {
                if case .refused? = record.outcome { continue }
                if (try? Command(decoding: record.entry.payload)).map(\.mayRemoveAccess) ?? true {
                    return true
                }
            }
            after = end
        }
        return false
    }

    /// Nil if this member's audit log does not contain the index.
    private func chain(at index: LogIndex) async throws(AuditError) -> [UInt8]? {
        let head: AuditHead = try await auditHead()
        if head.end.position.index == index { return head.end.chain }
        let run: AuditRun? = try await auditRun(
            after: index, through: view.index, countMax: 1, bytesMax: Self.bytesPerRead)
        return run?.base.index == index ? run?.baseChain : nil
    }
}
