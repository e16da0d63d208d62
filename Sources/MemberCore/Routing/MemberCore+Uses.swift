import Instants
import Raft
package import TrustStore

/// Routes the reports of used credentials.
extension MemberCore {
    /// Called before this member stops. A follower sends its pending uses to the leader.
    ///
    /// - Returns: the changes that the caller must propose, because this member is the leader.
    package func handOverUses(at clocks: ClockReading) -> [NoteUse] {
        context.clocks = clocks
        guard context.lifecycle.isRunning, let leader: MemberID = leaderForUses, let time: Int64 = clusterSeconds else {
            return []
        }
        let notes: [NoteUse] = uses.finalNotes(in: context.state, time: time)
        guard leader != context.id else { return notes }
        for note in notes { effects.send(.use(.report(note)), to: leader) }
        effects.append(.flush)
        return []
    }

    /// The uses that would be lost if this member stopped without saving them.
    package var unrecordedUses: [UsedCredential: UTCDay] { uses.unrecorded(in: context.state) }

    func reportUses() {
        guard useSteps.admits(context.now), let time: Int64 = clusterSeconds else { return }
        for output in uses.step(leader: leaderForUses, in: context.state, now: context.now, time: time) {
            switch output {
            case .send(let message, let peer): effects.send(.use(message), to: peer)
            case .propose(let note):
                proposeAsLeader(note, RequestID(high: useRequestIDs.next(), low: useRequestIDs.next()))
            }
        }
    }

    func received(_ message: UseMessage, from peer: MemberID) {
        if let time: Int64 = clusterSeconds { uses.receive(message, from: peer, in: context.state, time: time) }
    }

    private var clusterSeconds: Int64? { clusterTime(at: context.now).map { $0 / 1_000 } }

    /// The leader, or nil if there is none or this member cannot send uses to it.
    private var leaderForUses: MemberID? {
        guard let leader = context.raft.leader, leader == context.id || context.canSend(to: leader) else { return nil }
        return leader
    }
}
