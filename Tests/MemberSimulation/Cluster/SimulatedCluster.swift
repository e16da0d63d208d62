import HashTreeCollections
import MemberCore
import Raft
import TrustStore

/// A cluster of production `MemberCore` instances on simulated machines. It runs in one thread, and its seed determines
/// every event. The invariants of `Checker` hold throughout, or the run stops with a violation.
final class SimulatedCluster {
    /// Names an initial member by its initial role.
    enum Member: Hashable, CustomStringConvertible {
        case voter(Int)
        case replica(Int)
        case verifier(Int)
        case ephemeral(Int)

        /// The cluster appends the start of an ephemeral verifier's ID to the name of its token.
        static let ephemeralSuffix = "-00000000"

        var description: String {
            switch self {
            case .voter(let number): "voter\(number)"
            case .replica(let number): "replica\(number)"
            case .verifier(let number): "verifier\(number)"
            case .ephemeral(let number): "ephemeral\(number)\(Self.ephemeralSuffix)"
            }
        }
    }

    /// The progress of one revocation request.
    final class Revocation {
        fileprivate(set) var committed: CallResult?
        /// The response of `wait=everywhere` by member name, or nil until it has arrived.
        fileprivate(set) var members: [String: MemberEffect.Standing]?

        subscript(member: Member) -> MemberEffect.Standing? { members?[member.description] }
    }

    static let machinesMax = 12

    let profile: ClusterProfile
    let events = EventQueue()
    let trace: Trace
    var random: SeededRandom
    var coverage = Coverage()
    /// Whether the processes measure their `cost`, which no event depends on.
    var measuresCost: Bool = false
    private(set) var machines: [Machine] = []
    private(set) lazy var network = SimulatedNetwork(of: self)
    private(set) lazy var calls = CallTable(of: self)
    private(set) var checker: Checker!
    /// The contents of every snapshot that a member has prepared.
    var snapshots: [(id: SnapshotID, state: StoredState)] = []
    /// Lets a scenario inject a fault at the moment when a member has just confirmed its freshness.
    var onFreshnessConfirmed: ((MemberProcess) -> Void)?
    /// Every process of the run. This array keeps the crashed ones alive for the events that still refer to them.
    private var processes: [MemberProcess] = []
    private var addressCount = 0

    /// Starts all members. They have not elected a leader yet.
    init(_ profile: ClusterProfile, seed: UInt64, printsTrace: Bool = false) {
        self.profile = profile
        random = SeededRandom(seed: seed, purpose: 1)
        trace = Trace(prints: printsTrace)
        for number in 0..<profile.voters { addMachine(.voter(number)) }
        for number in 0..<profile.replicas { addMachine(.replica(number)) }
        for number in 0..<profile.verifiers { addMachine(.verifier(number)) }
        for number in 0..<profile.ephemeralVerifiers { addMachine(.ephemeral(number)) }
        let bootstrap = Bootstrap(machines, profile)
        checker = Checker(of: self, tokens: SimulatedTokens(bootstrap.state))
        for machine in machines {
            machine.disk = bootstrap.disk
            start(machine)
        }
    }

    /// Starts a cluster with the production settings, and runs it until every member accepts tokens.
    convenience init(voters: Int, replicas: Int = 0, verifiers: Int = 0, seed: UInt64) {
        self.init(ClusterProfile(voters: voters, replicas: replicas, verifiers: verifiers), seed: seed)
        run(for: .seconds(30), until: { membersAccepting(SimulatedTokens.probe).count == machines.count })
    }

    var now: TrueTime { events.now }
    var violation: Violation? { checker.violation }
    var liveProcesses: [MemberProcess] { machines.compactMap(\.process) }

    /// The leader with the highest term.
    var leader: MemberProcess? {
        liveProcesses.filter { $0.core.isLeader && $0.core.lifecycle.isRunning }.max { $0.core.term < $1.core.term }
    }

    subscript(member: Member) -> Machine {
        guard let machine = machines.first(where: { $0.name == member.description }) else {
            preconditionFailure("no member \(member)")
        }
        return machine
    }

    // MARK: - Time

    func run(for duration: Duration) {
        let end = now + duration.microseconds
        while checker.violation == nil, events.runNext(until: end) {}
    }

    /// Evaluates the condition every 100 ms, and returns whether it became true in time.
    @discardableResult func run(for limit: Duration, until isDone: () -> Bool) -> Bool {
        let end = now + limit.microseconds
        while checker.violation == nil, now < end {
            if isDone() { return true }
            run(for: .milliseconds(100))
        }
        return false
    }

    // MARK: - Machines

    @discardableResult func addMachine(_ member: Member) -> Machine {
        let error = random.chance(percent: 50) ? profile.clockErrorPerMillion : -profile.clockErrorPerMillion
        let clock = MachineClock(errorPerMillion: error, uptimeSeconds: random.int(in: 100...100_000))
        let machine = Machine(
            slot: machines.count, member: member, address: makeAddress(), clock: clock
        )
        machines.append(machine)
        return machine
    }

    func makeAddress() -> String {
        addressCount += 1
        return "192.0.2.\(addressCount):8443"
    }

    func makeRequestID() -> RequestID { RequestID(high: random.next(), low: random.next()) }

    /// Starts a machine whose join is in the sponsor's state, with the peers of a join response.
    func start(_ machine: Machine, joinedThrough sponsor: MemberProcess) {
        let members = sponsor.view.state.members
        machine.bootstrapPeers = sponsor.core.peersForJoiner.sorted().compactMap { members[$0] }.map(Peer.init)
        coverage.note(.memberJoined)
        start(machine)
    }

    /// Does nothing if the member is running or its data directory is fenced. An ephemeral verifier starts only once,
    /// because its next process is a new member.
    func start(_ machine: Machine) {
        guard machine.process == nil, machine.disk.lineage.fenceReason == nil else { return }
        if machine.isEphemeral, machine.disk.lineage.counter > 0 { return }
        trace.note("\(machine.name) starts at \(machine.address)", at: now)
        do {
            let process = try MemberProcess(on: machine, in: self)
            processes.append(process)
            machine.process = process
            process.handle(.start)
        } catch {
            checker.fail(.healthy, "\(machine.name) cannot start: \(error)")
        }
    }

    /// - Parameter closesConnections: False for a power loss, which the peers notice only by their timeouts.
    func crash(_ machine: Machine, closesConnections: Bool = true) {
        guard let process = machine.process.take() else { return }
        trace.note("\(machine.name) crashes", at: now)
        process.storage.crash()
        if process.view.index > machine.disk.lastIndex {
            coverage.note(.verifierLostAppliedEntries)
            if !machine.isVerifier { checker.fail(.healthy, "\(machine.name) has applied entries that its disk lacks") }
        }
        process.terminate()
        if closesConnections { for socket in process.transport.sockets { network.send(.close, from: socket) } }
    }

    /// Separates machines from all others in both directions, and returns a function that ends this partition.
    @discardableResult func partition(_ side: [Machine]) -> () -> Void {
        trace.note("\(side.map(\.name)) are partitioned", at: now)
        let others = machines.filter { machine in !side.contains { $0 === machine } }
        let blocks = [network.block(from: side, to: others), network.block(from: others, to: side)]
        return { for unblock in blocks { unblock() } }
    }

    func partition(_ member: Member) { partition([self[member]]) }

    // MARK: - Tokens

    func revoke(_ tokenID: String, through member: Member, waitEverywhere: Bool) -> Revocation {
        self[member].process.map { revoke(tokenID, on: $0, waitEverywhere: waitEverywhere) } ?? Revocation()
    }

    /// Makes the same calls as `POST /1.0/revocations`.
    @discardableResult
    func revoke(_ tokenID: String, on process: MemberProcess, waitEverywhere: Bool, timeout: Duration = .seconds(5))
        -> Revocation
    {
        let revocation = Revocation()
        calls.propose(RevokeToken(tokenID: tokenID, expiresAt: nil, reason: nil), on: process, timeout: timeout) {
            [unowned self] result in
            revocation.committed = result
            guard case .committed(let committed) = result else { return }
            checker.revoked(tokenID, at: committed.index, on: process)
            guard waitEverywhere else {
                // This is also the response to `GET /1.0/revocations/ID`, which can be requested at any later time.
                for delay in [Duration.zero, .seconds(3)] {
                    process.schedule(after: delay) { [unowned self, unowned process] in
                        checker.answered(
                            tokenID, process.query { $0.effectsByNow(of: committed.index, at: $1) }, on: process)
                    }
                }
                return
            }
            let start: TrueTime = now
            calls.begin(.waitEverywhere(committed.index), on: process) { [unowned self] result in
                guard case .propagated(let members) = result else { return }
                revocation.members = Dictionary(
                    members.map { ($0.member, $0.standing) }, uniquingKeysWith: { first, _ in first })
                checker.propagated(tokenID, to: members, since: start, on: process)
            }
        }
        return revocation
    }

    /// Returns the names of the members that would accept the token now.
    func membersAccepting(_ tokenID: String) -> [String] {
        liveProcesses.filter { checker.accepts(tokenID, on: $0) }.map(\.machine.name)
    }
}
