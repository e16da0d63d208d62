import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("The stored forms that keep a CA's revocations")
struct LastingRevocationTests {
    private static let fingerprint = Fixtures.fingerprint("b")
    private static let identity = "1f:office"

    /// The serial number 1 is revoked, 2 is compromised, and 3 is on hold.
    static var revocations: RevocationSet {
        var set = RevocationSet()
        set.revoked = [PackedSerials(length: 1, bytes: [1])]
        set.compromised = [PackedSerials(length: 1, bytes: [2])]
        set.holds = [[PackedSerials(length: 1, bytes: [3])]]
        return set
    }

    static func begin(of fingerprint: String = fingerprint, isStaged: Bool = false) -> BeginRevocationList {
        var contents = Fixtures.list("1", count: 3)
        contents.hasReasons = true
        contents.deltaPoints = ["http://ca.example/delta.crl"]
        contents.delta = RevocationListDelta(number: "2", thisUpdateAt: 1, nextUpdateAt: 2, hash: contents.hash)
        contents.delta?.count = 1
        contents.deltaDueAt = contents.nextUpdateAt
        var begin = BeginRevocationList(authority: fingerprint, contents: contents)
        begin.merged = MergedCRLs(crls: [contents])
        if isStaged { begin.stagedFor = identity }
        return begin
    }

    /// The entries that follow `begin`.
    static func upload(at index: UInt64, in state: TrustState) -> [any Change] {
        let plan = RevocationListParts.plan(
            revocations.stored, asList: RevocationListRecord.id(LogIndex(index)), in: state)
        return plan.parts + [plan.commit]
    }

    static var successor: NewAuthority {
        var authority = Fixtures.authority("b")
        authority.overdue = .ignoreDelta
        authority.succeedsCheckedKey = true
        return authority
    }

    static var revocation: Revoke {
        var revocation = Revoke(.certificate(fingerprint: Fixtures.fingerprint("e")), reason: nil)
        revocation.authority = identity
        return revocation
    }

    static func removal(of fingerprint: String = fingerprint) -> RemoveAuthority {
        var removal = RemoveAuthority(fingerprint: fingerprint, name: "1f")
        removal.identity = identity
        return removal
    }

    /// `Fixtures.allBodies` includes them, so the golden file records their format.
    static var changes: [any Change] {
        [successor, begin(isStaged: true), ActivateRevocationLists(authorities: [fingerprint]), revocation]
    }

    @Test("a member of the previous release gets none of the new fields")
    func levels() {
        let edit = ChangeAuthority(fingerprint: Self.fingerprint, overdue: .ignoreDelta)
        #expect((Self.changes + [edit]).allSatisfy { $0.featureLevel == 9 })
        #expect(ChangeAuthority(fingerprint: Self.fingerprint, overdue: .warn).isKnown(at: 8))
    }

    @Test("a staged list of a trusted CA revokes for every reason, and becomes active with one further entry")
    func staging() throws {
        var log = Log.founded()
        log.apply(Self.successor)
        log.apply(Self.begin(isStaged: true))
        for change in Self.upload(at: log.index, in: log.state) { try #require(log.apply(change).refusal == nil) }
        let list = try #require(log.state.revocationLists.values.first { _ in true })
        #expect(list.state == .staged && log.state.revocations(in: list) == Self.revocations)
        #expect((0...4).filter { log.state.isListed([$0], in: list) } == [1, 2, 3])
        #expect((0...4).filter { log.state.isListedAsCompromised([$0], in: list) } == [2])

        let unknown = ActivateRevocationLists(authorities: [Self.fingerprint, Fixtures.fingerprint("e")])
        #expect(log.apply(unknown).refusal == .authorityUnknown)
        #expect(log.state.revocationLists.values.map(\.state) == [.staged])
        log.apply(ActivateRevocationLists(authorities: [Self.fingerprint]))
        #expect(log.state.revocationLists.values.map(\.state) == [.active])
    }

    @Test("the removal of a revoked certificate stores its CA in the revocation, from level 9", arguments: [8, 9])
    func removal(level: Int64) {
        var log = Log.founded(level: level)
        log.apply(Fixtures.authority("b"))
        log.apply(Revoke(.certificate(fingerprint: Self.fingerprint), reason: nil))
        log.apply(Self.removal())
        #expect(log.state.authorityRevocations.map(\.authority) == (level == 9 ? [Self.identity] : []))
    }
}
