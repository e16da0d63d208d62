import HashTreeCollections
import Instants
package import Raft
import TrustStore

/// The members that this member can reach on a direct link at one moment.
package struct PeerReachability: Equatable, Sendable {
    /// Whether this member is a voter.
    package let isVoter: Bool
    /// The addresses of the other members, in the order of their IDs. A replica lists only the voters and the members that
    /// it can reach, so that its cost does not grow with the cluster.
    package private(set) var reachable: [String] = []
    package private(set) var unreachableVoters: [String] = []
    package private(set) var unreachableReplicas: [String] = []
    /// The other voters that are running, because this member or one of the voters that it can reach receives their reports.
    package let runningVoters: Set<MemberID>

    init(_ reports: ReportTable, _ context: MemberContext) {
        isVoter = context.isVoter(context.id)
        let direct: [MemberID] = context.otherVoters.filter { reports.isLinked($0, now: context.now) }
        let indirect: [MemberID] = direct.flatMap { reports.connectivity(of: $0)?.hears ?? [] }
        runningVoters = Set(direct + indirect).intersection(context.otherVoters)
        let peers: [MemberID] =
            isVoter ? Array(context.state.members.keys) : context.otherVoters + reports.linkedMembers(context)
        for id in Set(peers).sorted() where id != context.id {
            let addresses: [String] = context.state.members[id]?.addresses ?? []
            if reports.isLinked(id, now: context.now) {
                reachable += addresses
            } else if context.isVoter(id) {
                unreachableVoters += addresses
            } else {
                unreachableReplicas += addresses
            }
        }
    }
}
