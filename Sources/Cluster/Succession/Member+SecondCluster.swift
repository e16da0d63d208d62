import EventLoop
import HashTreeCollections
import Logging
import MemberCore
import Raft
import Synchronization
package import TrustStore

/// The latest contact with a cluster that was rebuilt from this one, while this one kept running.
struct LaterCopyContact: Sendable {
    let member: SecondClusterMember
    let at: MonotonicInstant
}

/// Responds to a `SecondClusterSearch`, and records what either side finds.
extension Member {
    /// This is shorter than the requester's timeout. After a failure, the next contact causes another attempt.
    private static let recordingTimeout: Duration = .seconds(2)

    /// A member that was recently running in a restored or recovered copy of this cluster.
    package var laterCopy: SecondClusterMember? {
        guard let contact = shared.laterCopy.withLock({ $0 }), .now() - contact.at < PreviousMembers.lifetime
        else { return nil }
        return contact.member
    }

    /// The copy may have replaced this cluster, and no revocation reaches it.
    var effectsInLaterCopy: [MemberEffect] { laterCopy.map { [.inSecondCluster($0.name)] } ?? [] }

    var acceptsTokens: Bool { shared.lifecycle.isRunning && freshness(of: view).vouches }

    func claim(_ proof: SuccessionProof?, as role: SuccessionProof.Role) -> SecondClusterClaim {
        var proofs: [[UInt8]] = []
        if let proof, acceptsTokens { proofs = proof.ofClusterKeys(as: role) }
        let state: TrustState = view.state
        return SecondClusterClaim(
            history: RebuildHistory(of: state), addresses: state.members[id]?.addresses ?? [], proofs: proofs)
    }

    /// The caller has authenticated the request.
    func respond(to request: SuccessorRequest, claiming other: SecondClusterClaim, _ proof: SuccessionProof) async
        -> SuccessorResponse
    {
        var response = SuccessorResponse(member: id, name: name, proofs: [])
        guard !isTestCopy, request.testCopyID == nil else { return response }
        response.claim = claim(proof, as: .secondClusterResponse)
        let isProven: Bool = proof.provesClusterKey(other.proofs, of: request.member, as: .secondClusterRequest)
        if isProven, shared.lifecycle.isRunning, !isBeforeItsJoin(view) {
            let requester = SecondClusterMember(id: request.member, name: request.name, addresses: other.addresses)
            await noteSecondCluster(requester, history: other.history)
        }
        return response
    }

    /// Returns true if the other member is recorded in the state.
    ///
    /// A later copy is only remembered for a few minutes, so that the original needs no repair once that copy has stopped.
    @discardableResult
    func noteSecondCluster(_ other: SecondClusterMember, history: RebuildHistory) async -> Bool {
        let state: TrustState = view.state
        guard state.isSeparated(from: other.id) else { return false }
        if history.descends(from: RebuildHistory(of: state)) {
            shared.laterCopy.withLock { $0 = LaterCopyContact(member: other, at: .now()) }
            return false
        }
        guard state.lacksRecord(of: other) else { return true }
        // The state machine has the last word, because the other member may have joined this cluster a moment ago.
        _ = try? await propose(SettlePreviousMembers(foundRunning: other), by: .system, timeout: Self.recordingTimeout)
        guard view.state.isSeparated(from: other.id) else { return false }
        logger.warning(
            "a second cluster with the same keys is running; run `credence doctor` for advice",
            metadata: ["member": "\(other.name)", "address": "\(other.addresses.joined(separator: ","))"])
        return true
    }
}
