import Raft

extension LogLine {
    /// Returns nil for an event that is not logged.
    init?(_ event: RaftEvent, _ context: MemberContext) {
        switch event {
        case .roleChanged(let role, let term):
            self.init(.info, "role changed", ["role": role.rawValue, "term": "\(term)"])
        case .leaderChanged(let leader, let term):
            self.init(.info, "leader changed", ["leader": leader.map(context.name(of:)) ?? "none", "term": "\(term)"])
        case .steppedDown(let reason, let term):
            self.init(.notice, "stepped down", ["reason": "\(reason)", "term": "\(term)"])
        case .configurationChanged(let record):
            let voters = context.names(of: record.configuration.voters)
            self.init(.info, "voters changed", ["voters": voters, "index": "\(record.index)"])
        case .truncated(let index): self.init(.notice, "uncommitted entries replaced", ["from": "\(index)"])
        case .peerNeedsSnapshot(let peer):
            self.init(
                .notice, "sending a snapshot to a member that is too far behind to catch up from the log",
                ["member": context.name(of: peer)])
        case .snapshotInstalled(let position):
            self.init(.notice, "replaced the log and state with a snapshot", ["index": "\(position.index)"])
        case .compacted(let base): self.init(.info, "compacted the Raft log", ["through": "\(base.position.index)"])
        case .recovered:
            self.init(.notice, "recovered all acknowledged entries; this member votes in elections again", [:])
        case .ignoredMessage(let sender, let reason):
            self.init(.debug, "message ignored", ["from": context.name(of: sender), "reason": "\(reason)"])
        case .configurationCommitted, .stopped: return nil
        }
    }

    private init(_ level: Level, _ message: String, _ metadata: [String: String]) {
        self.init(level: level, message: message, metadata: metadata)
    }
}
