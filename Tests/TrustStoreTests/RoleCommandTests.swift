import HashTreeCollections
import Notation
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("Roles in the log")
struct RoleCommandTests {
    private static let limits = RoleLimits(
        allow: [.tokens, .certificates, .revoke, .audit, .backup], subjects: ["shop/*"], scopes: ["shop:*"],
        audiences: ["shop"], projects: ["p*"], secondsMax: Fixtures.hour)

    /// A cluster with the role `shop`, and an actor that acts through it.
    private func withRole(_ limits: RoleLimits = Self.limits) throws -> (log: Log, holder: Actor) {
        var log: Log = Log.founded()
        log.apply(PutRole(name: "shop", newID: "r1", limits: limits))
        var holder = Actor(id: "portal", method: "token", address: nil)
        holder.role = ActingRole(try #require(log.state.role(named: "shop")))
        return (log, holder)
    }

    private static func token(_ id: String, subject: String = "shop/a", seconds: Int64 = Fixtures.hour) -> RecordToken {
        var token = RecordToken(
            id: id, name: id, subject: subject, scopes: ["shop:read"], keyID: "k0", issuedAt: Fixtures.startSeconds,
            expiresAt: Fixtures.startSeconds + seconds)
        token.audiences = ["shop"]
        return token
    }

    private static func issued(_ digit: String, _ edit: (inout IssueCertificate) -> Void = { _ in }) -> IssueCertificate
    {
        var issued: IssueCertificate = Fixtures.issued(digit)
        issued.entry.name = "shop/\(digit)"
        issued.entry.isRestricted = true
        issued.entry.projects = ["p1"]
        edit(&issued)
        return issued
    }

    private static func addToken(_ id: String = "o1") -> NewAddToken {
        var token: NewAddToken = Fixtures.addToken(id)
        token.name = "shop/guest"
        return token
    }

    @Test("a pattern matches exactly what the same pattern of an issuer rule matches")
    func patterns() {
        var random = SplitMix64(seed: 1)
        func text(_ parts: [String]) -> String {
            (0..<Int.random(in: 0...4, using: &random)).map { _ in parts.randomElement(using: &random) ?? "" }.joined()
        }
        var matchCount: Int = 0
        for _ in 0..<5_000 {
            let pattern = text(["a", "/", "*", "*", "é", "\u{301}"])
            let value = text(["a", "/", "é", "e", "\u{301}", "*"])
            let matches: Bool = RolePattern.matches(value, anyOf: [pattern])
            #expect(matches == ClaimPattern(pattern).matches(value), "\(pattern) \(value)")
            matchCount += matches ? 1 : 0
        }
        #expect(matchCount > 200)
    }

    @Test(
        "a scope pattern that could match a standard scope or a role is rejected",
        arguments: ["*", "**", "adm*", "admin", "role:*", "role:shop", "r*:x", ":*", "a b", ""])
    func scopePatterns(pattern: String) {
        var limits: RoleLimits = Self.limits
        limits.scopes = [pattern]
        var log: Log = Log.founded()
        #expect(log.apply(PutRole(name: "shop", newID: "r1", limits: limits)).refusal == .invalid)
    }

    @Test("an update is validated together with the limits that it leaves unchanged")
    func updates() throws {
        var (log, _) = try withRole()
        let version: LogIndex = try #require(log.state.roles["r1"]).version
        var update = PutRole(name: "shop")
        #expect(log.apply(update).refusal == nil && log.state.roles["r1"]?.version == version)
        update.audiences = []
        #expect(log.apply(update).refusal == .invalid)
        update.allow = [.audit]
        update.expectedVersion = version
        #expect(log.apply(update).refusal == nil && log.state.roles["r1"]?.limits.subjects == ["shop/*"])
        #expect(log.apply(update).refusal == .roleChanged)
        #expect(log.apply(RemoveRole(name: "shop", expectedVersion: version)).refusal == .roleChanged)
        #expect(try log.reloaded() == log.state)
    }

    @Test("the number of roles and of their patterns is limited")
    func counts() throws {
        var log: Log = Log.founded()
        var limits: RoleLimits = RoleLimits(allow: [.revoke], subjects: (0...RoleLimits.patternsMax).map { "s\($0)" })
        #expect(log.apply(PutRole(name: "r", newID: "r", limits: limits)).refusal == .invalid)
        limits.subjects = ["s"]
        for number in 0...RoleRecord.countMax {
            let refusal: RefusalCode? = log.apply(PutRole(name: "r\(number)", newID: "\(number)", limits: limits))
                .refusal
            #expect(refusal == (number < RoleRecord.countMax ? nil : .limitReached))
        }
    }

    @Test("a role with every permission can make none of the administrators' changes", arguments: Fixtures.allBodies)
    func otherChanges(change: any Change) throws {
        var (log, holder) = try withRole()
        #expect(log.apply(change, by: holder).refusal == .roleForbids)
    }

    @Test("a change is checked against the role as it is when the change is applied")
    func checkedWhenApplied() throws {
        let (start, holder) = try withRole()
        var whole = RevokeToken(tokenID: "j9", expiresAt: nil, reason: nil)
        whole.verifiedSubject = "shop/a"
        let changes: [any Change] = [
            Self.token("j1"), Self.issued("a"), Self.addToken(), Revoke(.subject("shop/a", before: nil), reason: nil),
            whole,
            NoteIssuedToken(tokenID: "j2", subject: "shop/a", scopes: [], audiences: ["shop"], expiresAt: 9),
        ]
        var narrowing = PutRole(name: "shop")
        narrowing.subjects = ["shop/b"]
        let replacement: [any Change] = [
            RemoveRole(name: "shop"), PutRole(name: "shop", newID: "r2", limits: Self.limits),
        ]
        for change in changes {
            for earlier in [[], [narrowing], replacement] as [[any Change]] {
                var log: Log = start
                for step in earlier { log.apply(step) }
                #expect(
                    log.apply(change, by: holder).refusal == (earlier.isEmpty ? nil : .roleForbids),
                    "\(change.kind.name)")
                #expect(try log.reloaded() == log.state)
            }
        }
    }

    @Test("the log refuses what exceeds a role, even if the proposing member did not")
    func exceeding() throws {
        var (log, holder) = try withRole()
        log.apply(Self.token("theirs", subject: "billing"))
        log.apply(Self.issued("f"))
        var disguised = RevokeToken(tokenID: "theirs", expiresAt: nil, reason: nil)
        disguised.verifiedSubject = "shop/a"
        let changes: [any Change] = [
            Self.token("j1", seconds: Fixtures.hour + 1), disguised, RemoveNamedToken(id: "theirs", reason: nil),
            RevokeTokens([.init(id: "unknown", expiresAt: nil)], reason: nil),
            Self.issued("a") { $0.entry.isRestricted = false }, Self.issued("a") { $0.entry.type = .metrics },
            Self.issued("a") { $0.entry.projects = ["p1", "other"] }, Self.issued("a") { $0.expiresAt += 60 },
            Self.issued("a").entry,
            RemoveCertificate(fingerprint: Fixtures.fingerprint("f"), expectedVersion: nil),
            Revoke(.certificate(fingerprint: Fixtures.fingerprint("e")), reason: nil),
            Revoke(.subject("shop/a", before: nil), reason: SignOuts.reason(issuer: "portal")),
            RecordBackup(memberName: "m1", backupIndex: 1, keyProtection: .passphrase),
        ]
        for change in changes { #expect(log.apply(change, by: holder).refusal == .roleForbids, "\(change)") }
    }

    @Test("an enrollment token adds only what its role allows when it is redeemed")
    func enrollment() throws {
        var (log, holder) = try withRole()
        log.apply(Self.addToken(), by: holder)
        var redemption: RedeemAddToken = Fixtures.redemption()
        #expect(log.apply(redemption).refusal == .roleForbids, "the expiry is unknown")
        redemption.expiresAt = Fixtures.startSeconds + 2 * Fixtures.hour
        #expect(log.apply(redemption).refusal == .roleForbids)
        redemption.expiresAt = Fixtures.startSeconds + Fixtures.hour
        var narrowed: Log = log
        var removed: Log = log
        var narrowing = PutRole(name: "shop")
        narrowing.projects = ["p1"]
        narrowed.apply(narrowing)
        #expect(narrowed.apply(redemption).refusal == .roleForbids)
        removed.apply(RemoveRole(name: "shop"))
        #expect(removed.state.addTokens.isEmpty)
        #expect(
            log.apply(redemption).refusal == nil && log.state.certificates[Fixtures.fingerprint("c")]?.roleID == "r1")
    }

    @Test("a role cannot remove its certificate after an administrator has lifted the restriction")
    func promotedCertificate() throws {
        var (log, holder) = try withRole()
        for digit in ["a", "b"] { log.apply(Self.issued(digit), by: holder) }
        log.apply(ChangeCertificate(fingerprint: Fixtures.fingerprint("a"), isRestricted: false))
        let refusals: [RefusalCode?] = ["a", "b"].map {
            log.apply(RemoveCertificate(fingerprint: Fixtures.fingerprint($0), expectedVersion: nil), by: holder)
                .refusal
        }
        #expect(refusals == [.roleForbids, nil])
    }

    @Test("with half of the revocations used, a role is refused and an administrator is not", .long)
    func revocationQuota() throws {
        var (log, holder) = try withRole()
        for number in 1..<StateLimits.broadRevocationsMax / 2 {
            let record = BroadRevocationRecord(target: .subject("shop/\(number)", before: 1), roleID: holder.role?.id)
            log.insert(record)
        }
        func revocation(_ subject: String) -> Revoke { Revoke(.subject(subject, before: nil), reason: nil) }
        #expect(log.apply(revocation("shop/last"), by: holder).refusal == nil)
        #expect(log.apply(revocation("shop/more"), by: holder).refusal == .roleShareFull)
        let repeated = log.apply(revocation("shop/last"), by: holder, after: 2_000)
        #expect(repeated.refusal == .roleShareFull, "each revocation of a subject has its own entry")
        log.apply(Self.issued("a"), by: holder)
        let replacement = ChangeCertificate.Replacement(
            fingerprint: Fixtures.fingerprint("b"), certificate: [1],
            formerUntil: Fixtures.startSeconds + Fixtures.hour, allowance: .until(0))
        #expect(
            log.apply(ChangeCertificate(fingerprint: Fixtures.fingerprint("a"), replacement: replacement)).refusal
                == .roleShareFull)
        #expect(log.apply(revocation("shop/more")).refusal == nil)
    }

    @Test("tokens of a removed role give up their room", .slow)
    func tokenQuota() throws {
        var (log, holder) = try withRole()
        log.apply(PutRole(name: "other", newID: "r2", limits: Self.limits))
        for number in 0..<log.state.namedTokensMax / 2 {
            let record = NamedTokenRecord(
                token: Self.token("t\(number)"), roleID: number == 0 ? "r2" : "r1")
            log.insert(record)
        }
        #expect(log.apply(Self.token("j1"), by: holder).refusal == .roleShareFull)
        log.apply(RemoveRole(name: "other"))
        #expect(log.apply(Self.token("j1"), by: holder).refusal == nil && log.state.namedTokens["t0"] == nil)
        #expect(log.apply(Self.token("j2"), by: holder).refusal == .roleShareFull)
        #expect(log.apply(Self.token("j2")).refusal == nil)
    }
}
