/// The contents of `lineage.json` (docs/consensus.md §10).
package struct LineageRecord: Equatable, Sendable {
    /// The run counter of this data directory. It increases at every start and once a minute.
    package var counter: UInt64
    /// The newest lineage that this member has seen of each peer.
    package var peers: PeerLineages
    /// The reason why no process may ever run from this data directory again.
    package var fenceReason: String?
    /// What this member must still know about the removed members after a restart.
    package var removals: [RemovalNote] = []

    package init(counter: UInt64 = 0, peers: PeerLineages = PeerLineages(), fenceReason: String? = nil) {
        self.counter = counter
        self.peers = peers
        self.fenceReason = fenceReason
    }
}
