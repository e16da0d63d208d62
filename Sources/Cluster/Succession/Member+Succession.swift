import EventLoop
import HashTreeCollections
import Logging
import Raft
import TrustStore

/// Stops the members that a restore or a recovery has left behind (docs/consensus.md §10).
extension Member {
    /// The start of the reason that a superseded member reports.
    package static let supersededSummary: String = "this member has been superseded"

    package var isSuperseded: Bool { shared.lifecycle.isSuperseded }

    package var previousMembers: [PreviousMember] { shared.previousMembers.recent(in: view.state, now: .now()) }

    /// By the name of the verifier that has the export.
    package var keptExports: [String: KeptExport] { shared.keptExports.recent(in: view.state, now: .now()) }

    package var isTestCopy: Bool { shared.isTestCopy }

    /// Tells the requester whether this member belongs to the successor of the requester's cluster.
    ///
    /// Returns nil if the request does not prove that it comes from a member of this cluster or of a copy of it.
    package func respond(to request: SuccessorRequest, channelBinding: [UInt8]?) async -> SuccessorResponse? {
        guard let proof = SuccessionProof(identity, view.state, channelBinding: channelBinding),
            let key = proof.authenticate(request)
        else { return nil }
        if let claim = request.claim { return await respond(to: request, claiming: claim, proof) }
        if view.state.members[request.member]?.publicKey == key {
            shared.keptExports.note(request.keptExport, of: request.member, now: .now())
        }
        guard await succeeds(request) else { return SuccessorResponse(member: id, name: name, proofs: []) }

        let record: RemovedMemberRecord? = view.state.previousRecord(of: request, key: key)
        let needsNewToken: Bool = request.verifierIndex != nil && !mayFollow(request, as: record)
        noteContact(with: request, needsNewToken: needsNewToken)

        // A stale DNS record can lead a member to a copy that runs under other names. That copy has replaced nothing.
        let isAddressed: Bool = ownAddresses.contains { $0.lowercased() == request.address.lowercased() }
        var response = SuccessorResponse(member: id, name: name, proofs: isAddressed ? proof.ofSuccessor : [])
        response.testCopyID = view.state.cluster?.testCopyID
        response.needsNewToken = needsNewToken
        guard request.isSuperseded else { return response }

        // The requester has stopped. If recording that fails, its next request causes another attempt.
        var stopped: Set<MemberID> = []
        if let record, record.mayBeRunning { stopped.insert(record.id) }
        if view.state.secondClusterMembers.contains(where: { $0.id == request.member }) {
            stopped.insert(request.member)
        }
        if !stopped.isEmpty {
            _ = try? await propose(SettlePreviousMembers(stopped.sorted(), haveStopped: true), by: .system)
        }
        if isAddressed, !needsNewToken, !isTooOld(request) { response.offer = await offer(for: request, from: record) }
        return response
    }

    /// True for a verifier whose version could not join. It would delete its data first.
    private func isTooOld(_ request: SuccessorRequest) -> Bool {
        request.verifierIndex != nil && request.history == nil
    }

    private func noteContact(with request: SuccessorRequest, needsNewToken: Bool) {
        // An ephemeral verifier is about to join under another name, so nothing would end the report.
        let joinsAsEphemeral: Bool = request.joinTokenID != nil && !needsNewToken
        guard !joinsAsEphemeral else { return }
        var requester = PreviousMember(
            name: request.name, isSuperseded: request.isSuperseded,
            hasLostRevocations: request.hasLostRevocations == true && !needsNewToken)
        requester.isVerifier = request.verifierIndex != nil
        requester.needsNewToken = needsNewToken
        requester.needsUpgrade = isTooOld(request)
        shared.previousMembers.note(requester, id: request.member, index: view.index, now: .now(), logger: logger)
    }

    /// Returns true if this cluster was rebuilt from the requester's cluster, without the requester.
    private func succeeds(_ request: SuccessorRequest) async -> Bool {
        let maySupersede = !isVerifier && shared.lifecycle.isRunning && !isBeforeItsJoin(view)
        guard maySupersede, shared.isSameCopy(as: request.testCopyID) else { return false }
        guard let generation = Generation.recorded(in: view.state), generation >= request.generation else {
            return false
        }
        if !view.state.hasOrHad(member: request.member) {
            // The requester may have joined this very cluster a moment ago.
            guard (try? await readBarrier()) != nil else { return false }
        }
        let state: TrustState = view.state
        guard state.members[request.member] == nil else { return false }
        let record: RemovedMemberRecord? = state.removedMembers[request.member]
        if let record, !record.isEphemeral { return record.isLeftBehind }
        // The requester joined after the backup, or it is an ephemeral verifier. This cluster may just have forgotten it.
        guard let history = request.history else { return record == nil }
        return RebuildHistory(of: state).firstRebuild(notIn: history) != nil
    }

    /// The addresses that are meant to lead to this member. Without `--advertise`, they include the stored ones.
    private var ownAddresses: [String] {
        var stored: [String] = []
        if !shared.announcesAddresses, let record = view.state.members[id] { stored = record.addresses }
        return shared.advertisedAddresses + stored + shared.serviceAddresses
    }

    /// Stops verifying tokens and leaves the log. The process keeps running, so that it can report the reason.
    func supersede(by successor: String) async {
        let advice: String =
            isVerifier
            ? "if this verifier does not join it automatically, run 'credence doctor' there"
            : "stop this member, run `credence member wipe`, and join again"
        let reason: String =
            "\(Self.supersededSummary): the cluster was recovered without this member, or restored from a backup, and "
            + "continues on \(successor); \(advice)"
        await driver.supersede(reason)
    }
}
