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
        let own = shared.identity.id
        if !state.hasOrHad(member: own), shared.bootstrapPeers.contains(where: { $0.publicKey == key }) { return true }
        return state.member(publicKey: key).map { $0.id != own } ?? (state.removedMember(publicKey: key) != nil)
    }
}
