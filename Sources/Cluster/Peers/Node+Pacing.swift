import EventLoop
import Raft

extension Node {
    /// What the core has to say, as `Pacing` lets it leave.
    func send(paced messages: [Message]) {
        guard !messages.isEmpty else { return }
        let leaving =
            core.isLeader || pacing.isHolding ? pacing.pass(messages, among: core.configuration, at: .now()) : messages
        for message in leaving { send(.raft(message), to: message.to) }
        guard pacing.isHolding, pacingTimer?.isScheduled == false else { return }
        pacingTimer?.schedule(after: Pacing.gatheringTime) { [weak self] in self?.assumeIsolated { $0.releasePaced() } }
    }

    /// Before the frame is acted on.
    func pace(by frame: PeerFrame, from member: MemberID) {
        guard core.isLeader else { return }
        switch frame {
        case .proposal:
            pacing.asked(by: member, at: .now())
            if votes(member) { pacing.count(on: member) }
        case .raft(let message):
            switch message.body {
            case .appendReply(.accepted(let through)) where through > core.commitIndex && votes(member):
                pacing.count(on: member)
            case .readIndex: pacing.asked(by: member, at: .now())
            default: break
            }
        default: break
        }
    }

    func releasePaced() {
        guard run == .running else { return }
        for message in pacing.release() { send(.raft(message), to: message.to) }
    }
}
