import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Logging
import Notation
import Raft
import Testing

@testable import Cluster
@testable import TrustStore

@Suite("Recognizing a cluster's successor")
struct SuccessionTests {
    private static let now: Int64 = 1_800_000_000
    private static let binding: [UInt8] = [1, 2, 3]

    private let founding: Founding
    private let founded: TrustState

    init() throws {
        founding = try Founding(id: MemberID(high: 1, low: 1), name: "m1", advertise: ["10.0.0.1:8443"], now: Self.now)
        founded = try Self.applying(founding.command, to: TrustState())
    }

    private static func applying(_ change: any Change, to state: TrustState, at time: Int64 = now) throws -> TrustState
    {
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: state.lastCommandIndex, actor: .system, change: change)
        let transition = state.applying(
            Command(proposal, stampedAtMilliseconds: time * 1_000), at: state.lastCommandIndex.next)
        guard case .done = transition.outcome else { throw CryptoError.authenticationFailed }
        return transition.state
    }

    /// A member with a new key, as a restore creates it.
    private func identity(_ number: UInt64 = 9, dataKey: SecretBytes?) throws -> MemberIdentity {
        MemberIdentity(
            id: MemberID(high: 1, low: number), name: "r\(number)", clusterID: founding.identity.clusterID,
            certificate: founding.identity.certificate, key: try PrivateKey.generate(.p256), dataKey: dataKey)
    }

    private func response(of identity: MemberIdentity, _ state: TrustState) throws -> SuccessorResponse {
        let proof = try #require(SuccessionProof(identity, state, channelBinding: Self.binding))
        return SuccessorResponse(member: identity.id, name: identity.name, proofs: proof.ofSuccessor)
    }

    private func accepts(
        _ response: SuccessorResponse, _ state: TrustState, as identity: MemberIdentity? = nil,
        binding: [UInt8] = binding
    ) -> Bool {
        SuccessionProof(identity ?? founding.identity, state, channelBinding: binding)?.accepts(response) == true
    }

    private func request(proof: [UInt8]) -> SuccessorRequest {
        SuccessorRequest(
            member: founding.identity.id, name: "m1", certificate: founding.identity.certificate.der, proof: proof,
            address: "10.0.0.2:8443", generation: Generation(rebuiltAt: -1, index: 7), isSuperseded: true)
    }

    @Test("only a holder of the cluster's keys is believed, and only on the connection of its proof")
    func keys() throws {
        let restored = try response(of: identity(dataKey: founding.dataKey), founded)
        #expect(accepts(restored, founded))
        #expect(accepts(restored, founded, as: try identity(5, dataKey: nil)), "a verifier checks the CA's signature")
        #expect(!accepts(restored, founded, binding: [1, 2, 4]) && !accepts(restored, founded, binding: []))
        // It has the whole state, like a verifier, and claims the ID of a member.
        #expect(!accepts(try response(of: identity(1, dataKey: nil), founded), founded))
        let own = try #require(SuccessionProof(founding.identity, founded, channelBinding: Self.binding))
        let reflected = SuccessorResponse(member: founding.identity.id, name: "m1", proofs: [own.ofRequest])
        #expect(!accepts(reflected, founded))
    }

    @Test("a verifier's own key is not believed")
    func verifier() throws {
        let verifier = try identity(dataKey: nil)
        let hash = [UInt8](repeating: 1, count: 32)
        let member = NewMember(
            id: verifier.id, name: verifier.name, addresses: ["10.0.0.9:8443"], publicKey: verifier.key.publicKey.spki,
            certificate: [1])
        var state = try Self.applying(
            AddJoinToken(id: "t", memberName: verifier.name, secretHash: hash, expiresAt: Self.now + 60), to: founded)
        state = try Self.applying(JoinMember(tokenID: "t", secretHash: hash, member: member), to: state)
        #expect(accepts(try response(of: verifier, state), state))
        state.members[verifier.id]?.isVerifier = true
        #expect(!accepts(try response(of: verifier, state), state))
    }

    @Test("a backup from before a CA rotation is believed, until the encryption key has been rotated too")
    func rotations() throws {
        let restored = try response(of: identity(dataKey: founding.dataKey), founded)
        let custody = founding.identity.custody
        var state = try Self.applying(RaiseFeatureLevel(TrustState.featureLevel), to: founded)
        let begin = try AuthorityRotation(state: state, custody: custody, time: Self.now).begin(overlapSeconds: 0)
        state = try Self.applying(try #require(begin), to: state)
        let end = try AuthorityRotation(state: state, custody: custody, time: Self.now).end()
        state = try Self.applying(try #require(end), to: state)
        #expect(accepts(restored, state))
        state = try Self.applying(try #require(try custody.rotation(of: state, from: custody.dataKey)), to: state)
        #expect(try founding.identity.followDataKey(of: state))
        #expect(!accepts(restored, state))
    }

    @Test("a proof in a search for a second cluster cannot be reflected, and cannot stop a member")
    func secondClusterRoles() throws {
        let other = try identity(dataKey: founding.dataKey)
        let sender = try #require(SuccessionProof(other, founded, channelBinding: Self.binding))
        let receiver = try #require(SuccessionProof(founding.identity, founded, channelBinding: Self.binding))
        let roles: [SuccessionProof.Role] = [.successor, .secondClusterRequest, .secondClusterResponse]
        for role in roles {
            let proofs = sender.ofClusterKeys(as: role)
            #expect(roles.filter { receiver.provesClusterKey(proofs, of: other.id, as: $0) } == [role])
        }
    }

    @Test("the addresses of previous members are queried for a limited time")
    func previousAddresses() throws {
        let member = NewMember(
            id: MemberID(high: 2, low: 1), name: "r", addresses: ["10.0.0.9:8443"], publicKey: [1], certificate: [1])
        var state = try Self.applying(RaiseFeatureLevel(TrustState.featureLevel), to: founded)
        state = try Self.applying(RebuildCluster(origin: .backup, member: member), to: state)
        #expect(state.previousAddresses(at: Self.now + SecondClusterSearch.seconds - 1) == ["10.0.0.1:8443"])
        #expect(state.previousAddresses(at: Self.now + SecondClusterSearch.seconds).isEmpty)
    }

    @Test("a request needs the key of its certificate")
    func requests() throws {
        let own = try #require(SuccessionProof(founding.identity, founded, channelBinding: Self.binding))
        let other = try #require(SuccessionProof(try identity(dataKey: nil), founded, channelBinding: Self.binding))
        #expect(other.authenticate(request(proof: own.ofRequest)) != nil)
        #expect(own.authenticate(request(proof: other.ofRequest)) == nil)
    }

    @Test("a later rebuild succeeds an earlier one, also after the earlier one's records have expired")
    func generations() throws {
        func rebuilt(_ state: TrustState, by number: UInt8, at time: Int64) throws -> TrustState {
            let member = NewMember(
                id: MemberID(high: 2, low: UInt64(number)), name: "r", addresses: ["10.0.0.9:8443"],
                publicKey: [number], certificate: [1])
            return try Self.applying(RebuildCluster(origin: .backup, member: member), to: state, at: time)
        }
        func succeeds(_ one: TrustState, _ other: TrustState) -> Bool {
            Generation.recorded(in: one).map { $0 >= .latestPossible(of: other) } ?? false
        }
        let first = try rebuilt(founded, by: 1, at: Self.now + 10)
        let sibling = try rebuilt(founded, by: 2, at: Self.now + 20)
        let child = try rebuilt(first, by: 3, at: Self.now + 10)
        for (later, earlier) in [(first, founded), (sibling, first), (child, first), (sibling, child)] {
            #expect(succeeds(later, earlier) && !succeeds(earlier, later))
        }
        var forgetful = try Self.applying(
            RaiseFeatureLevel(TrustState.featureLevel), to: sibling, at: Self.now + 400 * 86_400)
        forgetful.removedMembers = [:]
        #expect(!succeeds(first, forgetful))
    }

    @Test("a damaged message is rejected or read, and what is read is written unchanged", arguments: UInt64(1)...8)
    func messages(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var request = request(proof: [1, 2])
        var response = SuccessorResponse(member: request.member, name: "m2", proofs: [[1], [2, 3]])
        if seed.isMultiple(of: 2) {
            let history = try #require(RebuildHistory(texts: ["5.7"]))
            request.claim = SecondClusterClaim(history: history, addresses: ["a:1"], proofs: [[4]])
            response.claim = request.claim
        }
        #expect(
            try SuccessorRequest(json: request.json) == request && SuccessorResponse(json: response.json) == response)
        for _ in 0..<500 {
            var bytes: [UInt8] = (Bool.random(using: &random) ? request.json : response.json).encoded()
            bytes[Int.random(in: bytes.indices, using: &random)] = UInt8.random(in: 0x20...0x7E, using: &random)
            guard let json = try? JSON(parsing: bytes) else { continue }
            if let read = try? SuccessorRequest(json: json) { #expect(try SuccessorRequest(json: read.json) == read) }
            if let read = try? SuccessorResponse(json: json) { #expect(try SuccessorResponse(json: read.json) == read) }
        }
        let long = SuccessorResponse(
            member: request.member, name: "m2", proofs: Array(repeating: [1], count: SuccessorResponse.proofsMax + 1))
        #expect(throws: JSONFieldError.self) { try SuccessorResponse(json: long.json) }
    }

    @Test("previous members are remembered up to a limit and for a limited time")
    func previousMembers() {
        let previous = PreviousMembers()
        let start = MonotonicInstant(nanoseconds: 1)
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        for number in 0...PreviousMembers.countMax {
            previous.note(
                PreviousMember(name: "p\(number)", isSuperseded: true), id: MemberID(high: 3, low: UInt64(number)),
                index: .zero, now: start, logger: logger)
        }
        #expect(previous.recent(in: founded, now: start).count == PreviousMembers.countMax)
        #expect(previous.recent(in: founded, now: start + PreviousMembers.lifetime).isEmpty)
    }

    @Test("a late connection does not hide that a member has stopped, but a later one shows that it runs again")
    func lateContact() {
        let previous = PreviousMembers()
        let start = MonotonicInstant(nanoseconds: 1)
        let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        func states(after isSuperseded: Bool, at elapsed: Duration) -> [Bool] {
            previous.note(
                PreviousMember(name: "p", isSuperseded: isSuperseded), id: MemberID(high: 3, low: 1), index: .zero,
                now: start + elapsed, logger: logger)
            return previous.recent(in: founded, now: start + elapsed).map(\.isSuperseded)
        }
        #expect(states(after: true, at: .zero) == [true])
        #expect(states(after: false, at: .seconds(1)) == [true])
        #expect(states(after: false, at: PreviousMembers.lateContactMax) == [false])
    }

    @Test("sweeps query a limited number of replicas, and reach all of them in turn")
    func sweeps() {
        let addresses: [String] = (0...SuccessorSearch.replicasPerSweepMax).map { "r\($0):1" }
        let batches: [[String]] = (0..<2).map { SuccessorSearch.batch($0, of: addresses) }
        #expect(batches.allSatisfy { $0.count == SuccessorSearch.replicasPerSweepMax })
        #expect(Set(batches.joined()) == Set(addresses) && SuccessorSearch.batch(3, of: []).isEmpty)
    }
}
