import Raft

/// A node's one core, read where it lies.
///
/// Before it calls a getter of another module, the compiler copies a struct that is a property of an object, with a retain
/// and a release for each of its arrays. What cannot be copied is lent instead.
struct HeldCore: ~Copyable {
    private var core: RaftCore

    init(_ core: RaftCore) { self.core = core }

    mutating func step(_ input: RaftInput) -> RaftOutput { core.step(input) }

    var role: RaftRole { core.role }
    var isLeader: Bool { core.isLeader }
    var leader: MemberID? { core.leader }
    var term: Term { core.term }
    var configuration: Configuration { core.configuration }
    var lastIndex: LogIndex { core.lastIndex }
    var durableIndex: LogIndex { core.durableIndex }
    var commitIndex: LogIndex { core.commitIndex }
    var isRecovering: Bool { core.isRecovering }
    var incomingSnapshot: SnapshotProgress? { core.incomingSnapshot }
    var status: RaftStatus { core.status }
}
