import HashTreeCollections
import JOSE
import Notation
import Raft

@testable import TrustStore

/// Generates the commands of the newest golden history. It has every kind of change, and a case for each rule that
/// depends on the feature level.
struct SampleHistory {
    private typealias Keys = APIKeyCommandTests

    private static let principal = "AAAAAAAAAAAAAAAA"
    private static let day: Int64 = 86_400_000

    private(set) var commands: [Command] = []
    private var log = Log()

    init() {
        add(Fixtures.founding())
        // The raise changes these rows.
        add(Fixtures.client(9), Fixtures.issuer("early", issuer: "https://early.example"))
        add(RaiseFeatureLevel(TrustState.featureLevel), after: 5_000)
        addMembers()
        addTokens()
        addKeys()
        addAPIKeys()
        addClients()
        addCertificates()
        addRenewals()
        addAuthorities()
        addIssuers()
        addRoles()
        addPeopleAndTeamClients()
        addRevocations()
        addRandomChanges(seed: UInt64(TrustState.featureLevel), count: 40)
        addRecovery()
    }

    private var now: Int64 { log.clock / 1_000 }
    private var lastID: String { String(log.index) }

    private var tracedActor: Actor {
        var actor = Fixtures.actor
        actor.trace.add(IssuanceTrace.Step(principal: Self.principal, index: LogIndex(1), seconds: now))
        return actor
    }

    private mutating func add(_ changes: any Change..., by actor: Actor? = nil, after milliseconds: Int64 = 1_000) {
        for change in changes {
            log.clock += milliseconds
            let proposal = TrustStore.Proposal(
                requestID: log.nextRequest(), proposedAfter: LogIndex(log.index),
                actor: (actor ?? tracedActor).recorded(for: change),
                change: change)
            let command = Command(proposal, stampedAtMilliseconds: log.clock)
            log.apply(command)
            commands.append(command)
        }
    }

    private mutating func add(all changes: [any Change]) {
        for change in changes { add(change) }
    }

    private mutating func join(_ number: UInt8, as name: String, _ admission: Admission = Admission()) {
        var token = Fixtures.joinToken("t\(number)", for: name, secret: number)
        token.expiresAt = now + Fixtures.hour
        token.admission = admission
        add(token, Fixtures.join("t\(number)", secret: number, Fixtures.member(UInt64(number), name: name)))
    }

    private mutating func remove(_ number: UInt64) {
        let id = Fixtures.memberID(number)
        add(ChangeMember(id, isLeaving: true), RemoveMember(id, keepUntil: now + 400 * 86_400))
    }

    private mutating func addMembers() {
        add(Fixtures.rotation(signing: ["k0"]))
        for number: UInt8 in 2...4 { join(number, as: "m\(number)") }
        join(5, as: "web", Admission(isForVerifiers: true))
        join(6, as: "edge", Admission(isForVerifiers: true))
        let second = Fixtures.memberID(2)
        add(ChangeMemberAddresses(member: second, addresses: ["h:1"]))
        add(RenewMemberCertificate(second, publicKey: Fixtures.member(2).publicKey, certificate: [9]))
        add(Fixtures.joinToken("t9", for: "m9", secret: 9), RemoveJoinToken(id: "t9"))
        add(ForgetVerifiers([Fixtures.memberID(9)], haveStopped: true))
        add(ChangeSettings(SettingsChange([.stalenessPolicy: "serve"])))
        remove(3)
        add(ChangeSettings(SettingsChange([.stalenessPolicy: "refuse"])))
        add(ConfirmStalenessPolicy(endedAt: LogIndex(log.index)))
        add(RecordBackup(memberName: "m1", backupIndex: 7, keyProtection: .plaintext), NoteRequest(["12"]))
    }

    private func sealed(_ byte: UInt8) -> [UInt8] { (log.state.cluster?.dataKeyID ?? []) + [byte] }

    private mutating func addTokens() {
        add(Fixtures.named("j1"), Fixtures.named("j2"), Fixtures.named("j3"))
        add(RevokeToken(tokenID: "j1", expiresAt: 5, reason: nil), RemoveNamedToken(id: "j2", reason: nil))
        add(
            RevokeToken(tokenID: "u1", expiresAt: 5, reason: nil), RevokeToken(tokenID: "u1", expiresAt: 9, reason: nil)
        )
        add(RevokeTokens([RevokeTokens.Token(id: "u2", expiresAt: 5)], reason: nil))
        add(ForgetRevocations(tokenIDs: ["u2"]))
        add(NoteIssuedToken(tokenID: "n1", subject: "ann", scopes: ["orders"], audiences: ["shop"], expiresAt: 9))
        add(ChangeSettings(SettingsChange([.trackUse: false])), ChangeSettings(SettingsChange([.trackUse: true])))
    }

    private mutating func addKeys() {
        var key = Fixtures.key("k1", .edDSA, .pending(activateInSeconds: nil))
        key.sealedPrivateKey = sealed(1)
        add(key, ActivateSigningKey(kid: "k1", retiringSeconds: 60), RetireSigningKey(kid: "k1", retiringSeconds: 0))
        add(Revoke(.key(kid: "k1"), reason: nil), RemoveSigningKey(kid: "k1"))
        func secret(_ id: String) -> ImportKey { ImportKey(id: id, origin: .lotus, name: id, sealedSecret: sealed(2)) }
        add(secret("k1"), secret("i1"), Fixtures.named("j4", key: "i1"), RemoveImportedKey(id: "i1"), secret("i1"))
        add(Revoke(.key(kid: "i1"), reason: nil), secret("i1"))
        for administers in [false, nil, true] {
            var imported = secret("i2")
            imported.administers = administers
            add(imported)
        }
        var authority = Fixtures.newAuthority()
        authority.sealedKey = sealed(3)
        add(authority, EndAuthorityOverlap(former: [7], shown: [9], chain: nil))
        add(
            SetServerCertificate(
                chain: [[1]], sealedKey: sealed(4), isOperators: true, fingerprint: Fixtures.fingerprint("a")))
    }

    private mutating func addAPIKeys() {
        add(all: Keys.changes)
        add(Keys.rotation(of: 1, to: 4, overlap: 600))
        let id = Keys.hash(1).tokenID
        add(NoteUse([UsedCredential(apiKey: id, previousSecret: Keys.hash(2))], on: UTCDay(containing: now)))
        add(all: Keys.edits + ImportedRotationTests.changes + [RecordKeyExport(count: 2)])
        add(Keys.importing([Keys.key(5, subject: "eve"), Keys.key(6)]), Keys.rotation(of: 6, to: 7, overlap: 600))
        add(Revoke(.subject("eve", before: nil), reason: nil), Keys.importing([Keys.key(5, subject: "eve")]))
        add(Keys.importing([Keys.key(8)]), Keys.rotation(of: 8, to: 9, overlap: 600))
        for number in [8, 101] {
            guard let record = log.state.namedTokens[Keys.hash(number).tokenID] else { continue }
            var ending = APIKeyEdit(of: record)
            ending.endsOverlap = true
            add(EditAPIKeys([ending]))
        }
        add(Keys.importing([Keys.key(10)]))
        if let record = log.state.namedTokens[Keys.hash(10).tokenID] {
            var ending = APIKeyEdit(of: record)
            ending.endsOverlap = true
            add(EditAPIKeys([ending]))
        }
        add(RemoveNamedToken(id: Keys.hash(6).tokenID, reason: nil))
        add(RevokeToken(tokenID: id, expiresAt: nil, reason: nil), ForgetAPIKeys(tokenIDs: [id]))
    }

    private mutating func addClients() {
        var client = Fixtures.client(1)
        client.scopes = ["role:shop"]
        add(client, ChangeOAuthClient(id: client.id, name: "renamed"))
        for number: UInt8 in [2, 3] {
            add(ChangeOAuthClient(id: client.id, secret: .init(hash: Fixtures.secretHash(number), formerSeconds: 600)))
        }
        add(RemoveOAuthClient(id: client.id))
        add(all: ClientAudiencesTests.changes + ClientTokenFormatTests.changes)
    }

    private mutating func addCertificates() {
        add(Fixtures.certificate("a"), ChangeCertificate(fingerprint: Fixtures.fingerprint("a"), name: "laptop"))
        add(Fixtures.addToken(), Fixtures.addToken("o2", secret: 2), RemoveAddToken(id: "o2"))
        add(Fixtures.redemption(), by: Actor(id: "guest", method: "token", address: nil))
        add(RemoveCertificate(fingerprint: Fixtures.fingerprint("c"), expectedVersion: nil))
        add(Fixtures.issued("f"), ForgetIssuedCertificates(), Fixtures.clusterList(1))
        add(ReviseClusterList(removed: [], added: [ClusterListEntry(serial: [1], revokedAt: 5)], list: nil))
    }

    private mutating func addRenewals() {
        var renewable = Fixtures.issued("1", through: now + 50)
        renewable.renewsForSeconds = 30
        add(renewable)
        for number: UInt8 in 1...3 {
            let serial = RenewalSerial(
                firstFingerprint: Fixtures.fingerprint("1"), position: RenewalPosition(epoch: 0, count: Int64(number)))
            let renewal = RenewCertificate(
                fingerprint: Fixtures.fingerprint("\(number)"), newFingerprint: Fixtures.fingerprint("\(number + 1)"),
                certificate: [number],
                serial: serial.octets(random: Array(repeating: number, count: RenewalSerial.randomByteCount)),
                expiresAt: now + 80)
            add(renewal, after: 30_000)
        }
        add(NoteRenewalConflict(fingerprint: Fixtures.fingerprint("3")))
        // A superseded certificate gets an entry of its own.
        add(RemoveCertificate(fingerprint: Fixtures.fingerprint("4"), expectedVersion: nil), Fixtures.certificate("3"))
        var edit = ChangeCertificate(fingerprint: Fixtures.fingerprint("3"))
        edit.isRenewable = true
        add(edit)
    }

    /// Returns the ID of the CRL.
    @discardableResult private mutating func addList(_ contents: RevocationListContents) -> String {
        add(BeginRevocationList(authority: Fixtures.fingerprint("b"), contents: contents))
        let id = RevocationListRecord.id(LogIndex(log.index))
        add(Fixtures.serials(id, [[1], [2]]), CommitRevocationList(id: id))
        return id
    }

    private mutating func addAuthorities() {
        let fingerprint = Fixtures.fingerprint("b")
        add(Fixtures.authority("b", name: "laptop"), SharedRevocationListTests.failedFetch)
        let first = addList(Fixtures.list("1"))
        add(BeginRevocationList(authority: fingerprint, contents: Fixtures.list("2")))
        let second = RevocationListRecord.id(LogIndex(log.index))
        add(ReviseRevokedSerials(list: second, base: first, length: 1, start: 0, count: 2, toggled: [2, 3]))
        add(RemoveRevocationList(id: second))
        var narrower = Fixtures.list("3")
        narrower.isForUsersOnly = true
        addList(narrower)
        add(ChangeAuthority(fingerprint: fingerprint, listURL: "https://ca.example/b.crl"))
        add(ChangeAuthority(fingerprint: fingerprint, listURL: "http://ca.example/other.crl"))
        add(Fixtures.authority("d"), RemoveAuthority(fingerprint: Fixtures.fingerprint("d")))
        addLastingRevocations()
    }

    private mutating func addLastingRevocations() {
        typealias Lasting = LastingRevocationTests
        let fingerprint = Fixtures.fingerprint("d")
        var successor = Lasting.successor
        successor.fingerprint = fingerprint
        add(successor, Lasting.begin(of: fingerprint, isStaged: true))
        for change in Lasting.upload(at: log.index, in: log.state) { add(change) }
        add(ActivateRevocationLists(authorities: [fingerprint]), Lasting.revocation)
        // The heir has a list too, so this one is retained.
        var removal = Lasting.removal(of: fingerprint)
        removal.heir = Fixtures.fingerprint("b")
        add(Revoke(.certificate(fingerprint: fingerprint), reason: nil), removal)
    }

    private mutating func addPeopleAndTeamClients() {
        add(all: PersonRecordTests.changes)
        let limits = RoleLimits(allow: [.clients], subjects: ["team/*"], scopes: ["reports"], audiences: ["api"])
        add(PutRole(name: "team", newID: "team", limits: limits))
        var holder = tracedActor
        holder.role = ActingRole(RoleRecord(id: "team", name: "team"))
        var client = NewOAuthClient(
            id: Fixtures.client(7).id, name: "team/a", scopes: ["reports"], secretHash: Fixtures.secretHash(7))
        client.chosenID = "team/a"
        client.audiences = ["api"]
        var namesake = Fixtures.client(8)
        namesake.name = "team/a"
        add(client, by: holder)
        add(namesake, RemoveRole(name: "team"))
    }

    private mutating func addIssuers() {
        add(Fixtures.issuer(), ChangeIssuer(name: "github", audiences: ["b"]), AskForIssuerKeys(of: "github"))
        guard let record = log.state.issuers["github"] else { return }
        add(SetIssuerKeys([Fixtures.issuerKey("k3")], of: record), NoteIssuerFetch(fault: "down", of: record))
        add(AddIssuerRule(Fixtures.rule, to: "github"), RemoveIssuerRule("deploy", of: "github"))
        add(Fixtures.issuer("corp", issuer: "https://corp.example"), RemoveIssuer(name: "corp"))
    }

    private mutating func addRoles() {
        let limits = RoleLimits(
            allow: [.tokens, .certificates, .revoke], subjects: ["**"], audiences: ["x"], projects: ["p*"])
        add(PutRole(name: "shop", newID: "r1", limits: limits))
        guard let role = log.state.roles["r1"] else { return }
        var holder = tracedActor
        holder.role = ActingRole(role)
        var issued = Fixtures.issued("5", through: now + 600)
        issued.entry.isRestricted = true
        issued.entry.projects = ["p1"]
        issued.renewsForSeconds = 600
        add(issued, Revoke(.subject("till", before: nil), reason: nil), by: holder)
        add(PutRole(name: "old", newID: "r2", limits: limits), RemoveRole(name: "old"))
    }

    private mutating func addRevocations() {
        let laptop = Revoke.Target.certificate(fingerprint: Fixtures.fingerprint("a"))
        add(Revoke(.subject("bob", before: 9), reason: nil), Revoke(.subject("bob", before: 5), reason: "again"))
        add(WithdrawRevocation(id: lastID))
        add(Revoke(laptop, reason: nil))
        let ofLaptop = lastID
        add(RevokeDescendants([.init(name: "ops", principal: Self.principal, since: 0)], reason: nil))
        add(WithdrawRevocation(id: lastID), WithdrawRevocation(id: ofLaptop), by: Fixtures.actor)
        add(Revoke(laptop, reason: nil), Revoke(laptop, reason: "again"), by: Fixtures.actor)
        add(
            Revoke(.everything(before: 5), reason: nil), Revoke(.everything(before: 7), reason: nil, keepsAPIKeys: true)
        )
        for change in ReversibleRevocationTests.changes { add(change) }

        let provider = Actor(id: "github", method: SignOuts.method, address: nil)
        let reason = SignOuts.reason(issuer: "github")
        add(Revoke(.session("s1", issuer: "github"), reason: reason), by: provider)
        add(Revoke(.subject("github:ann", before: nil), reason: reason), by: provider)
        add(Revoke(.issuer("github", before: nil), reason: nil))
        add(Revoke(.session("s2", issuer: "github"), reason: reason), by: provider, after: 400 * Self.day)
        add(ForgetBroadRevocations())
    }

    private mutating func addRandomChanges(seed: UInt64, count: Int) {
        let changes = ReplayTests.commands(seed: seed, count: count + 1, kinds: 33).dropFirst().map(\.command.change)
        for change in changes where !(change is RaiseFeatureLevel || change is RebuildCluster || change is SetTime) {
            add(change, by: Fixtures.actor)
        }
    }

    private mutating func addRecovery() {
        add(ChangeSettings(SettingsChange([.stalenessPolicy: "serve"])))
        remove(4)
        add(RebuildCluster(origin: .survivor, member: Fixtures.member(1), revokeBefore: 9), by: Fixtures.actor)
        add(SettlePreviousMembers([Fixtures.memberID(2)], haveStopped: true), ReviewHistory("h", through: LogIndex(9)))
        let actor = Fixtures.actor
        var token = Fixtures.joinToken("t7", for: "edge", secret: 7)
        token.expiresAt = now + Fixtures.hour
        token.admission = Admission(isForVerifiers: true)
        let member = Fixtures.member(7, name: "edge")
        add(token, Fixtures.join("t7", secret: 7, member), RemovePreviousVerifier(named: "web"), by: actor)
        var key = Fixtures.key("k9", .es256, .pending(activateInSeconds: nil))
        key.sealedPrivateKey = sealed(9)
        add(key, MarkTestCopy(id: "copy"), by: actor)
        add(SetTime(seconds: now - 86_400, keyIDs: ["k9"]), by: actor)
    }
}
