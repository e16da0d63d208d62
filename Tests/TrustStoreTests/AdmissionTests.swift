import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("Join token admission")
struct AdmissionTests {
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

    @Test("verifier tokens and multi-use tokens require feature level 2")
    func level() {
        let admissions = [Admission(), Admission(isForVerifiers: true), Admission(replicas: 2)]
        #expect(admissions.map { token($0).featureLevel } == [1, 2, 2])
    }
}
