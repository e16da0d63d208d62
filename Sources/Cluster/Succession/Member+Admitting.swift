import Crypto
import HashTreeCollections
import Intake
import Raft
package import TrustStore

/// The successor's side of following. It decides which previous verifiers may join without an operator.
extension Member {
    /// The permanent verifiers from before a restore or a recovery that may still join automatically, sorted by name.
    package var awaitedVerifiers: [RemovedMemberRecord] { view.state.awaitedVerifiers(at: time.roughSeconds) }

    /// - Parameter record: The requester's record, if it was left behind.
    func mayFollow(_ request: SuccessorRequest, as record: RemovedMemberRecord?) -> Bool {
        if let tokenID = request.joinTokenID { return view.state.joinTokens[tokenID]?.admission.isEphemeral == true }
        return record.map { view.state.awaits($0, at: time.roughSeconds) } ?? false
    }

    /// Call this only if `mayFollow` is true.
    func offer(for request: SuccessorRequest, from record: RemovedMemberRecord?) async -> FollowOffer? {
        guard let lastIndex = request.verifierIndex else { return nil }
        guard request.joinTokenID == nil, let record else { return .forEphemeralVerifier }

        let ownHistory = RebuildHistory(of: view.state)
        var index: LogIndex = min(lastIndex, Generation(of: record).lastKeptIndex)
        if let common = request.history?.commonIndex(with: ownHistory) { index = min(index, common) }
        // The operator has reviewed the log of the identity in the record. A later identity's log differs from that one
        // after the first rebuild that the verifier has followed, even if this cluster has the same rebuild.
        var discardThrough: LogIndex = record.discardThrough
        let isLaterIdentity: Bool = record.id != request.member
        if isLaterIdentity, discardThrough != SettlePreviousMembers.allEntries,
            let unreviewed = request.history?.firstRebuild(notIn: ownHistory.before(record.index))
        {
            discardThrough = min(discardThrough, unreviewed.lastKeptIndex)
        }
        if let history = request.history {
            discardThrough = max(discardThrough, history.lastIndex(reviewedBy: view.state))
        }

        var offer: FollowOffer
        do throws(AuditError) {
            offer = FollowOffer(
                commonIndex: index, commonChain: try await chain(at: index), discardThrough: discardThrough)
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
}

extension RemovedMemberRecord {
    /// True for a verifier that is not ephemeral. A verifier is recognized by its certificate, which cannot serve TLS.
    package var isPermanentVerifier: Bool {
        guard !isEphemeral, let certificate = try? Certificate(der: certificate) else { return false }
        return !certificate.mayServe
    }
}

extension TrustState {
    /// - Parameter now: Unix seconds.
    func awaitedVerifiers(at now: Int64) -> [RemovedMemberRecord] { previousMembers.filter { awaits($0, at: now) } }

    fileprivate func awaits(_ record: RemovedMemberRecord, at now: Int64) -> Bool {
        let isInTime = now < record.removedAt + FollowOffer.seconds
        // Below feature level 6, only a reused name closes a record.
        return record.isOpen && isInTime && record.isPermanentVerifier && !hasReusedName(of: record)
    }

    /// The record of the requester's newest identity that this cluster knows, if a rebuild left that identity behind.
    ///
    /// - Parameter key: The key that has authenticated the request.
    func previousRecord(of request: SuccessorRequest, key: [UInt8]) -> RemovedMemberRecord? {
        let predecessors: [Predecessor] = Predecessor.verified(request.predecessors, of: key)
        let identities: [(id: MemberID, key: [UInt8])] =
            [(request.member, key)] + predecessors.map { ($0.member, $0.publicKey) }
        guard let known = identities.first(where: { hasOrHad(member: $0.id) }), let record = removedMembers[known.id]
        else { return nil }
        return record.isLeftBehind && record.publicKey == known.key ? record : nil
    }

    /// Returns true if a current member, or one that was removed later, has the name of this removed member.
    private func hasReusedName(of record: RemovedMemberRecord) -> Bool {
        if member(named: record.name) != nil { return true }
        return removedMembers.values.contains { $0.name == record.name && $0.index > record.index }
    }
}
