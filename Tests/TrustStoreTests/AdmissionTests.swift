import HashTreeCollections
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("Join token admission")
struct AdmissionTests {
    static let changes: [any Change] = [
        AddJoinToken(
            id: "t9", memberName: "app", secretHash: Fixtures.secretHash(9), expiresAt: 4_000_000_000,
            admission: ephemeral),
        ForgetVerifiers([Fixtures.memberID(2)], haveStopped: true),
    ]
    private static let ephemeral = Admission(isForVerifiers: true, replicas: 2, isEphemeral: true)

    private func withEphemeralVerifiers() -> Log {
        var log = Log.founded()
        for change in [token(Self.ephemeral), machine(2), machine(3)] as [any Change] {
            #expect(log.apply(change).refusal == nil)
        }
        return log
    }

    @Test(
        "an ephemeral token limits the verifiers that run at once, and ten thousand replacements leave nothing", .slow)
    func replacements() throws {
        var log = withEphemeralVerifiers()
        #expect(log.apply(machine(4)).refusal == .limitReached)
        log.apply(ForgetVerifiers([machine(3).member.id, Fixtures.memberID(1)], haveStopped: true))
        let before = log.state
        for number: UInt64 in 1...10_000 {
            var join = machine(3)
            join.member.id = MemberID(high: 3 << 32, low: number)
            try #require(log.apply(join, after: 1).refusal == nil)
            if number.isMultiple(of: 2) {
                log.apply(ForgetVerifiers([join.member.id], haveStopped: false), after: 1)
                try #require(log.state.removedMembers.count == 1)
            }
            log.apply(ForgetVerifiers([join.member.id], haveStopped: true), after: 1)
        }
        #expect(log.state.members == before.members && before.members.count == 2)
        #expect(log.state.removedMembers.isEmpty && log.state.joinTokens == before.joinTokens)
        #expect(try log.reloaded() == log.state)
    }

    @Test("a restore keeps an ephemeral token, and a revocation ends it", arguments: [true, false])
    func ending(isRestore: Bool) throws {
        var log = withEphemeralVerifiers()
        var other = token(Admission())
        other.id = "t2"
        #expect(log.apply(other).refusal == .joinTokenExists)
        log.apply(
            isRestore
                ? RebuildCluster(origin: .survivor, member: Fixtures.member(1, name: "m1")) : RemoveJoinToken(id: "t1"))
        #expect(
            log.state.members.count == 1 && log.state.removedMembers.count == 2 && log.state.previousMembers.isEmpty)
        #expect(log.apply(machine(4)).refusal == (isRestore ? nil : .joinTokenUnknown))
        #expect(try log.reloaded() == log.state)
        #expect(log.apply(token(Admission(isEphemeral: true), for: "m9")).refusal == .invalid)
    }

    private func token(_ admission: Admission, for name: String = "m2") -> AddJoinToken {
        var token = Fixtures.joinToken(for: name)
        token.admission = admission
        return token
    }

    private func machine(_ number: UInt64) -> JoinMember {
        var member = Fixtures.member(number, name: "m2-0000000\(number)")
        member.id = MemberID(high: number << 32, low: 0)
        return Fixtures.join("t1", member)
    }

    @Test("a token for two admits two replicas named after it, and a repeated join does not count as a use")
    func several() throws {
        var log = Log.founded()
        log.apply(token(Admission(replicas: 2)))
        #expect(log.apply(Fixtures.join()).refusal == .joinTokenMismatch)
        for number: UInt64 in [2, 2, 3] {
            #expect(log.apply(machine(number)).refusal == nil)
            #expect(try log.reloaded() == log.state)
        }
        #expect(log.apply(machine(4)).refusal == .joinTokenUsed)
        #expect(log.state.members.values.count { $0.role == .replica } == 2)
    }

    @Test("a use count out of range, or a name too long for the machine suffix, is rejected")
    func limits() {
        var log = Log.founded()
        for count: Int64 in [0, 1_025] { #expect(log.apply(token(Admission(replicas: count))).refusal == .invalid) }
        #expect(log.apply(token(Admission(replicas: 2), for: String(repeating: "a", count: 56))).refusal == .invalid)
        #expect(log.apply(token(Admission(replicas: 1_024), for: String(repeating: "a", count: 55))).refusal == nil)
    }

    @Test("a verifier never gets a vote, an address or a data key")
    func verifier() throws {
        var log = Log.founded()
        let id = Fixtures.memberID(2)
        log.apply(token(Admission(isForVerifiers: true)))
        log.apply(Fixtures.join())
        #expect(log.state.members[id]?.addresses == [] && log.state.members[id]?.role == .replica)
        let changes: [any Change] = [
            ChangeMember(id, role: .voter), ChangeMember(id, role: .automatic), ChangeMember(id, addresses: ["h:1"]),
            ChangeMemberAddresses(member: id, addresses: ["h:1"]),
        ]
        for change in changes { #expect(log.apply(change).refusal == .memberRole) }
        #expect(log.apply(Fixtures.rotation(members: [1, 2], signing: ["k0"])).refusal == .dataKeyChanged)
        #expect(log.apply(Fixtures.rotation(members: [1], signing: ["k0"])).refusal == nil)
        #expect(try log.reloaded() == log.state)
    }
}
