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

@Suite("Each later revocation is in effect after a restore, or is named as undone")
struct RevocationReviewTests {
    private typealias Keys = APIKeyCommandTests

    /// A cluster with one credential of each kind. Its clock is current, as is that of a restore.
    private struct World {
        var log = Log()
        let backup: TrustState

        static let limits = RoleLimits(
            allow: [.tokens, .revoke], subjects: ["*"], scopes: ["orders"], audiences: ["api"], projects: [],
            secondsMax: 0)

        init() throws {
            log.clock = WallClock.nowMilliseconds()
            var client = Fixtures.client(1)
            client.scopes = ["read", "reports"]
            var key = Keys.created(1)
            key.scopes = ["orders", "reports"]
            var renewable = Fixtures.issued("d", through: log.clock / 1_000 + Fixtures.hour)
            renewable.renewsForSeconds = Fixtures.hour
            let changes: [any Change] = [
                Fixtures.founding(keys: [Fixtures.key("k0"), Fixtures.key("k1", .edDSA)]),
                RaiseFeatureLevel(TrustState.featureLevel), key, Keys.created(5), client, Fixtures.certificate("a"),
                renewable, Fixtures.authority("c"), PutRole(name: "shop", newID: "r1", limits: Self.limits),
                Fixtures.issuer(), AddIssuerRule(Fixtures.rule, to: "github"), Fixtures.imported("i1"),
            ]
            for change in changes { try #require(log.apply(change).refusal == nil, "\(change.kind.name)") }
            backup = log.state
        }

        mutating func apply(_ changes: [any Change]) throws {
            for change in changes { try #require(log.apply(change).refusal == nil, "\(change.kind.name)") }
        }

        mutating func importList(number: String, at time: Int64 = Fixtures.startSeconds, _ serials: [[UInt8]]) throws {
            let contents = Fixtures.list(number, at: time, count: Int64(serials.count))
            try apply([BeginRevocationList(authority: Fixtures.fingerprint("c"), contents: contents)])
            let id = RevocationListRecord.id(LogIndex(log.index))
            try apply([Fixtures.serials(id, serials), CommitRevocationList(id: id)])
        }

        /// The facts that a restore of `target` names, and its state and remaining facts with --keep-revocations.
        func restore(_ target: TrustState? = nil) throws -> (named: [String], state: TrustState, left: [String]) {
            let comparison = RevocationComparison(before: backup, after: log.state, sinceIndex: backup.lastCommandIndex)
            var rebuilding = try makeRebuilding(of: target ?? backup)
            let missing = comparison.missing(in: rebuilding.state, now: WallClock.nowSeconds())
            rebuilding.remedy(missing)
            let left = comparison.missing(in: rebuilding.state, now: WallClock.nowSeconds())
            return (missing.map(\.fact), rebuilding.state, left.map(\.fact))
        }
    }

    private static func edit(_ set: (inout APIKeyEdit) -> Void) -> EditAPIKeys {
        var edit = APIKeyEdit(of: NamedTokenRecord(token: Keys.created(1)))
        set(&edit)
        return EditAPIKeys([edit])
    }

    private static func renewal(isForced: Bool) -> RenewCertificate {
        var renewal = RenewCertificate(
            fingerprint: Fixtures.fingerprint("d"), newFingerprint: Fixtures.fingerprint("e"), certificate: [5],
            serial: [6], expiresAt: WallClock.nowSeconds() + Fixtures.hour)
        renewal.terms.isForced = isForced
        renewal.terms.isForNewAuthority = !isForced
        return renewal
    }

    private struct Case: Sendable, CustomTestStringConvertible {
        let testDescription: String
        let changes: [any Change]
        let isInEffect: @Sendable (TrustState) -> Bool

        init(_ fact: String, _ changes: any Change..., isInEffect: @escaping @Sendable (TrustState) -> Bool) {
            testDescription = fact
            self.changes = changes
            self.isInEffect = isInEffect
        }
    }

    private static let keyID = Keys.hash(1).tokenID
    private static let clientID = Fixtures.client(1).id

    private static let cases: [Case] = [
        Case("of ann was revoked", RemoveNamedToken(id: keyID, reason: nil)) { $0.revokedTokens.contains(keyID) },
        Case("the token j9 was revoked", RevokeToken(tokenID: "j9", expiresAt: nil, reason: nil)) {
            $0.revokedTokens.contains("j9")
        },
        Case("the subject ann was revoked", Revoke(.subject("ann", before: nil), reason: nil)) { state in
            state.namedTokens[keyID].map(state.isRevoked(apiKey:)) == true
        },
        Case("everything that was issued", Revoke(.everything(before: nil), reason: nil, keepsAPIKeys: true)) {
            $0.revocationOfEverything(forAPIKey: false) != nil && $0.revocationOfEverything(forAPIKey: true) == nil
        },
        Case(
            "the descendants of laptop",
            RevokeDescendants([.init(name: "laptop", principal: "AAAAAAAAAAAAAAAA", since: 5)], reason: nil)
        ) { $0.descendantRevocations(of: "AAAAAAAAAAAAAAAA").first?.periods.first?.since == 5 },
        Case("ann was suspended", SuspendSubject("ann", reason: nil)) { $0.suspension(of: "ann") != nil },
        Case("was rotated", Keys.rotation(of: 1, to: 2, overlap: 0)) {
            $0.apiKey(withHash: Keys.hash(2))?.apiKey?.previousSecrets == []
        },
        Case("was rotated", Keys.rotation(of: 1, to: 2, overlap: 600)) {
            $0.apiKey(withHash: Keys.hash(2))?.apiKey?.previousSecrets.map(\.hash) == [Keys.hash(1)]
        },
        Case("was rotated", ImportKeyRotations.parts(of: [importedRotation])[0]) {
            $0.namedTokens[keyID]?.apiKey?.hash == Keys.hash(2) && $0.namedTokens[keyID]?.apiKey?.previousSecrets == []
        },
        Case("was disabled", edit { $0.isDisabled = true }) { $0.namedTokens[keyID]?.apiKey?.disabled != nil },
        Case("lost the scopes reports", edit { $0.scopes = ["orders", "new"] }) {
            $0.namedTokens[keyID]?.scopes == ["orders"]
        },
        Case("was set to expire", edit { $0.expiresAt = 4_000_000_000 }) {
            $0.namedTokens[keyID]?.expiresAt == 4_000_000_000
        },
        Case("(app 1) was removed", RemoveOAuthClient(id: clientID)) { $0.oauthClients.isEmpty },
        Case(
            "(app 1) was rotated",
            ChangeOAuthClient(id: clientID, secret: .init(hash: Fixtures.secretHash(2), formerSeconds: 0))
        ) { $0.oauthClients[clientID]?.secretHashes(at: 0) == [Fixtures.secretHash(2)] },
        Case("lost the scopes read", ChangeOAuthClient(id: clientID, scopes: ["reports", "admin"])) {
            $0.oauthClients[clientID]?.scopes == ["reports"]
        },
        Case("was removed or replaced", RemoveCertificate(fingerprint: Fixtures.fingerprint("a"), expectedVersion: nil))
        {
            $0.certificates[Fixtures.fingerprint("a")] == nil
        },
        Case("(ci) was restricted", ChangeCertificate(fingerprint: Fixtures.fingerprint("a"), isRestricted: true)) {
            $0.certificates[Fixtures.fingerprint("a")]?.isRestricted == true
        },
        Case("may have leaked", renewal(isForced: true)) { $0.certificates[Fixtures.fingerprint("d")] == nil },
        Case(
            "(ci) was revoked", renewal(isForced: false),
            Revoke(.certificate(fingerprint: Fixtures.fingerprint("e")), reason: nil)
        ) { $0.broadRevocations[RevocationTarget.name(ofCertificate: Fixtures.fingerprint("d"))] != nil },
        Case("(CA) was removed", RemoveAuthority(fingerprint: Fixtures.fingerprint("c"))) { $0.authorities.isEmpty },
        Case("(CA) was restricted", ChangeAuthority(fingerprint: Fixtures.fingerprint("c"), isRestricted: true)) {
            $0.authorities[Fixtures.fingerprint("c")]?.isRestricted == true
        },
        Case("got the CRL URL", ChangeAuthority(fingerprint: Fixtures.fingerprint("c"), listURL: "http://h/c.crl")) {
            $0.authorities[Fixtures.fingerprint("c")]?.listURL == "http://h/c.crl"
        },
        Case("the role shop was removed", RemoveRole(name: "shop")) { $0.roles.isEmpty },
        Case("the role shop was narrowed", narrowedRole) { $0.roles["r1"]?.limits.allow == [.tokens] },
        Case("the issuer github was removed", RemoveIssuer(name: "github")) { $0.issuers.isEmpty },
        Case("the rule deploy", RemoveIssuerRule("deploy", of: "github")) { $0.issuers["github"]?.rules == [] },
        Case("withdrew 1 of its keys", ChangeIssuer(name: "github", keys: [Fixtures.issuerKey("k1")])) {
            $0.issuers["github"]?.keys == [Fixtures.issuerKey("k1")]
        },
        Case("the imported key i1", RemoveImportedKey(id: "i1")) { $0.importedKeys.isEmpty },
        Case("the key k1 was revoked", Revoke(.key(kid: "k1"), reason: nil)) {
            $0.signingKeys["k1"]?.state == .retired
        },
    ]

    private static var importedRotation: ImportKeyRotations.Rotation {
        let secret = StoredAPIKey(hash: Keys.hash(2), prefix: nil, lastFour: nil, metadata: nil)
        return ImportKeyRotations.Rotation(of: NamedTokenRecord(token: Keys.created(1)), to: secret)
    }

    private static var narrowedRole: PutRole {
        var change = PutRole(name: "shop")
        change.allow = [.tokens]
        return change
    }

    @Test("it is named, and the option applies it", arguments: cases)
    private func repeating(_ example: Case) throws {
        var world = try World()
        try world.apply(example.changes)
        let (named, state, left) = try world.restore()
        #expect(named.contains { $0.contains(example.testDescription) }, "\(named)")
        #expect(!example.isInEffect(world.backup) && example.isInEffect(state))
        #expect(left == [])
        #expect(try world.restore(world.log.state).named == [])
    }

    @Test("two CRLs have the same effect only if they revoke the same certificates")
    func effectOfList() throws {
        func effects(of serial: UInt8) throws -> [MissingRevocation.Effect] {
            var world = try World()
            try world.importList(number: "1", [[serial]])
            let comparison = RevocationComparison(
                before: world.backup, after: world.log.state, sinceIndex: world.backup.lastCommandIndex)
            return comparison.missing(in: world.backup, now: 0).map(\.effect)
        }
        #expect(try effects(of: 1) == effects(of: 1) && effects(of: 1) != effects(of: 2))
    }

    @Test("a change that could also grant access is only named")
    func manualChanges() throws {
        var world = try World()
        var role = Self.narrowedRole
        role.scopes = ["orders", "more"]
        try world.apply([
            ChangeSettings(SettingsChange([.apiAudience: "required"])), role,
            ChangeIssuer(name: "github", audiences: ["other"]), Self.edit { $0.newSubject = "eve" },
        ])
        let (named, state, left) = try world.restore()
        #expect(named.count == 4 && left == named, "\(named)")
        #expect(state.roles == world.backup.roles && state.issuers == world.backup.issuers)
    }

    @Test("grants, ordinary renewals and reversed revocations are neither named nor applied")
    func harmlessChanges() throws {
        var world = try World()
        try world.apply([Revoke(.subject("ann", before: nil), reason: nil)])
        try world.apply([
            WithdrawRevocation(id: String(world.log.index)), SuspendSubject("bob", reason: nil),
            ResumeSubject("bob", reason: nil), Self.edit { $0.isDisabled = true }, Self.edit { $0.isDisabled = false },
            Self.renewal(isForced: false), Keys.created(7), Fixtures.certificate("b"), Fixtures.client(2),
        ])
        #expect(try world.restore().named == [])
    }

    @Test("a CRL is applied, and the certificates that only the restored history has listed stay revoked")
    func revocationList() throws {
        var world = try World()
        var restored = world
        try restored.importList(number: "1", [[1], [2]])
        try world.importList(number: "2", [[2], [3]])
        let (named, state, left) = try world.restore(restored.log.state)
        #expect(named.count == 1 && named[0].hasSuffix("revoked 1 more certificate") && left == [])
        let list = try #require(state.revocationList(ofAuthority: Fixtures.fingerprint("c")))
        #expect(list.contents.number == "2" && state.serials(of: list).groups.map(\.bytes) == [[1, 2, 3]])

        // An older CRL adds its revocations, but does not replace a newer one.
        let reverse = try restored.restore(world.log.state)
        let kept = try #require(reverse.state.revocationList(ofAuthority: Fixtures.fingerprint("c")))
        #expect(reverse.left == [] && kept.contents.number == "2")
        #expect(reverse.state.serials(of: kept).groups.map(\.bytes) == [[1, 2, 3]])
    }

    @Test("a restore below level 9 keeps a later list with its reasons, and the revocation of a CA")
    func lastingRevocations() throws {
        var earlier = Log.founded(level: 8)
        earlier.apply(Fixtures.authority("c"))
        var world = try World()
        try world.apply([LastingRevocationTests.begin(of: Fixtures.fingerprint("c"))])
        try world.apply(LastingRevocationTests.upload(at: world.log.index, in: world.log.state))
        try world.apply([LastingRevocationTests.revocation])

        let comparison = RevocationComparison(
            before: world.backup, after: world.log.state, sinceIndex: world.backup.lastCommandIndex)
        var rebuilding = try makeRebuilding(of: earlier.state)
        rebuilding.repeatRevocations(of: comparison)
        let state = rebuilding.state
        let list = try #require(state.revocationList(ofAuthority: Fixtures.fingerprint("c")))
        #expect(
            rebuilding.missing(comparison).isEmpty && state.revocations(in: list) == LastingRevocationTests.revocations)
        #expect(state.authorityRevocations.map(\.authority) == [LastingRevocationTests.revocation.authority])
    }

    @Test("the revocations that a restored CA has lost stay in effect", arguments: [false, true])
    func restoredAuthority(hasFurtherList: Bool) throws {
        var world = try World()
        let authority = try #require(world.log.state.authorities[Fixtures.fingerprint("c")])
        try world.importList(number: "7", [[1], [2]])
        let target = world.log.state
        var contents = Fixtures.list("3", at: Fixtures.startSeconds + 1)
        contents.followsRestore = true
        try world.apply([BeginRevocationList(authority: authority.fingerprint, contents: contents)])
        let id = RevocationListRecord.id(LogIndex(world.log.index))
        var commit = CommitRevocationList(id: id)
        commit.retainedFor = authority.identity
        try world.apply([Fixtures.serials(id, [[1], [3]]), commit])
        if hasFurtherList { try world.importList(number: "4", at: Fixtures.startSeconds + 2, [[1], [3]]) }

        let (_, state, left) = try world.restore(target)
        let lists = state.revocationLists.values.sorted { $0.id < $1.id }
        #expect(left == [] && lists.map(\.state) == [.active])
        #expect(lists.map { state.serials(of: $0).groups.map(\.bytes) } == [[[1, 2, 3]]])
    }

    @Test("a later CRL applies although the CA's first one was the mistake")
    func afterMistakenFirstList() throws {
        var world = try World()
        try world.importList(number: "1", [[1], [2]])
        let mistaken = world.log.state
        try world.importList(number: "2", [[1], [2]])
        let comparison = RevocationComparison(
            before: mistaken, after: world.log.state, sinceIndex: mistaken.lastCommandIndex)
        #expect(comparison.missing(in: world.backup, now: 0).map(\.hasRemedy) == [true])
    }

    @Test("a newer CRL revokes a certificate again that the restored history has released")
    func revokedAfterRelease() throws {
        var world = try World()
        try world.importList(number: "1", [[1], [2]])
        let fork = world.log.state
        var restored = world
        try restored.importList(number: "2", [[2]])
        try world.importList(number: "3", [[1], [2]])
        var rebuilding = try makeRebuilding(of: restored.log.state)
        rebuilding.repeatRevocations(
            of: RevocationComparison(before: fork, after: world.log.state, sinceIndex: fork.lastCommandIndex))
        let list = try #require(rebuilding.state.revocationList(ofAuthority: Fixtures.fingerprint("c")))
        #expect(rebuilding.state.serials(of: list).groups.map(\.bytes) == [[1, 2]])
    }

    @Test("a key that both histories rotated keeps the restored secret, and loses the common one")
    func rotatedTwice() throws {
        var world = try World()
        var restored = world
        try restored.apply([Keys.rotation(of: 1, to: 3, overlap: 600)])
        try world.apply([Keys.rotation(of: 1, to: 2, overlap: 0)])
        let key = try world.restore(restored.log.state).state.namedTokens[Self.keyID]?.apiKey
        #expect(key?.hash == Keys.hash(3) && key?.previousSecrets == [])
    }

    @Test("an imported secret that lost its access to the API does not get it back")
    func verifyingSecret() throws {
        var world = try World()
        try world.apply([Fixtures.verifyingSecret])
        let (named, state, left) = try world.restore()
        #expect(named == ["the imported key i1 lost its access to the API"] && left == [])
        #expect(state.importedKeys["i1"]?.administers == false)
    }

    @Test("the lists of audiences that feature level 9 adds take no access away")
    func listedAudiences() {
        var log = Log.founded(level: 8)
        log.apply(Fixtures.client(1))
        log.apply(Fixtures.issuer())
        let backup = log.state
        log.apply(RaiseFeatureLevel(9))
        #expect(log.state.oauthClients.values.map(\.audiences) == [["**"]])
        let comparison = RevocationComparison(before: backup, after: log.state, sinceIndex: backup.lastCommandIndex)
        #expect(comparison.missing(in: backup, now: 0).map(\.text) == [])
    }

    @Test("every token of a large batch is named and applied")
    func batch() throws {
        var world = try World()
        let ids = (0..<RevokeTokens.countMax + 1).map { "j\($0)" }
        try world.apply(
            [ids.prefix(17), ids.dropFirst(17)].map {
                RevokeTokens($0.map { .init(id: $0, expiresAt: nil) }, reason: nil)
            })
        let (named, state, _) = try world.restore()
        #expect(named == ids.map { "the token \($0) was revoked" } && ids.allSatisfy(state.revokedTokens.contains))
    }

    @Test("a new kind of change that can take access away must be added to the comparison")
    func kinds() {
        let compared: Set<String> = [
            "revoke", "revoke_token", "revoke_tokens", "revoke_descendants", "remove_named_token", "forget_api_keys",
            "rotate_api_key", "import_key_rotations", "edit_api_keys", "suspend_subject", "change_oauth_client",
            "remove_oauth_client",
            "change_certificate", "remove_certificate", "renew_certificate", "note_renewal_conflict",
            "change_authority",
            "remove_authority", "commit_revocation_list", "put_role", "remove_role", "change_issuer", "remove_issuer",
            "remove_issuer_rule", "set_issuer_keys", "retire_signing_key", "remove_imported_key", "change_member",
            "remove_member", "remove_join_token", "change_settings", "rotate_data_key", "rotate_authority",
            "end_authority_overlap", "set_server_certificate", "rebuild_cluster", "import_key",
        ]
        // A restore deletes all enrollment tokens. The others affect only what has expired, or the log's time.
        let irrelevant: Set<String> = [
            "remove_add_token", "forget_revocations", "forget_broad_revocations", "forget_issued_certificates",
            "set_time",
        ]
        let removing = Fixtures.allBodies.filter { change in
            if case .kept = change.applied.facts.access { false } else { true }
        }
        #expect(Set(removing.map(\.kind.name)).subtracting(compared).subtracting(irrelevant) == [])
    }
}

func makeRebuilding(of state: TrustState) throws -> Rebuilding {
    var point = AppliedPoint.start
    point.position = LogPosition(term: Term(1), index: state.lastCommandIndex)
    return try Rebuilding(
        after: Replay(state, at: point), hardState: HardState(),
        RebuildCluster(origin: .backup, member: Fixtures.member(99)))
}
