import HashTreeCollections
import Instants
import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("Discovery")
final class DiscoveryTests {
    private var context = Fixtures.context(of: 4, members: 5)
    private var discovery = Discovery(Fixtures.setup(4), seed: 1)
    private var effects = Effects()

    private func dialed() -> [String] { discovery.updatePeers(context).dial.map(\.name) }

    private func search(at milliseconds: Int, reachable: [Int: UInt64] = [:]) -> Bool {
        context.setTime(.milliseconds(milliseconds))
        return discovery.search(isFresh: context.raft.leader != nil, Fixtures.reports(reachable), context, &effects)
    }

    @Test("the reason by which a member recognizes its removal keeps its released text")
    func removalReason() {
        #expect(
            Lifecycle.removedReason
                == "this member was removed from the cluster; empty its data directory, or move it away, before it joins again"
        )
    }

    @Test("a replica dials only the voters, and a voter dials every member")
    func neighbors() {
        #expect(dialed() == ["m1", "m2", "m3"] && discovery.updatePeers(context).allowed.count == 4)
        context = Fixtures.context(of: 2, members: 5)
        #expect(dialed() == ["m1", "m3", "m4", "m5"])
    }

    @Test("a removed member is not allowed, and is fenced when it connects")
    func removed() {
        context = Fixtures.context(of: 4, members: 5, then: Fixtures.removal(of: 5))
        let allowed = discovery.updatePeers(context).allowed
        #expect(!allowed.contains(Fixtures.id(5)))
        #expect(discovery.peer(withKey: Fixtures.peer(5).publicKey, context) == nil)
        #expect(
            Discovery.objection(toFormerMember: context.state.removedMembers[Fixtures.id(5)])
                == .fenced(Lifecycle.removedReason))
    }

    @Test("a member does not accept its own key")
    func ownKey() { #expect(discovery.peer(withKey: Fixtures.peer(4).publicKey, context) == nil) }

    @Test("a replica that reaches no voter dials other replicas until it is up to date again")
    func fallback() {
        context.raft.leader = nil
        #expect([0, 500].map { search(at: $0) } == [false, true] && dialed().contains("m5"))
        context.raft.leader = Fixtures.id(1)
        #expect(search(at: 600) && !dialed().contains("m5"))
    }

    @Test("a member from a roster is a peer until this member's own state has reached the roster's index")
    func introduction() {
        context.raft.leader = nil
        for milliseconds in [0, 500] { _ = search(at: milliseconds, reachable: [2: 200]) }
        #expect(effects.frames(to: 2) == [.rosterAsked])
        discovery.received(
            PeerRoster(index: LogIndex(200), isCurrent: true, members: [2, 4, 9].map(Fixtures.peer)),
            from: Fixtures.id(2))
        #expect(search(at: 1_000, reachable: [2: 200]) && dialed().contains("m9"))
        #expect(discovery.peer(withKey: Fixtures.peer(9).publicKey, context) == Fixtures.peer(9))
        context.setApplied(200)
        #expect(search(at: 1_020, reachable: [2: 200]) && !dialed().contains("m9"))
    }

    @Test("a roster lists the requester and the leader first, with their advertised addresses")
    func roster() {
        context = Fixtures.context(of: 3, members: 5)
        discovery.received(addresses: ["10.9.9.9:8443"], from: Fixtures.id(1), &effects)
        let roster = discovery.roster(for: Fixtures.id(5), isFresh: true, context)
        #expect(roster.members.map(\.name) == ["m3", "m5", "m1", "m2"] && roster.isCurrent)
        #expect(roster.members[2].addresses == ["10.9.9.9:8443", "10.0.0.1:8443"])
    }

    @Test("new addresses are announced every two seconds, and immediately to a new leader")
    func announcements() {
        var book = AddressBook(own: ["new:1"], announces: true)
        let attempts = [(0, 1), (1_999, 1), (1_999, 2), (3_999, 2)].map { milliseconds, leader in
            book.announcement(
                stored: ["old:1"], leader: Fixtures.id(leader), now: Fixtures.start + .milliseconds(milliseconds))
                != nil
        }
        #expect(attempts == [true, false, true, true])
    }
}
