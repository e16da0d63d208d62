import Instants
import Raft
import Testing
import TrustStore

@testable import MemberCore

/// A few cores on a network and disks that work instantly. Members are numbered from 1, and members 1 to 3 are the voters.
/// The simulation of whole members covers faults and delays.
final class TestCluster {
    /// Uses the entry's index as its digest. A different salt makes a member diverge.
    private struct IndexDigests: DigestFunction {
        let salt: UInt8

        func digest(after previous: AppliedDigest, entry: Entry, changes: [StateChange]) -> AppliedDigest {
            Fixtures.digest(UInt8(truncatingIfNeeded: entry.index.rawValue) &+ (changes.isEmpty ? 0 : salt))
        }
    }

    private struct Timer {
        var firesAt: Duration
        let period: Duration
    }

    private(set) var cores: [Int: MemberCore] = [:]
    /// The effects of each member since the cluster became ready.
    private(set) var effects: [Int: [Effect]] = [:]
    private(set) var results: [CallID: CallResult] = [:]
    private(set) var elapsed = Duration.zero
    /// The members whose frames are lost in both directions.
    var partitioned: Set<Int> = []
    private var timers: [Int: Timer] = [:]
    private var queue: [(member: Int, input: Input)] = []
    private var lastCall: UInt64 = 0
    private let members: ClosedRange<Int>

    /// Starts the members and runs until they have a leader and are up to date.
    convenience init(members count: Int = 3, diverging: Int? = nil, seed: UInt64 = 1) throws {
        try self.init(stopped: Fixtures.state(members: count), diverging: diverging, seed: seed)
        run(for: .seconds(6))
        try #require(members.allSatisfy(isFresh))
        effects = [:]
    }

    /// The members start when the cluster first runs.
    init(stopped state: TrustState, diverging: Int? = nil, seed: UInt64 = 1) throws {
        let count = state.members.count
        members = 1...count
        var restored = RestoredState()
        restored.hardState = HardState(term: Term(1))
        restored.base = LogPosition(term: Term(1), index: state.lastCommandIndex)
        restored.baseConfiguration = Configuration(voters: (1...min(3, count)).map(Fixtures.id))
        restored.applied = restored.base.index
        let applied = AppliedPosition(
            position: restored.base, digest: Fixtures.zeroDigest, configuration: restored.baseConfiguration)
        for number in members {
            let seed = seed &* 100 &+ UInt64(number)
            cores[number] = MemberCore(
                Fixtures.setup(number),
                raft: try RaftCore(id: Fixtures.id(number), settings: RaftSettings(), restored: restored, seed: seed),
                state: state, applied: applied, lineage: LineageRecord(counter: 1),
                digests: IndexDigests(salt: number == diverging ? 1 : 0), seed: seed, at: clocks)
            queue.append((number, .start))
        }
        for number in members {
            for peer in members where peer != number && min(peer, number) <= 3 {
                queue += [
                    (number, .connectionChanged(Fixtures.id(peer), isOpen: true)),
                    (number, .peerGreeted(Fixtures.id(peer))),
                ]
            }
        }
    }

    var clocks: ClockReading { Fixtures.clocks(after: elapsed) }

    var leader: Int { members.first { cores[$0]?.isLeader == true } ?? 0 }

    var follower: Int { leader == 1 ? 2 : 1 }

    func isFresh(_ member: Int) -> Bool { cores[member]?.freshness(at: clocks).isFresh ?? false }

    func send(_ input: Input, to member: Int) {
        queue.append((member, input))
        settle()
    }

    @discardableResult func call(_ call: MemberCall, on member: Int) -> CallID {
        lastCall += 1
        send(.call(CallID(lastCall), call), to: member)
        return CallID(lastCall)
    }

    @discardableResult func revoke(_ number: UInt64, through member: Int) -> CallID {
        let proposal = Fixtures.revocation(number, after: cores[member]?.applied.index ?? .zero)
        return call(.propose(try! EncodedProposal(proposal), timeout: .seconds(5)), on: member)
    }

    /// Returns the index at which the call's change was committed.
    func committedIndex(of call: CallID) throws -> LogIndex {
        var index: LogIndex?
        if case .committed(let committed)? = results[call] { index = committed.index }
        return try #require(index, "the result is \(String(describing: results[call]))")
    }

    func run(for duration: Duration) {
        settle()
        let end = elapsed + duration
        while let (member, timer) = earliestTimer, timer.firesAt <= end {
            elapsed = timer.firesAt
            timers[member]?.firesAt += timer.period
            send(.tick(.zero), to: member)
        }
        elapsed = end
    }

    /// Among timers that fire at the same time, that of the lowest member comes first.
    private var earliestTimer: (member: Int, timer: Timer)? {
        let running = members.compactMap { member in timers[member].map { (member: member, timer: $0) } }
        return running.min { $0.timer.firesAt < $1.timer.firesAt }
    }

    private func settle() {
        var buffer: [Effect] = []
        while !queue.isEmpty {
            let (member, input) = queue.removeFirst()
            guard let core = cores[member] else { continue }
            core.handle(input, at: clocks)
            while core.hasCommittedEntries { core.handle(.applyCommitted, at: clocks) }
            core.takeEffects(into: &buffer)
            effects[member, default: []] += buffer
            for effect in buffer { perform(effect, of: member) }
        }
    }

    private func perform(_ effect: Effect, of member: Int) {
        switch effect {
        case .send(let frame, let peer): deliver(frame, from: member, to: Int(peer.low))
        case .forward(_, let encoded, let peer): deliver(.proposal(encoded), from: member, to: Int(peer.low))
        case .persist(let operation): queue.append((member, .storage(.persisted(upTo: operation.id))))
        case .later(let work): queue.append((member, .deferred(work)))
        case .scheduleTicks(let first, let period): timers[member] = Timer(firesAt: elapsed + first, period: period)
        case .answer(let call, let result):
            if results.updateValue(result, forKey: call) != nil { Issue.record("call \(call) was answered twice") }
        default: break
        }
    }

    private func deliver(_ frame: PeerFrame, from sender: Int, to receiver: Int) {
        guard partitioned.isDisjoint(with: [sender, receiver]), min(sender, receiver) <= 3 else { return }
        queue.append((receiver, .received(frame, from: Fixtures.id(sender), asVerifier: false)))
    }
}
