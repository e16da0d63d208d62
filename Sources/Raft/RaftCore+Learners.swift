/// Replication to members that do not vote (docs/consensus.md §7). There may be hundreds, so the leader sends them
/// committed entries and little else. A slot is the position of a peer in `reign.peers`.
extension RaftCore {
    /// Returns the last index that may be sent to this peer. A learner's log does not count toward a quorum, so it
    /// needs no entries that could still be truncated.
    func feedEnd(of slot: Int) -> LogIndex { reign.peers[slot].isVoter ? lastIndex : commitIndex }

    /// Returns true if another append may be in flight to this peer.
    func hasRoom(_ slot: Int) -> Bool {
        let inflightMax = reign.peers[slot].isVoter ? settings.maxInflight : settings.maxLearnerInflight
        return reign.peers[slot].hasRoom(inflightMax: inflightMax)
    }

    /// True for a new learner if replaying the log would cost it more than loading the state.
    func prefersSnapshot(for slot: Int) -> Bool {
        let peer: Progress = reign.peers[slot]
        guard !peer.isVoter, peer.next == LogIndex(1), peer.hasAnswered, let bytesMax: Int = settings.maxReplayBytes
        else { return false }
        return log.firstHeld > peer.next || log.windowBytes > bytesMax
    }

    /// Sends newly committed entries to learners immediately. The same append carries the commit index.
    mutating func feedLearners() {
        guard isLeader, commitIndex > reign.fedThrough else { return }
        reign.fedThrough = commitIndex
        for slot in reign.peers.indices where !reign.peers[slot].isVoter { replicate(to: slot) }
    }

    /// A lagging learner gets heartbeats as often as a voter, because a reply may have been lost. So does a learner
    /// that may still consider itself a voter, because it would otherwise campaign.
    mutating func tendLearners() {
        for slot in reign.peers.indices where !reign.peers[slot].isVoter {
            let peer = reign.peers[slot]
            let holdsAll = peer.match >= max(commitIndex, configurations.current.index)
            // A peer is at rest if nothing is in flight to it and no response is outstanding.
            let isIdle = holdsAll && peer.isAtRest
            if !isIdle || clock.now >= peer.heartbeatDueAt { sendHeartbeat(to: slot) }
        }
    }

    /// Sends a heartbeat immediately. A restarted member knows no leader, and would otherwise wait for the next one.
    mutating func greet(_ member: MemberID) {
        guard isLeader, let slot = reign.slot(of: member) else { return }
        sendHeartbeat(to: slot)
    }

    /// Forgets the leader after three missed learner heartbeats. These are so infrequent that a shorter gap means
    /// little. The shell must then discover the current members.
    mutating func forgetSilentLeader() {
        guard leader != nil, clock.leaderSilence > 3 * UInt64(settings.learnerHeartbeatTicks) else { return }
        forgetLeader()
    }
}
