import HashTreeCollections
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("API keys in the log")
struct APIKeyCommandTests {
    /// `Fixtures.allBodies` includes them, so the golden file records their format. Each is granted, in this order.
    static let changes: [any Change] = [created(1), rotation(of: 1, to: 2, overlap: 60), importing([key(3)])]

    /// Changes of feature level 5 that are granted after `changes`.
    static let edits: [any Change] = {
        var edit = APIKeyEdit(of: NamedTokenRecord(token: created(1)))
        edit.name = "new"
        edit.scopes = ["reports"]
        edit.audiences = ["b"]
        edit.metadata = []
        edit.lastFour = "1234"
        edit.newSubject = "anna"
        edit.expiresAt = 4_000_000_000
        edit.isDisabled = true
        edit.roleID = ""
        return [
            EditAPIKeys([edit], reason: "plan"), SuspendSubject("ann", reason: nil),
            SuspendSubject("bob", reason: "unpaid"), ResumeSubject("ann", reason: "paid"),
        ]
    }()

    /// The formats of feature level 6. The conditions in them do not match any state.
    static let conditions: [any Change] = {
        var ending = APIKeyEdit(of: NamedTokenRecord(token: created(1)))
        ending.endsOverlap = true
        var addition = AddIssuerRule(Fixtures.rule, to: "github")
        addition.expectedVersion = LogIndex(5)
        var removal = RemoveIssuerRule("deploy", of: "github")
        removal.expectedVersion = LogIndex(5)
        return [RecordKeyExport(count: 2), EditAPIKeys([ending]), addition, removal]
            + conditionalChanges(expecting: [1])
    }()

    private static func conditionalChanges(expecting values: [UInt8]) -> [any Change] {
        var edit = APIKeyEdit(of: NamedTokenRecord(token: created(1)))
        edit.name = "other"
        let changes: [any ConditionalTokenChange] = [
            EditAPIKeys([edit]), rotation(of: 1, to: 9, overlap: 0), RemoveNamedToken(id: hash(1).tokenID, reason: nil),
        ]
        return changes.map { change in
            var conditional = change
            conditional.expectedValues = values
            return conditional
        }
    }

    static func hash(_ number: Int) -> APIKeyHash {
        let bytes = (0..<32).map { UInt8(truncatingIfNeeded: number >> ($0 % 4 * 8)) }
        return APIKeyHash(bytes.span) ?? APIKeyHash()
    }

    static func created(_ number: Int, issuedAt: Int64 = Fixtures.startSeconds) -> RecordToken {
        var token = RecordToken(
            id: hash(number).tokenID, name: "key", subject: "ann", scopes: ["orders"], keyID: "", issuedAt: issuedAt,
            expiresAt: StoredAPIKey.neverExpiresAt)
        token.audiences = ["api"]
        token.apiKey = StoredAPIKey(hash: hash(number), prefix: "crd", lastFour: "abcd", metadata: Array("{}".utf8))
        return token
    }

    static func rotation(of first: Int, to next: Int, overlap: Int64) -> RotateAPIKey {
        RotateAPIKey(
            id: hash(first).tokenID, hash: hash(next), prefix: "crd", lastFour: "wxyz", overlapSeconds: overlap)
    }

    static func key(_ number: Int, subject: String = "bob", expiresAt: Int64 = StoredAPIKey.neverExpiresAt)
        -> ImportAPIKeys.Key
    {
        ImportAPIKeys.Key(
            StoredAPIKey(hash: hash(number), prefix: nil, lastFour: nil, metadata: nil), name: "old", subject: subject,
            scopes: ["orders"], audiences: ["api"], expiresAt: expiresAt)
    }

    static func importing(_ keys: [ImportAPIKeys.Key]) -> ImportAPIKeys { ImportAPIKeys.parts(of: keys)[0] }

    @Test("a conditional change fails if the key has changed", arguments: 0..<3)
    func condition(position: Int) throws {
        var log = Log.founded()
        log.apply(Self.created(1))
        let before = try #require(log.state.namedTokens[Self.hash(1).tokenID]).editableValues
        log.apply(Self.rotation(of: 1, to: 2, overlap: 60))
        #expect(log.apply(Self.conditionalChanges(expecting: before)[position]).refusal == .versionChanged)
        var record = try #require(log.state.namedTokens[Self.hash(1).tokenID])
        // A use is not a change.
        record.lastUsedOn = UTCDay(containing: Fixtures.startSeconds)
        record.token.apiKey?.previousSecrets[0].lastUsedOn = record.lastUsedOn
        #expect(log.apply(Self.conditionalChanges(expecting: record.editableValues)[position]).refusal == nil)
    }

    @Test("the log rejects a key without an audience, or with access to the cluster")
    func grant() {
        var log = Log.founded()
        for scope in ["read", "write", "sign", "admin", "role:shop"] {
            var token = Self.created(1)
            token.scopes = [scope]
            #expect(log.apply(token).refusal == .invalid)
        }
        var token = Self.created(1)
        token.audiences = []
        #expect(log.apply(token).refusal == .invalid && !log.state.hasAPIKeys)
    }

    @Test("the secrets in their overlaps are found after several rotations, also after a restart")
    func rotations() throws {
        var log = Log.founded()
        log.apply(Self.importing([Self.key(1)]))
        for next in 2...4 { #expect(log.apply(Self.rotation(of: 1, to: next, overlap: 60)).refusal == nil) }
        #expect(try log.reloaded() == log.state)
        #expect((2...4).map { log.state.apiKey(withHash: Self.hash($0)) != nil } == [true, true, true])
        log.apply(Self.rotation(of: 1, to: 5, overlap: 0))
        #expect((3...5).map { log.state.apiKey(withHash: Self.hash($0)) != nil } == [false, false, true])
    }

    @Test("an overlap never shortens an earlier one, up to a limit, and each secret has its own last use")
    func overlaps() throws {
        var log = Log.founded()
        log.apply(Self.created(1))
        let last = StateLimits.previousSecretsMax + 1
        for next in 2...last {
            #expect(log.apply(Self.rotation(of: 1, to: next, overlap: next == 2 ? 9_000 : 60)).refusal == nil)
        }
        #expect(log.apply(Self.rotation(of: 1, to: 99, overlap: 60)).refusal == .overlapsFull)
        #expect((1...last).allSatisfy { log.state.apiKey(withHash: Self.hash($0)) != nil })
        log.apply(Self.rotation(of: 1, to: 99, overlap: 60), after: 100_000)
        let day = UTCDay(containing: Fixtures.startSeconds)
        log.apply(NoteUse([UsedCredential(apiKey: Self.hash(1).tokenID, previousSecret: Self.hash(1))], on: day))
        let secrets = try #require(log.state.apiKey(withHash: Self.hash(99))?.apiKey?.previousSecrets)
        #expect(secrets.map(\.hash) == [Self.hash(last), Self.hash(1)] && secrets.map(\.lastUsedOn) == [nil, day])
        #expect(try log.reloaded() == log.state)
    }

    @Test("a table that is full of keys still has room for an admin token", .long)
    func fullTable() {
        var log = Log.founded()
        var record = NamedTokenRecord(token: Self.created(0))
        var state = log.state
        record.token.apiKey?.prefix = nil
        for number in 0..<StateLimits.namedTokensMax {
            record.token.id = String(number)
            record.createdAt = Int64(number)
            record.put(into: &state)
        }
        var admin = Fixtures.named("admin")
        admin.scopes = ["admin"]
        let refusals = [Self.created(1), admin].map { change in
            let proposal = Proposal(
                requestID: log.nextRequest(), proposedAfter: LogIndex(log.index), actor: Fixtures.actor, change: change)
            return state.applying(Command(proposal, stampedAtMilliseconds: Fixtures.start), at: LogIndex(log.index + 1))
                .refusal
        }
        #expect(refusals == [.limitReached, nil])
    }

    @Test("a rotation does not move a key out of a revocation of its issuer's descendants")
    func rotationAfterRevocation() {
        var log = Log.founded()
        var actor = Fixtures.actor
        let principal = "AAAAAAAAAAAAAAAA"
        actor.trace.add(.init(principal: principal, index: LogIndex(log.index), seconds: Fixtures.startSeconds))
        log.apply(Self.created(1), by: actor)
        log.apply(RevokeDescendants([.init(name: "laptop", principal: principal, since: 0)], reason: nil))
        actor.trace.add(.init(principal: principal, index: LogIndex(log.index + 1), seconds: Fixtures.startSeconds))
        #expect(log.apply(Self.rotation(of: 1, to: 2, overlap: 0), by: actor).refusal == .apiKeyEnded)
    }

    @Test("an import never brings back a key that was revoked, deleted or rotated")
    func secondImport() throws {
        var log = Log.founded()
        let soon = Fixtures.startSeconds + 60
        let first = log.apply(
            Self.importing([Self.key(1, expiresAt: soon), Self.key(2), Self.key(3), Self.key(4, expiresAt: 1)]))
        #expect(first.result.map(ImportAPIKeys.counts) == [3, 0, 0, 1])
        log.apply(RemoveNamedToken(id: Self.hash(1).tokenID, reason: nil))
        log.apply(Self.rotation(of: 2, to: 9, overlap: 0))
        log.apply(Revoke(.subject("eve", before: nil), reason: nil))
        log.apply(ForgetRevocations(tokenIDs: [Self.hash(1).tokenID]), after: 3_600_000)
        let before = log.state.namedTokens
        let second = log.apply(Self.importing([Self.key(1), Self.key(2), Self.key(3), Self.key(5, subject: "eve")]))
        #expect(second.result.map(ImportAPIKeys.counts) == [0, 2, 2, 0] && log.state.namedTokens == before)
    }

    @Test("keys of any size are divided into changes that fit into a log entry")
    func parts() {
        var large = Self.key(0)
        large.audiences = Array(repeating: String(repeating: "\"", count: 512), count: 16)
        let keys = (1...1_200).map { Self.key($0) } + Array(repeating: large, count: 40)
        let parts = ImportAPIKeys.parts(of: keys)
        #expect(parts.flatMap(\.keys) == keys)
        for part in parts {
            #expect(part.keys.count <= ImportAPIKeys.countMax)
            #expect(RecordEncoder.encode(part).count <= TrustStore.Proposal.encodedBytesMax - (32 << 10))
        }
    }

    @Test("setting the time back keeps the keys from the wrong time revoked")
    func timeSetBack() {
        var log = Log.founded()
        log.apply(Self.created(1, issuedAt: Fixtures.startSeconds + 86_400), after: 86_400_000)
        log.clock = Fixtures.start
        #expect(log.apply(SetTime(seconds: Fixtures.startSeconds, keyIDs: ["k0"])).refusal == nil)
        let cutoff = log.state.broadRevocations[RevocationTarget.nameOfEverything]?.target.before
        #expect(cutoff != nil && log.state.namedTokens[Self.hash(1).tokenID]?.issuedAt == cutoff)
    }

    @Test("a list through an index equals the filtered whole list, from any place and in both directions")
    func indexes() throws {
        var log = Log.founded()
        for batch in 0..<4 {
            log.apply(Self.importing((1...30).map { Self.key(batch * 30 + $0, subject: "s\($0 % 3)") }), after: 1_000)
        }
        #expect(try log.reloaded() == log.state)
        for isNewestFirst in [false, true] {
            let all = Array(log.state.tokensByCreation(newestFirst: isNewestFirst))
            for (position, last) in all.enumerated() {
                let found = log.state.tokens(ofSubject: "s1", after: last, newestFirst: isNewestFirst)
                #expect(found.map(\.id) == all[(position + 1)...].filter { $0.subject == "s1" }.map(\.id))
            }
        }
        #expect(log.state.oneTokenOfEachIssuer.map { Array(log.state.tokens(withIssuerOf: $0)).count } == [120])
    }

    @Test("a token in two rows stops the load, because its indexes would be wrong")
    func repeatedRow() throws {
        let row = try #require(LoadingTests.rows.first { $0.collection == "named_tokens" })
        #expect(throws: StateLoadError.self) { try TrustState.load(LoadingTests.rows + [row]) }
    }

    @Test("the search for obsolete tokens stops at its limit, and takes the oldest")
    func obsoleteLimit() {
        var log = Log.founded()
        log.apply(Self.importing((1...10).map { Self.key($0, expiresAt: Fixtures.startSeconds + Int64($0)) }))
        let found = RoleQuota.obsoleteTokens(in: log.state, at: Fixtures.startSeconds + 100, countMax: 3)
        #expect(found == Set((1...3).map { Self.hash($0).tokenID }))
    }
}
