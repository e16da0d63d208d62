import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Notation
import Raft
import Storage
import TestTraits
import Testing
import Tokens

@testable import Cluster
@testable import TrustStore

@Suite("A restore drops the mistake, and keeps the revocations around it")
struct RestoreMistakeTests {
    private typealias Keys = APIKeyCommandTests

    private static let keyID = Keys.hash(1).tokenID
    private static let clientID = Fixtures.client(1).id

    /// Restores up to an entry, and returns the revoked token IDs among `a` to `d`.
    private func review(
        _ changes: [any Change], until: UInt64, dropThrough: UInt64? = nil, keeps: Bool = true,
        gapMilliseconds: Int64 = 20_000
    ) throws -> (revoked: [String], review: RevocationReview, state: TrustState) {
        let start: [any Change] = [Fixtures.founding(), RaiseFeatureLevel(TrustState.featureLevel)]
        let history = try RestoredStateTests.History(start + changes, gapMilliseconds: gapMilliseconds).replayed(
            after: 2, until: .index(until))
        var request = RevocationReview.Request()
        request.keepsRevocations = keeps
        request.mistakeEnd = dropThrough
        var rebuilding = try makeRebuilding(of: history.kept.state)
        let review = try RevocationReview(
            request, after: history, hasLimit: true, in: &rebuilding,
            custody: KeyCustody(dataKey: SecretBytes(count: 32), clusterID: "c"), scratch: "")
        return (["a", "b", "c", "d"].filter(rebuilding.state.revokedTokens.contains), review, rebuilding.state)
    }

    private let revocations: [any Change] = ["a", "b", "c", "d"].map {
        RevokeToken(tokenID: $0, expiresAt: nil, reason: nil)
    }

    @Test("only the mistake is dropped, and the restore records how far it has reviewed the history")
    func mistake() throws {
        let kept = try review(revocations, until: 3)
        #expect(kept.revoked == ["a", "c", "d"] && kept.review.repeated.count == 2)
        #expect(kept.review.undone.count == 1 && kept.review.undone[0].hasPrefix("the token b was revoked"))
        #expect(RebuildHistory().lastIndex(reviewedBy: kept.state) == LogIndex(6))

        #expect(try review(revocations, until: 3, dropThrough: 5).revoked == ["a", "d"])
        #expect(throws: StartError.self) { try review(revocations, until: 3, dropThrough: 3) }

        let plain = try review(revocations, until: 3, keeps: false)
        #expect(plain.revoked == ["a"] && plain.review.undone.count == 3)
        #expect(RebuildHistory().lastIndex(reviewedBy: plain.state) == LogIndex(4))
        #expect(RebuildHistory().lastIndex(readBy: plain.state) == LogIndex(6))
    }

    @Test("if the mistake has granted access, the next revocation is kept")
    func mistakenGrant() throws {
        let kept = try review([Fixtures.certificate("a")] + revocations, until: 2)
        #expect(kept.revoked == ["a", "b", "c", "d"] && kept.review.undone == [] && kept.state.certificates.isEmpty)
    }

    @Test("what a history has added and then taken away is also taken from a restored state that has it too")
    func addedToBothHistories() throws {
        let start: [any Change] = [
            Fixtures.founding(), RaiseFeatureLevel(TrustState.featureLevel), Keys.created(1), Fixtures.client(1),
        ]
        func clientRotation(_ secret: UInt8) -> ChangeOAuthClient {
            ChangeOAuthClient(id: Self.clientID, secret: .init(hash: Fixtures.secretHash(secret), formerSeconds: 0))
        }
        let common: [any Change] = [
            Keys.rotation(of: 1, to: 2, overlap: 0), clientRotation(2), Fixtures.certificate("a"),
            Fixtures.authority("c"),
            Fixtures.issuer(), Fixtures.imported("i1"),
        ]
        let other = RestoredStateTests.History(
            start + common + [
                Keys.rotation(of: 1, to: 3, overlap: 0), clientRotation(3),
                RemoveCertificate(fingerprint: Fixtures.fingerprint("a"), expectedVersion: nil),
                RemoveAuthority(fingerprint: Fixtures.fingerprint("c")), RemoveIssuer(name: "github"),
                RemoveImportedKey(id: "i1"),
            ])
        let fork = try other.backup(at: start.count)
        let empty = Branch(from: fork, commonIndex: fork.applied.index, droppedThrough: .zero, restored: fork)
        var branch = empty
        try branch.follow(other.entries[start.count...], after: fork)
        var rebuilding = try makeRebuilding(of: other.logs[start.count + common.count].state)

        // A backup alone shows only that the secrets differ.
        var withoutExport = empty
        withoutExport.skip(to: try other.backup(at: other.entries.count))
        #expect(withoutExport.whole.missing(in: rebuilding.state, now: 0).map(\.hasRemedy) == [false, false])

        let missing = branch.whole.missing(in: rebuilding.state, now: 0)
        #expect(missing.count == 6, "\(missing.map(\.text))")
        rebuilding.remedy(missing)
        let state = rebuilding.state
        #expect(state.namedTokens[Self.keyID]?.apiKey?.hash == Keys.hash(3))
        #expect(state.oauthClients[Self.clientID]?.secretHashes(at: 0) == [Fixtures.secretHash(3)])
        #expect(
            state.certificates.isEmpty && state.authorities.isEmpty && state.issuers.isEmpty
                && state.importedKeys.isEmpty)
    }

    @Test("the revocation of an owner is one mistake")
    func ownerRevocation() throws {
        var subject = Revoke(.subject("ci", before: nil), reason: nil)
        subject.group = RevocationGroup(id: "g")
        var certificate = Revoke(.certificate(fingerprint: Fixtures.fingerprint("a")), reason: nil)
        certificate.group = subject.group?.part
        let descendants = RevokeDescendants(
            [.init(name: "ci", principal: "AAAAAAAAAAAAAAAA", since: 0)], reason: nil,
            group: RevocationGroup(id: "g-descendants"))
        let kept = try review([certificate, subject, descendants] + revocations, until: 2)
        #expect(kept.state.descendantRevocations.isEmpty)
        #expect(kept.review.mistakeEnd == 5 && kept.state.broadRevocations.isEmpty && kept.revoked.count == 4)
    }

    @Test("a mistake includes the entries without a group that the same command has written")
    func ungroupedParts() throws {
        let descendants = RevokeDescendants(
            [.init(name: "ci", principal: "AAAAAAAAAAAAAAAA", since: 0)], reason: nil,
            group: RevocationGroup(id: "g-descendants"))
        let byID = RevokeTokens([.init(id: "x", expiresAt: nil)], reason: nil)
        let removal = RemoveOAuthClient(id: Self.clientID)
        var client = Revoke(.subject(Self.clientID, before: nil), reason: nil)
        client.group = RevocationGroup(id: "g")
        var other = Revoke(.subject("ci", before: nil), reason: nil)
        other.group = client.group
        var named = Revoke(.subject("app 1", before: nil), reason: nil)
        named.group = client.group
        let batch = RevokeTokens((0..<RevokeTokens.countMax).map { .init(id: "t\($0)", expiresAt: nil) }, reason: nil)
        let commands: [(mistake: [any Change], later: [any Change])] = [
            ([revocations[0], descendants], []),
            ([revocations[0], descendants, byID, removal, descendants], [byID]),
            ([client, removal], [byID]),
            ([named, removal], []),
            ([other], [removal]),
            ([batch, batch, byID], [byID]),
            ([batch], [RevokeTokens([.init(id: "x", expiresAt: nil)], reason: "leak")]),
            ([revocations[0]], [revocations[1], descendants]),
        ]
        for (mistake, later) in commands {
            let kept = try review([Fixtures.client(1)] + mistake + later, until: 3, gapMilliseconds: 100)
            #expect(kept.review.mistakeEnd == 3 + UInt64(mistake.count), "\(mistake.map(\.kind.name))")
        }
        #expect(try review([batch, byID], until: 2, gapMilliseconds: 4_000).review.mistakeEnd == 3)
    }

    @Test("a revocation that is extended after the mistake lasts as long in the restored state")
    func extendedRevocation() throws {
        let end = max(WallClock.nowSeconds(), Fixtures.startSeconds) + Fixtures.hour
        let ends = [end, end + Fixtures.hour].map { RevokeToken(tokenID: "a", expiresAt: $0, reason: nil) }
        for keeps in [true, false] {
            let kept = try review([ends[0], Fixtures.certificate("a"), ends[1]], until: 3, keeps: keeps)
            #expect(kept.state.revokedTokens["a"]?.expiresAt == ends[keeps ? 1 : 0].expiresAt)
            #expect(kept.review.undone.count == (keeps ? 0 : 1))
        }
    }

    @Test("linked entries belong to the mistake after any pause, and those of other requests do not")
    func linkedEntries() {
        /// The last entry, and then the interleaved ones.
        func extent(_ requests: [(link: String, change: any Change)]) -> [UInt64] {
            let entries = requests.enumerated().map { position, request in
                var actor = Fixtures.actor
                actor.request = request.link
                let proposal = Proposal(
                    requestID: .random(), proposedAfter: .zero, actor: actor, change: request.change)
                let command = Command(proposal, stampedAtMilliseconds: Fixtures.start + Int64(position) * 60_000)
                return Entry(
                    index: LogIndex(UInt64(position + 1)), term: Term(1), kind: .command, payload: command.encode())
            }
            let extent = LoggedRequest.extent(beginningAt: LogIndex(1), in: entries[...], after: TrustState())
            return ([extent.last] + extent.interleaved.sorted()).map(\.rawValue)
        }
        let revocation = revocations[0]
        #expect(extent([("a", revocation), ("a", revocation), ("b", revocation)]) == [2])
        #expect(
            extent([("a", revocation), ("b", Keys.created(1)), ("a", revocation), ("c", Keys.created(2))]) == [3, 2])
        #expect(extent([("a", revocation), ("b", revocation), ("a", revocation)]) == [3, 2])
    }

    @Test("undoing the rename of an issuer keeps what was revoked under its new name")
    func renamedIssuer() throws {
        let changes: [any Change] = [
            Fixtures.issuer("corp"), RemoveIssuer(name: "corp"), Fixtures.issuer("company"),
            Revoke(.subject("company:lee", before: 70), reason: nil), SuspendSubject("company:pat", reason: nil),
        ]
        let state = try review(changes, until: 3).state
        #expect(state.issuers["corp"] != nil && state.suspension(of: "corp:pat") != nil)
        #expect(state.broadRevocations[RevocationTarget.name(ofIssuer: "corp")]?.target.before == 70)
    }

    @Test("another caller's revocation within the mistake stays in effect", arguments: [nil, 6] as [UInt64?])
    func interleavedRevocation(dropThrough: UInt64?) throws {
        var log = RestoredStateTests.History([Fixtures.founding(), RaiseFeatureLevel(TrustState.featureLevel)])
        for (id, caller) in [("a", "alice"), ("b", "bob"), ("c", "alice"), ("d", "bob")] {
            var actor = Actor(id: caller, method: "unix", address: nil)
            actor.request = caller
            log.append(RevokeToken(tokenID: id, expiresAt: nil, reason: nil), by: actor)
        }
        let history = try log.replayed(after: 2, until: .index(2))
        var request = RevocationReview.Request()
        request.keepsRevocations = true
        request.mistakeEnd = dropThrough
        var rebuilding = try makeRebuilding(of: history.kept.state)
        _ = try RevocationReview(
            request, after: history, hasLimit: true, in: &rebuilding,
            custody: KeyCustody(dataKey: SecretBytes(count: 32), clusterID: "c"), scratch: "")
        #expect(["a", "b", "c", "d"].filter(rebuilding.state.revokedTokens.contains) == ["b", "d"])
    }

    @Test("the review of one history says nothing about the entries after a rebuild in another")
    func reviewedHistories() throws {
        var log = Log.founded()
        log.apply(ReviewHistory("original", through: LogIndex(90)))
        let restored = try #require(RebuildHistory(texts: ["1000.42"]))
        #expect(restored.lastIndex(reviewedBy: log.state) == LogIndex(40))
        log.apply(ReviewHistory("1000.42", through: LogIndex(50)))
        log.apply(ReviewHistory("1000.42", through: LogIndex(45)))
        #expect(restored.lastIndex(reviewedBy: log.state) == LogIndex(50))
        #expect(restored.lastIndexes(upTo: LogIndex(50)) == ["original": LogIndex(40), "1000.42": LogIndex(50)])

        for number in 1..<ReviewedHistoryRecord.countMax {
            log.apply(ReviewHistory("h\(number)", through: LogIndex(1)))
        }
        #expect(log.state[ReviewedHistoryRecord.self].count == ReviewedHistoryRecord.countMax)
        #expect(log.state.reviewedIndex(ofHistory: "original") == .zero)
    }
}
