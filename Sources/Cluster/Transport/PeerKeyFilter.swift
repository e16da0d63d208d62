import Raft
import Synchronization
import TrustStore

/// Lets a request loop drop peer connections with unknown keys, so that they never reach the cluster loop.
final class PeerKeyFilter: Sendable {
    /// This has a lock because the cluster loop writes it and the request loops read it.
    private let introducedKeys = Mutex<Set<[UInt8]>>([])

    func update(introducedKeys keys: Set<[UInt8]>) { introducedKeys.withLock { $0 = keys } }

    /// The key of a removed member also passes, so that the member can be notified of its removal.
    func admits(_ key: [UInt8], _ shared: SharedMemberState) -> Bool {
        if introducedKeys.withLock({ $0.contains(key) }) { return true }
        let state = shared.view.state
        let ownID = shared.identity.id
        // Until a joining member has applied its own join, it also relies on the peers from the join response.
        let isJoining = !state.hasOrHad(member: ownID)
        if isJoining, shared.bootstrapPeers.contains(where: { $0.publicKey == key }) { return true }
        if let member = state.member(publicKey: key) { return member.id != ownID }
        return state.removedMember(publicKey: key) != nil
    }
}
