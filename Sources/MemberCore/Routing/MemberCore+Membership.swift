import HashTreeCollections
package import Raft
import TrustStore

/// Passes changes of the membership and of the set of peers to the owners.
extension MemberCore {
    /// The members that a joining member receives as its bootstrap peers. It starts as a replica.
    package var peersForJoiner: Set<MemberID> {
        Set(context.state.members.keys.filter(context.isVoter))
    }

    func membershipChanged() {
        propagation.membershipChanged(reports.table, context)
        peersChanged()
        saveRemovals()
        // Raft leaves the voters out of the learners.
        step(.setLearners(context.state.members.keys.sorted()))
    }

    func saveRemovals() { integrity.remember(propagation.removalsToSave(context), &effects) }

    func peersChanged() {
        let peers = discovery.updatePeers(context)
        context.introducedPeers = discovery.introduced
        ticks.followRole(time: clusterTime(at: context.now), context, &effects)
        monitor.membershipChanged(context)
        integrity.membershipChanged(context)
        reports.retain(peers.allowed)
        propagation.retain(peers.allowed, context)
        backfill.retain(peers.allowed)
        floor.retain(peers.allowed)
        timekeeper.retain(peers.allowed)
        effects.append(.setPeers(peers))
    }

    /// Voters are preferred, so that they never wait behind hundreds of replicas, which usually dial in anyway.
    func dial() { effects.append(.dial(preferred: context.otherVoters)) }
}
