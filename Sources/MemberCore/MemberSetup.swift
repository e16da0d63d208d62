/// The facts about a member that do not change while it runs.
package struct MemberSetup: Sendable {
    /// This member, with the addresses at which it believes to be reachable.
    package var own: Peer
    package var clusterID: String
    /// The version of the binary, which is part of each status report.
    package var version: String
    /// True for a member that runs alongside an application, and only follows the log and verifies tokens.
    package var isVerifier = false
    /// False if the member's own addresses are a guess, which must not replace the stored addresses.
    package var announcesAddresses = false
    /// The peers from the join response. The member uses them until it has applied its own join.
    package var bootstrapPeers: [Peer] = []
    /// True if the member keeps the whole cluster at its current feature level.
    package var holdsFeatureLevel = false
    /// The duration of one Raft tick.
    package var tick: Duration = .milliseconds(20)
    package var scrubPeriod: Duration = .seconds(3_600)

    package init(own: Peer, clusterID: String, version: String) {
        self.own = own
        self.clusterID = clusterID
        self.version = version
    }
}
