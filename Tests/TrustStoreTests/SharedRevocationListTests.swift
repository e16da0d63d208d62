import HashTreeCollections
import Raft
import Testing

@testable import TrustStore

@Suite("CRLs that outlive a CA certificate")
struct SharedRevocationListTests {
    private static let old = Fixtures.fingerprint("b")
    private static let new = Fixtures.fingerprint("a")

    /// `Fixtures.allBodies` includes them, so the golden file records their format.
    static var changes: [any Change] {
        [
            failedFetch, removal(heir: new),
            CommitRevocationList(id: "0000000000000003", superseded: ["0000000000000002"]),
        ]
    }

    static var failedFetch: NoteRevocationListFetch {
        var note = NoteRevocationListFetch()
        note.authority = old
        note.url = "http://ca.example/b.crl"
        note.member = "m1"
        note.error = "the server returned status 404"
        return note
    }

    private static func removal(identity: String = "office", heir: String? = nil) -> RemoveAuthority {
        var removal = RemoveAuthority(fingerprint: old)
        removal.identity = identity
        removal.heir = heir
        return removal
    }

    private func addOldCertificate(to log: inout Log) throws {
        log.apply(Fixtures.authority("b"))
        let begun = log.apply(BeginRevocationList(authority: Self.old, contents: Fixtures.list("1")))
        let id = try #require(begun.result?.id)
        log.apply(Fixtures.serials(id, [[1], [2]]))
        log.apply(CommitRevocationList(id: id))
    }

    @Test("the CRL is retained if its heir was removed meanwhile")
    func heirIsGone() throws {
        var log = Log.founded()
        try addOldCertificate(to: &log)
        log.apply(Self.removal(heir: Self.new))
        #expect(log.state.revocationLists.values.map(\.inactiveFor) == ["office"])
    }

    @Test("beyond the limit, the oldest retained CRL is deleted", arguments: [8, 9])
    func retainedLimit(level: Int64) throws {
        var log = Log.founded(level: level)
        let limit = level == 8 ? 64 : StateLimits.retainedRevocationListsMax
        for number in 0...limit {
            try addOldCertificate(to: &log)
            log.apply(Self.removal(identity: "\(number)"))
        }
        let retained = log.state.revocationLists.values.compactMap(\.inactiveFor)
        #expect(retained.count == limit && !retained.contains("0"))
        #expect(log.state.revokedSerials.count == retained.count)
    }

    @Test("a retained CRL is deleted only when an import needs its room")
    func room() throws {
        var log = Log.founded()
        try addOldCertificate(to: &log)
        log.apply(Self.removal())
        for digit in ["a", "c", "d"] {
            #expect(log.state.revokedSerials.count == 1)
            log.apply(Fixtures.authority(digit))
            let largest = Fixtures.list("1", count: Int64(StateLimits.revokedSerialsMax))
            #expect(
                log.apply(BeginRevocationList(authority: Fixtures.fingerprint(digit), contents: largest)).refusal == nil
            )
        }
        #expect(log.state.revokedSerials.isEmpty)
    }

    @Test("a URL from before the upgrade requires no CRL until it changes")
    func earlierURL() {
        var log = Log.founded(level: 6)
        log.apply(Fixtures.authority("b"))
        log.apply(RaiseFeatureLevel(TrustState.featureLevel))
        log.apply(
            ChangeAuthority(fingerprint: Self.old, name: "renamed", overdue: .warn, listURL: Self.failedFetch.url))
        #expect(log.state.authorities[Self.old]?.requiresList == false)
        log.apply(ChangeAuthority(fingerprint: Self.old, listURL: "http://ca.example/new.crl"))
        #expect(log.state.authorities[Self.old]?.requiresList == true)
        log.apply(ChangeAuthority(fingerprint: Self.old, listURL: ""))
        #expect(log.state.authorities[Self.old]?.requiresList == false)
    }

    @Test("a failed fetch is logged once, keeps the CA's version, and applies only to its URL")
    func fetchFailure() throws {
        var log = Log.founded()
        log.apply(Fixtures.authority("b"))
        let version = log.state.authorities[Self.old]?.version
        let note = Self.failedFetch
        log.apply(note)
        let record = try #require(log.state.authorities[Self.old])
        #expect(record.fetchFailure?.error == note.error && record.version == version)
        #expect(NoteRevocationListFetch(error: note.error, fetching: note.url, of: record, by: "m2") == nil)
        let long = try #require(
            NoteRevocationListFetch(
                error: String(repeating: "é\n", count: 2_000), fetching: note.url, of: record, by: "m1"))
        #expect(log.apply(long).refusal == nil)
        log.apply(ChangeAuthority(fingerprint: Self.old, listURL: "http://ca.example/new.crl"))
        log.apply(note)
        #expect(log.state.authorities[Self.old]?.fetchFailure == nil)
    }
}
