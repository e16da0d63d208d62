import EventLoop
import Notation
import Raft
import Testing

@testable import Cluster
@testable import MemberCore

@Suite("Deciding whether to create or join a cluster")
struct BootstrapPlanTests {
    private typealias States = [String: BootstrapPlan.PeerState]
    private static let peers = ["a:1", "b:1", "c:1"]

    private static func candidate(_ name: String, peers: [String] = BootstrapPlanTests.peers) -> BootstrapPlan.Candidate
    {
        BootstrapPlan.Candidate(instance: name, addresses: ["\(name):1"], peers: peers)
    }

    /// The step of `name` after two identical rounds. Peers that are not in `changes` are empty.
    private func step(of name: String, _ changes: States = [:]) -> BootstrapPlan.Step {
        let empty: States = [
            "a:1": .empty(Self.candidate("a")), "b:1": .empty(Self.candidate("b")), "c:1": .empty(Self.candidate("c")),
        ]
        let states = empty.merging(changes) { $1 }
        return BootstrapPlan(own: Self.candidate(name), states: states, previous: states).step
    }

    @Test("when all peers are empty, only the first creates the cluster")
    func allEmpty() {
        #expect(step(of: "a") == .create)
        for name in ["b", "c", "0-unlisted"] { #expect(step(of: name) == .wait(.firstPeer("a:1"))) }
    }

    @Test("a cluster is created only after two identical rounds")
    func confirmation() {
        let states: States = [
            "a:1": .empty(Self.candidate("a")), "b:1": .empty(Self.candidate("b")), "c:1": .empty(Self.candidate("c")),
        ]
        func step(after previous: States) -> BootstrapPlan.Step {
            BootstrapPlan(own: Self.candidate("a"), states: states, previous: previous).step
        }
        #expect(step(after: states) == .create)
        #expect(step(after: [:]) == .confirm)
        let restarted = BootstrapPlan.Candidate(instance: "earlier", addresses: ["c:1"], peers: Self.peers)
        for earlier: BootstrapPlan.PeerState in [.missing(reason: ""), .member(cluster: "x"), .empty(restarted)] {
            #expect(step(after: states.merging(["c:1": earlier]) { $1 }) == .confirm, "\(earlier)")
        }
    }

    @Test("the order, case and repetition of addresses do not matter")
    func normalized() {
        #expect(step(of: "a", ["b:1": .empty(Self.candidate("b", peers: ["C:1", "a:1", "b:1", "a:1"]))]) == .create)
    }

    @Test("a missing peer prevents creating a cluster, but not joining one", arguments: ["a", "b", "unlisted"])
    func missing(name: String) {
        #expect(step(of: name, ["c:1": .missing(reason: "")]) == .wait(.missingPeers(["c:1"])))
        #expect(step(of: name, ["b:1": .member(cluster: "x"), "c:1": .missing(reason: "")]) == .join(through: ["b:1"]))
        #expect(
            step(of: name, ["b:1": .member(cluster: "x"), "c:1": .member(cluster: "x")])
                == .join(through: ["b:1", "c:1"]))
        #expect(
            BootstrapPlan(own: Self.candidate(name, peers: []), states: [:], previous: [:]).step
                == .wait(.missingPeers([])))
    }

    @Test("a test copy is joined only if every peer responds, and none belongs to another cluster")
    func testCopy() {
        let copy = BootstrapPlan.PeerState.member(cluster: "x", isTestCopy: true)
        #expect(step(of: "c", ["a:1": copy, "b:1": .member(cluster: "x")]) == .join(through: ["b:1"]))
        #expect(step(of: "c", ["a:1": copy, "b:1": .missing(reason: "")]) == .wait(.missingPeers(["b:1"])))
        #expect(step(of: "c", ["a:1": copy, "b:1": copy]) == .join(through: ["a:1", "b:1"]))
    }

    @Test("conflicts are waited out and named")
    func conflicts() {
        let split = step(of: "a", ["b:1": .member(cluster: "x"), "c:1": .member(cluster: "y")])
        #expect(split == .wait(.differentClusters(["x": ["b:1"], "y": ["c:1"]])))
        #expect(
            step(of: "a", ["c:1": .empty(Self.candidate("c", peers: ["c:1"]))]) == .wait(.differentPeerLists(["c:1"])))
    }

    @Test("an address that leads to another process does not count as that peer")
    func aliases() {
        #expect(step(of: "b", ["a:1": .empty(Self.candidate("b"))]) == .wait(.notAdvertised(["a:1"])))
        #expect(step(of: "a", ["c:1": .empty(Self.candidate("b"))]) == .wait(.notAdvertised(["c:1"])))
        let twin = BootstrapPlan.Candidate(instance: "twin", addresses: ["a:1"], peers: Self.peers)
        #expect(step(of: "a", ["a:1": .empty(twin)]) == .wait(.firstPeer("a:1")))
    }

    /// Members whose queries, joins, crashes and disk losses interleave at random.
    private struct Simulation {
        struct Process {
            var cluster: Int?
            var instance = 0
            var round: States = [:]
            var previous: States = [:]
            /// The decision that it is carrying out. Its listener is closed meanwhile.
            var decision: BootstrapPlan.Step?
        }

        var processes = Dictionary(uniqueKeysWithValues: peers.map { ($0, Process()) })
        var created = 0
        var generator: SplitMix64
        let confirms: Bool

        var clusters: Set<Int> { Set(processes.values.compactMap(\.cluster)) }

        mutating func next(below bound: Int) -> Int {
            Int(generator.next() >> 33) % bound
        }

        func candidate(_ address: String) -> BootstrapPlan.Candidate {
            BootstrapPlan.Candidate(
                instance: "\(address) \(processes[address]?.instance ?? 0)", addresses: [address], peers: peers)
        }

        /// Runs one process for a few steps, so that others can fall far behind.
        mutating func advance(withFaults: Bool) {
            let address = peers[next(below: peers.count)]
            for _ in 0...next(below: 6) {
                guard var process = processes[address] else { return }
                let fault = withFaults ? next(below: 12) : -1
                if fault == 0 || fault == 1 {
                    process = Process(cluster: fault == 0 ? nil : process.cluster, instance: process.instance + 1)
                } else if let decision = process.decision {
                    process = Process(cluster: outcome(of: decision), instance: process.instance + 1)
                } else if process.cluster == nil {
                    query(&process, at: address, mayFail: fault == 2)
                }
                processes[address] = process
            }
        }

        private mutating func outcome(of decision: BootstrapPlan.Step) -> Int? {
            if case .join(let members) = decision { return members.compactMap { processes[$0]?.cluster }.first }
            created += 1
            return created
        }

        private mutating func query(_ process: inout Process, at address: String, mayFail: Bool) {
            let open = peers.filter { process.round[$0] == nil }
            guard open.isEmpty else {
                let peer = open[next(below: open.count)]
                process.round[peer] =
                    mayFail || processes[peer]?.decision != nil
                    ? .missing(reason: "")
                    : processes[peer]?.cluster.map { .member(cluster: "\($0)") } ?? .empty(candidate(peer))
                return
            }
            let step = BootstrapPlan(
                own: candidate(address), states: process.round, previous: confirms ? process.previous : process.round
            ).step
            process.previous = process.round
            process.round = [:]
            switch step {
            case .create, .join: process.decision = step
            case .confirm, .wait: break
            }
        }
    }

    /// Both searches use the same seeds, so the second shows that the first can find two clusters.
    private static let seeds: ClosedRange<UInt64> = 1...2_000

    private func splits(_ simulation: inout Simulation) -> Bool {
        for _ in 0..<150 {
            simulation.advance(withFaults: true)
            if simulation.clusters.count > 1 { return true }
        }
        return false
    }

    @Test("crashes and lost disks never leave two clusters, and all members end up in one")
    func seeded() {
        for seed in Self.seeds {
            var simulation = Simulation(generator: SplitMix64(seed: seed), confirms: true)
            let isSplit = splits(&simulation)
            for _ in 0..<100 { simulation.advance(withFaults: false) }
            let isComplete =
                simulation.clusters.count == 1 && simulation.processes.values.allSatisfy { $0.cluster != nil }
            #expect(!isSplit && isComplete, "seed \(seed)")
        }
    }

    @Test("the simulation finds two clusters when a single round of responses is trusted")
    func withoutConfirmation() {
        let isFound = Self.seeds.contains { seed in
            var simulation = Simulation(generator: SplitMix64(seed: seed), confirms: false)
            return splits(&simulation)
        }
        #expect(isFound)
    }

    private static func status(_ name: String, contact: UInt64?, hears: [String]? = nil) -> MemberStatus {
        MemberStatus(
            id: MemberID(high: 0, low: UInt64(name.utf8.count)), name: name, role: .voter, isLeader: false,
            state: contact.map { $0 < 2_000 } == true ? .online : .offline, appliedIndex: nil, snapshot: nil, lag: nil,
            ageMilliseconds: nil, version: nil, clockSkewMilliseconds: nil, clockErrorMilliseconds: nil, addresses: [],
            certificateExpiresAt: nil, lastContactMilliseconds: contact, hears: hears, judged: nil)
    }

    @Test("a member is replaced only after ten seconds in which no member could reach it")
    func replacement() {
        var watch = ReplacementWatch()
        func mayReplace(at seconds: Int, contact: UInt64?, isHeardByOther: Bool = false) -> Bool {
            let old = Self.status("old", contact: contact)
            let other = Self.status("other", contact: 0, hears: isHeardByOther ? ["old"] : [])
            return watch.mayReplace(
                old, among: [old, other], now: MonotonicInstant(nanoseconds: 0) + .seconds(seconds))
        }
        let neverHeard = [
            mayReplace(at: 0, contact: nil), mayReplace(at: 9, contact: nil), mayReplace(at: 10, contact: nil),
        ]
        #expect(neverHeard == [false, false, true])
        let heardMeanwhile = [mayReplace(at: 20, contact: 9_999), mayReplace(at: 21, contact: 10_999)]
        #expect(heardMeanwhile == [false, true])
        let reachable = [
            mayReplace(at: 30, contact: 100), mayReplace(at: 50, contact: 20_000),
            mayReplace(at: 70, contact: 40_000, isHeardByOther: true), mayReplace(at: 71, contact: 41_000),
        ]
        #expect(reachable == [false, false, false, false])
    }
}
