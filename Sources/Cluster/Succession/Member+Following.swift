import Crypto
import HashTreeCollections
import Intake
import Raft
import TrustStore

/// Lets a verifier follow the successor of its cluster. It joins as a new member, because the two logs may conflict.
extension Member {
    private static let entriesPerRead: Int = 1_000
    private static let bytesPerRead: Int = 1 << 20

    /// Runs on the successor. Returns nil unless the requester is a previous verifier that may join without an operator.
    func offer(for request: SuccessorRequest, from record: RemovedMemberRecord) async -> FollowOffer? {
        let state: TrustState = view.state
        guard let applied = request.verifierIndex, record.isPermanentVerifier else { return nil }
        let isInTime = time.roughSeconds < record.removedAt + FollowOffer.seconds
        // The old key stops counting once its name has been used again, so a removal is final.
        guard isInTime, !state.hasReusedName(of: record) else { return nil }

        let index: LogIndex = min(applied, Rebuilding.lastKeptIndex(for: record))
        var offer: FollowOffer
        do throws(AuditError) {
            offer = FollowOffer(
                commonIndex: index, commonChain: try await chain(at: index), discardThrough: record.discardThrough)
        } catch {
            return nil
        }
        // Nil means that the verifier only asks for the offer. It sends false after it has compared the two logs.
        let wantsJoinToken = request.hasLostRevocations == false
        guard wantsJoinToken else { return offer }
        let admission = Admission(isForVerifiers: true)
        offer.joinToken = try? await createJoinToken(for: record.name, admitting: admission, by: .system).token.text
        return offer
    }

    /// Runs on the verifier. Returns true if its log may have revocations that the successor lacks, and that the operator
    /// has not agreed to lose. Entries that it cannot read count as revocations.
    func hasRevocations(beyond offer: FollowOffer) async throws(AuditError) -> Bool {
        let last: LogIndex = view.index
        guard offer.discardThrough < last else { return false }
        if let successorChain = offer.commonChain, let ownChain = try await chain(at: offer.commonIndex) {
            // The logs already differ at the common index, so the later entries are not the only difference.
            if ownChain != successorChain { return true }
        }
        var after: LogIndex = max(offer.commonIndex, offer.discardThrough)
        while after < last {
            let run: AuditRun? = try await auditRun(
                after: after, through: last, countMax: Self.entriesPerRead, bytesMax: Self.bytesPerRead)
            guard let run, run.base.index == after, let end = run.records.last?.entry.index else { return true }
            if run.records.contains(where: \.mayHaveRemovedAccess) { return true }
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
        guard let run, run.base.index == index else { return nil }
        return run.baseChain
    }
}

extension RemovedMemberRecord {
    /// True for a verifier that is not ephemeral. A verifier is recognized by its certificate, which cannot serve TLS.
    fileprivate var isPermanentVerifier: Bool {
        guard !isEphemeral, let certificate = try? Certificate(der: certificate) else { return false }
        return !certificate.mayServe
    }
}

extension TrustState {
    /// Returns true if a current member, or one that was removed later, has the name of this removed member.
    fileprivate func hasReusedName(of record: RemovedMemberRecord) -> Bool {
        if member(named: record.name) != nil { return true }
        return removedMembers.values.contains { $0.name == record.name && $0.index > record.index }
    }
}

extension AuditRecord {
    fileprivate var mayHaveRemovedAccess: Bool {
        guard entry.kind == .command else { return false }
        if case .refused? = outcome { return false }
        guard let command = try? Command(decoding: entry.payload) else { return true }
        return command.mayRemoveAccess
    }
}
