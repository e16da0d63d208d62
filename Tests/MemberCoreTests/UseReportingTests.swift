import HashTreeCollections
import Instants
import JOSE
import Notation
import Raft
import TestTraits
import Testing

@testable import MemberCore
@testable import TrustStore

@Suite("Reporting the use of credentials")
struct UseReportingTests {
    /// The state and the clocks that all members share.
    private struct World {
        static let start: Int64 = 1_800_000_000
        var state = TrustState()
        var elapsed: Int64 = 0

        init(tokens: Int = 2) {
            func member(_ id: MemberID) -> NewMember {
                NewMember(
                    id: id, name: "m\(id.low)", addresses: ["h:1"], publicKey: [1], certificate: [2],
                    featureLevel: TrustState.featureLevel)
            }
            apply(
                FoundCluster(
                    id: String(repeating: "0", count: 32), name: "test", issuer: "https://h", caCertificate: [1],
                    sealedCAKey: [1],
                    serverCertificate: [[1]], sealedServerKey: [1], member: member(leader), signingKeys: []))
            apply(RaiseFeatureLevel(TrustState.featureLevel))
            for id in [follower, verifier] {
                var record = MemberRecord(member(id), joinedAt: 0, joinedIndex: .zero)
                record.isVerifier = id == verifier
                record.put(into: &state)
            }
            for number in 0..<tokens {
                var record = NamedTokenRecord()
                record.token.id = token(number).id
                record.put(into: &state)
            }
        }

        var time: Int64 { Self.start + elapsed }
        var today: UTCDay { UTCDay(containing: time) }
        var now: MonotonicInstant { MonotonicInstant(nanoseconds: 1) + .seconds(elapsed) }

        mutating func apply(_ change: any Change) {
            let index: LogIndex = state.lastCommandIndex
            let proposal = TrustStore.Proposal(
                requestID: RequestID(high: 1, low: index.rawValue), proposedAfter: index, actor: .system, change: change
            )
            _ = state.apply(Command(proposal, stampedAtMilliseconds: time * 1_000), at: index.next)
        }

        mutating func step(
            _ member: inout UseReporting, after seconds: Int64 = 0, leader: MemberID? = UseReportingTests.leader
        ) -> [UseReporting.Output] {
            elapsed += seconds
            return member.step(leader: leader, in: state, now: now, time: time)
        }

        func note(_ tokens: Int...) -> NoteUse { NoteUse(tokens.map(token), on: today) }
    }

    private static let leader = MemberID(high: 1, low: 1)
    private static let follower = MemberID(high: 1, low: 2)
    private static let verifier = MemberID(high: 1, low: 3)

    private static func token(_ number: Int) -> UsedCredential { UsedCredential(.token, "t\(number)") }

    private func proposals(_ outputs: [UseReporting.Output]) -> [NoteUse] {
        outputs.compactMap { if case .propose(let note) = $0 { note } else { nil } }
    }

    @Test("a follower reports once per interval and to each new leader, until its state has the day")
    func followerRepeats() {
        var world = World()
        var member = UseReporting(own: Self.follower, now: world.now)
        #expect(world.step(&member) == [.send(.report(world.note()), to: Self.leader)])
        member.add([Self.token(0): world.today])
        #expect(world.step(&member, after: 599).isEmpty)
        #expect(world.step(&member, after: 1) == [.send(.report(world.note(0)), to: Self.leader)])
        #expect(world.step(&member, after: 600, leader: nil).isEmpty)
        let heir = MemberID(high: 1, low: 9)
        #expect(world.step(&member, leader: heir) == [.send(.report(world.note(0)), to: heir)])
        world.apply(world.note(0))
        #expect(world.step(&member, after: 600, leader: heir) == [.send(.report(world.note()), to: heir)])
        #expect(member.pendingCount == 0)
    }

    @Test("the leader proposes at most once per interval, and nothing if nothing is used")
    func leaderProposes() {
        var world = World()
        var member = UseReporting(own: Self.leader, now: world.now)
        member.receive(.report(world.note()), from: Self.follower, in: world.state, time: world.time)
        #expect(proposals(world.step(&member, after: 6_000)).isEmpty)
        member.receive(.report(world.note(0, 7)), from: Self.verifier, in: world.state, time: world.time)
        #expect(proposals(world.step(&member)) == [world.note(0)])
        world.apply(world.note(0))
        member.receive(.report(world.note(0, 1)), from: Self.follower, in: world.state, time: world.time)
        #expect(proposals(world.step(&member, after: 599)).isEmpty)
        #expect(proposals(world.step(&member, after: 1)) == [world.note(1)])
        // That proposal is lost, and another member takes over.
        #expect(world.step(&member, leader: Self.follower) == [.send(.report(world.note(1)), to: Self.follower)])
    }

    @Test("the leader takes no day in the future, and rounds very old days up")
    func reportedDays() {
        var world = World()
        var member = UseReporting(own: Self.leader, now: world.now)
        for (token, days) in [(0, 1), (1, -400)] as [(Int, Int64)] {
            let note = NoteUse([Self.token(token)], on: UTCDay(containing: world.time + days * UTCDay.seconds))
            member.receive(.report(note), from: Self.verifier, in: world.state, time: world.time)
        }
        let oldest = UTCDay(containing: world.time - UseReporting.reportedDaysMax * UTCDay.seconds)
        #expect(proposals(world.step(&member, after: 600)) == [NoteUse([Self.token(1)], on: oldest)])
    }

    @Test("a long list is spread over several entries and steps, and a stopping member sends a bounded part", .slow)
    func longList() {
        let count: Int = UseReporting.credentialsAtStopMax + 1
        var world = World(tokens: count)
        var member = UseReporting(own: Self.leader, now: world.now)
        member.add(Dictionary(uniqueKeysWithValues: (0..<count).map { (Self.token($0), world.today) }))
        var stopping: UseReporting = member
        #expect(stopping.finalNotes(in: world.state, time: world.time).flatMap(\.credentials).count == count - 1)
        world.elapsed = 600
        let steps: [[NoteUse]] = (0..<12).map { _ in proposals(world.step(&member)) }
        #expect(steps.allSatisfy { $0.count <= 2 && $0.allSatisfy { $0.credentials.count <= NoteUse.credentialsMax } })
        let all: [UsedCredential] = steps.joined().flatMap(\.credentials)
        #expect(all.count == count && Set(all).count == count)
    }

    @Test("nothing is sent while tracking is off")
    func silent() {
        var world = World()
        world.apply(ChangeSettings(SettingsChange([.trackUse: false])))
        for own in [Self.leader, Self.follower] {
            var member = UseReporting(own: own, now: world.now)
            member.add([Self.token(0): world.today])
            member.receive(.report(world.note(1)), from: Self.follower, in: world.state, time: world.time)
            #expect(
                world.step(&member, after: 600).isEmpty && member.finalNotes(in: world.state, time: world.time).isEmpty)
        }
    }

    @Test("members learn from the leader when the others reported, and verifiers have no say in that")
    func reportTimes() {
        var world = World()
        var member = UseReporting(own: Self.leader, now: world.now)
        member.receive(.report(world.note()), from: Self.follower, in: world.state, time: world.time)
        #expect(world.step(&member).count == 1)
        world.elapsed = 5
        member.receive(.report(world.note()), from: Self.verifier, in: world.state, time: world.time)
        let times: [MemberID: Int64] = [Self.leader: world.time, Self.follower: World.start, Self.verifier: world.time]
        #expect(world.step(&member) == [.send(.reportTimes(times), to: Self.follower)])
        var other = UseReporting(own: Self.follower, now: world.now)
        other.receive(.reportTimes(times), from: Self.verifier, in: world.state, time: world.time)
        #expect(other.reportedAt.isEmpty)
        other.receive(.reportTimes(times), from: Self.leader, in: world.state, time: world.time)
        #expect(other.reportedAt == times)
    }

    @Test("a leaving member reports immediately, and its removal waits until the log has its uses")
    func leaving() {
        var world = World()
        var leader = UseReporting(own: Self.leader, now: world.now)
        var verifier = UseReporting(own: Self.verifier, now: world.now)
        _ = (world.step(&leader), world.step(&verifier))
        verifier.add([Self.token(0): world.today])
        world.apply(ChangeMember(Self.verifier, isLeaving: true))
        #expect(leader.awaitedMembers(in: world.state, now: world.now) == [Self.verifier])
        #expect(world.step(&verifier, after: 1) == [.send(.report(world.note(0)), to: Self.leader)])
        leader.receive(.report(world.note(0)), from: Self.verifier, in: world.state, time: world.time)
        #expect(proposals(world.step(&leader)) == [world.note(0)])
        #expect(leader.awaitedMembers(in: world.state, now: world.now) == [Self.verifier])
        world.apply(world.note(0))
        #expect(world.step(&verifier) == [.send(.report(world.note()), to: Self.leader)])
        leader.receive(.report(world.note()), from: Self.verifier, in: world.state, time: world.time)
        #expect(leader.awaitedMembers(in: world.state, now: world.now).isEmpty)
    }

    @Test("neither a silent member nor one that keeps reporting prevents its removal", arguments: [false, true])
    func removalIsBounded(keepsReporting: Bool) {
        var world = World()
        var leader = UseReporting(own: Self.leader, now: world.now)
        world.apply(ChangeMember(Self.verifier, isLeaving: true))
        while world.elapsed < 60, !leader.awaitedMembers(in: world.state, now: world.now).isEmpty {
            world.elapsed += 1
            if keepsReporting {
                leader.receive(.report(world.note(0)), from: Self.verifier, in: world.state, time: world.time)
            }
        }
        #expect(Duration.seconds(world.elapsed) == (keepsReporting ? Departures.waitMax : Departures.silenceMax))
    }

    private func body(_ message: UseMessage) -> [UInt8] {
        var bytes: [UInt8] = []
        PeerFrame.use(message).encode(into: &bytes)
        return Array(bytes.dropFirst(PeerFrame.lengthBytes))
    }

    @Test(
        "a frame survives its bytes, and a damaged one never yields an entry that the log rejects",
        arguments: UInt64(0)..<4)
    func frames(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        let all: [UsedCredential] = [
            Self.token(1), UsedCredential(.certificate, "abc"), UsedCredential(client: "c", secretHash: [1]),
        ]
        for message in [.report(NoteUse(all, on: World().today)), .reportTimes([Self.leader: 5, Self.follower: 6])]
            as [UseMessage]
        {
            #expect(try PeerFrame(decoding: body(message)) == .use(message))
            for _ in 0..<300 {
                var damaged: [UInt8] = body(message)
                #expect(
                    (try? PeerFrame(decoding: Array(damaged.dropLast(.random(in: 1..<damaged.count, using: &random)))))
                        == nil)
                damaged[.random(in: 1..<damaged.count, using: &random)] = .random(in: 0...255, using: &random)
                if case .use(.report(let note))? = try? PeerFrame(decoding: damaged) { try note.check() }
            }
        }
        let tooMany: NoteUse = NoteUse((0...NoteUse.credentialsMax).map(Self.token), on: World().today)
        #expect((try? PeerFrame(decoding: body(.report(tooMany)))) == nil)
    }

    @Test("the notes of a long round do not depend on the order of a dictionary", arguments: [leader, follower])
    func order(own: MemberID) {
        var world = World(tokens: NoteUse.credentialsMax + 20)
        let all = (0..<NoteUse.credentialsMax + 20).map(Self.token).sorted { $0.id < $1.id }
        var member = UseReporting(own: own, now: world.now)
        member.add(Dictionary(uniqueKeysWithValues: all.map { ($0, world.today) }))
        let notes = [all[20...], all[..<20]].map { NoteUse(Array($0), on: world.today) }
        let expected: [UseReporting.Output] = notes.map {
            own == Self.leader ? .propose($0) : .send(.report($0), to: Self.leader)
        }
        #expect(world.step(&member, after: 600) == expected)
        #expect(member.finalNotes(in: world.state, time: world.time) == notes)
    }
}
