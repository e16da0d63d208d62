import Instants
import JOSE
import Raft
import Testing
import TrustStore

@testable import MemberCore

enum Fixtures {
    static let start = MonotonicInstant(nanoseconds: 1_000_000_000)
    /// The wall clock at `start`, in Unix milliseconds.
    static let startWall: Int64 = 1_800_000_000_000
    static let zeroDigest = digest(0)

    static func id(_ number: Int) -> MemberID { MemberID(high: 1, low: UInt64(number)) }

    static func peer(_ number: Int) -> Peer {
        Peer(id: id(number), name: "m\(number)", addresses: ["10.0.0.\(number):8443"], publicKey: [UInt8(number), 1])
    }

    static func setup(_ number: Int) -> MemberSetup {
        MemberSetup(own: peer(number), clusterID: "test", version: "0.3.0")
    }

    static func clocks(after elapsed: Duration = .zero) -> ClockReading {
        ClockReading(monotonic: start + elapsed, wallMilliseconds: startWall + Int64(elapsed.wholeMilliseconds))
    }

    static func digest(_ byte: UInt8) -> AppliedDigest {
        let hash = [UInt8](repeating: byte, count: AppliedDigest.hashBytes)
        return AppliedDigest(chain: hash, effects: hash)
    }

    /// Returns a state at the current feature level with the members `1...members`, followed by `changes`.
    static func state(members: Int, level: Int64 = TrustState.featureLevel, then changes: [any Change] = [])
        -> TrustState
    {
        func member(_ number: Int) -> NewMember {
            let peer = peer(number)
            return NewMember(
                id: peer.id, name: peer.name, addresses: peer.addresses, publicKey: peer.publicKey,
                certificate: [2, 3],
                featureLevel: TrustState.featureLevel)
        }
        let key = NewSigningKey(kid: "k", algorithm: .es256, publicKey: [4], sealedPrivateKey: [5], start: .active)
        var all: [any Change] = [
            FoundCluster(
                id: "0123456789abcdef0123456789abcdef", name: "test", issuer: "https://auth.example",
                caCertificate: [7],
                sealedCAKey: [8], serverCertificate: [[9], [10]], sealedServerKey: [11], member: member(1),
                signingKeys: [key]),
            RaiseFeatureLevel(level),
        ]
        for number in 2..<members + 1 {
            let hash = [UInt8](repeating: UInt8(number), count: 32)
            all.append(
                AddJoinToken(
                    id: "t\(number)", memberName: "m\(number)", secretHash: hash, expiresAt: startWall / 1_000 + 60))
            all.append(JoinMember(tokenID: "t\(number)", secretHash: hash, member: member(number)))
        }
        var state = TrustState()
        for (offset, change) in (all + changes).enumerated() {
            let index = UInt64(offset) + 1
            let proposal = TrustStore.Proposal(
                requestID: RequestID(high: 9, low: index), proposedAfter: LogIndex(index - 1), actor: .system,
                change: change)
            let outcome = state.apply(Command(proposal, stampedAtMilliseconds: startWall), at: LogIndex(index)).outcome
            if case .refused(let refusal) = outcome { Issue.record("the fixture was refused: \(refusal)") }
        }
        return state
    }

    /// Returns the changes that remove a member.
    static func removal(of number: Int) -> [any Change] {
        [ChangeMember(id(number), isLeaving: true), RemoveMember(id(number), keepUntil: startWall / 1_000 + 3_600)]
    }

    /// Returns the context of member `own`, which has applied index 100 and is connected to every other member. Members 1
    /// to 3 are the voters, and member 1 is the leader.
    static func context(of own: Int = 1, members: Int = 3, then changes: [any Change] = []) -> MemberContext {
        let raft = RaftSummary(
            leader: id(1), term: Term(1), isLeader: own == 1,
            configuration: Configuration(voters: (1...min(3, members)).map(id)),
            commitIndex: LogIndex(100))
        let context = MemberContext(
            setup(own), raft: raft, state: state(members: members, then: changes), appliedIndex: LogIndex(100),
            at: clocks())
        for number in 1...members where number != own { context.connections.insert(id(number)) }
        return context
    }

    static func report(applied: UInt64, isLeader: Bool = false, digest: AppliedDigest? = nil, version: String = "0.3.0")
        -> PeerReport
    {
        PeerReport(
            appliedIndex: LogIndex(applied), commitIndex: LogIndex(applied), term: Term(1), isLeader: isLeader,
            ageMilliseconds: 0,
            wallClockMilliseconds: startWall, version: version, featureLevel: UInt32(TrustState.featureLevel),
            lineageCounter: 1,
            digest: digest, clusterTimeMilliseconds: startWall)
    }

    /// Returns a table in which each given member has reported an applied index at `start`.
    static func reports(_ applied: [Int: UInt64], digest: AppliedDigest? = nil) -> ReportTable {
        var table = ReportTable()
        for (number, index) in applied {
            table.record(
                ReceivedReport(report: report(applied: index, digest: digest), at: start, wallClock: startWall),
                from: id(number))
        }
        return table
    }

    static func revocation(_ number: UInt64, after index: LogIndex = LogIndex(100)) -> TrustStore.Proposal {
        TrustStore.Proposal(
            requestID: RequestID(high: 1, low: number), proposedAfter: index, actor: .system,
            change: RevokeToken(tokenID: "t\(number)", expiresAt: nil, reason: nil))
    }
}

extension MemberContext {
    /// Sets the clocks to this long after `Fixtures.start`.
    func setTime(_ elapsed: Duration) { clocks = Fixtures.clocks(after: elapsed) }

    func setApplied(_ index: UInt64) { published(state, at: LogIndex(index)) }
}

extension Effects {
    var results: [CallResult] { list.compactMap { if case .answer(_, let result) = $0 { result } else { nil } } }

    var confirmations: [MonotonicInstant] {
        list.compactMap { if case .confirmFreshness(let at) = $0 { at } else { nil } }
    }

    func frames(to number: Int) -> [PeerFrame] {
        list.compactMap { effect in
            switch effect {
            case .send(let frame, to: Fixtures.id(number)): frame
            case .forward(_, let encoded, to: Fixtures.id(number)): .proposal(encoded)
            default: nil
            }
        }
    }
}
