import HashTreeCollections
import JOSE
import Raft
import Testing

@testable import TrustStore

@Suite("Trusted external issuers")
struct IssuersTests {
    private static let name = Fixtures.issuer().name

    private static func log(_ changes: any Change...) -> Log {
        var log = Log.founded()
        log.apply(Fixtures.issuer())
        for change in changes { #expect(log.apply(change).refusal == nil) }
        return log
    }

    private static func record(_ log: Log) throws -> IssuerRecord { try #require(log.state.issuers[name]) }

    @Test("names and iss values are unique, and an external issuer cannot have the cluster's iss")
    func unique() {
        var log = Self.log()
        #expect(log.apply(Fixtures.issuer(issuer: "https://other.example")).refusal == .issuerExists)
        #expect(log.apply(Fixtures.issuer("other")).refusal == .issuerExists)
        #expect(
            log.apply(Fixtures.issuer("other", issuer: Fixtures.issuer().issuer + "/")).refusal == nil,
            "one slash more is another")
        #expect(log.apply(Fixtures.issuer("own", issuer: Fixtures.founding().issuer)).refusal == .invalid)
        #expect(
            log.apply(ChangeSettings(SettingsChange([.issuer: .string(Fixtures.issuer().issuer)]))).refusal == .invalid)
        #expect(log.state.issuers.count == 2 && log.state.issuer(of: Fixtures.issuer().issuer)?.name == Self.name)
    }

    @Test(
        "a name that cannot be used as a subject prefix is rejected",
        arguments: ["", "GitHub", "a:b", "-a", "a b", "imported", String(repeating: "a", count: 65)])
    func names(name: String) {
        var log = Log.founded()
        #expect(log.apply(Fixtures.issuer(name)).refusal == .invalid)
    }

    @Test("an issuer without an audience, or with a missing or inconsistent key source, is rejected")
    func incomplete() {
        var log = Log.founded()
        let name = Self.name
        let issuer = Fixtures.issuer().issuer
        #expect(log.apply(NewIssuer(name: name, issuer: issuer, audiences: [])).refusal == .invalid)
        #expect(log.apply(NewIssuer(name: name, issuer: issuer, audiences: ["a"], source: .file)).refusal == .invalid)
        #expect(log.apply(NewIssuer(name: name, issuer: issuer, audiences: ["a"], source: .url)).refusal == .invalid)
        #expect(
            log.apply(NewIssuer(name: name, issuer: issuer, audiences: ["a"], keysURL: "https://a")).refusal == .invalid
        )
        let secret = IssuerKey(keyID: "1", algorithm: .hs256, publicKey: [1])
        #expect(log.apply(NewIssuer(name: name, issuer: issuer, audiences: ["a"], keys: [secret])).refusal == .invalid)
        #expect(log.state.issuers.isEmpty)
    }

    @Test("fetched keys replace the previous ones, unless they came from an outdated source")
    func keys() throws {
        var log = Self.log()
        let first = try Self.record(log)
        #expect(log.apply(SetIssuerKeys([Fixtures.issuerKey("k2")], of: first), after: 5_000).refusal == nil)
        let second = try Self.record(log)
        #expect(
            second.keys == [Fixtures.issuerKey("k2")] && second.version > first.version
                && second.fetchedAt == Fixtures.startSeconds + 5)
        #expect(log.apply(SetIssuerKeys(second.keys, of: second), after: 5_000).refusal == nil)
        let same = try Self.record(log)
        #expect(
            same.version == second.version && same.fetchedAt == Fixtures.startSeconds + 10,
            "no signature has to be checked anew")
        #expect(log.apply(SetIssuerKeys([], of: same)).refusal == .invalid, "an issuer that publishes none has a fault")
        log.apply(ChangeIssuer(name: Self.name, source: .url, keysURL: "https://keys.example"))
        #expect(log.apply(SetIssuerKeys([Fixtures.issuerKey("k3")], of: same)).refusal == .issuerChanged)
        #expect(try Self.record(log).keys == second.keys)
        #expect(try log.reloaded() == log.state)
    }

    @Test("a fetch fault is stored with its start time, changes nothing else, and is cleared by a success")
    func fault() throws {
        var log = Self.log()
        let first = try Self.record(log)
        log.apply(NoteIssuerFetch(fault: "silent", of: first), after: 5_000)
        log.apply(NoteIssuerFetch(fault: "status 500", of: first), after: 5_000)
        let second = try Self.record(log)
        #expect(second.fetch.fault == "status 500" && second.fetch.faultSince == Fixtures.startSeconds + 5)
        #expect(second.keys == first.keys && second.version == first.version && second.fetchedAt == first.fetchedAt)
        log.apply(NoteIssuerFetch(fault: nil, of: first), after: 5_000)
        let third = try Self.record(log)
        #expect(
            third.fetch.fault == nil && third.fetch.faultSince == nil && third.fetchedAt == Fixtures.startSeconds + 15
                && third.version == first.version)
    }

    @Test("a fetch for an unknown key is requested at most once in 30 s, and only a later fetch satisfies it")
    func ask() throws {
        var log = Self.log()
        let early = try Self.record(log)
        let first = log.apply(AskForIssuerKeys(of: Self.name)).result
        #expect(first?.index == LogIndex(log.index))
        #expect(
            log.apply(AskForIssuerKeys(of: Self.name), after: (IssuerFetch.askSecondsMin - 1) * 1_000).result == first)
        log.apply(SetIssuerKeys(early.keys, of: early))
        #expect(try Self.record(log).fetch.isAsked, "that fetch had begun before")
        log.apply(NoteIssuerFetch(fault: "down", of: try Self.record(log)))
        #expect(try !Self.record(log).fetch.isAsked, "the answer is that there is none")
        #expect(log.apply(AskForIssuerKeys(of: Self.name), after: 1_000).result?.index == LogIndex(log.index))
    }

    @Test("a key is found by kid and algorithm, and a key without a kid matches any kid")
    func keyNamed() {
        var record = IssuerRecord()
        let one = Fixtures.issuerKey("one")
        let two = Fixtures.issuerKey("two")
        let rsa = IssuerKey(keyID: "one", algorithm: nil, publicKey: [3])
        let nameless = IssuerKey(keyID: nil, algorithm: .edDSA, publicKey: [4])
        record.keys = [one, two, rsa, nameless]
        #expect(record.keys(named: "one", for: .es256) == [one] && record.keys(named: "three", for: .es256).isEmpty)
        #expect(record.keys(named: "one", for: .rs256) == [rsa] && record.keys(named: "one", for: .ps512) == [rsa])
        #expect(
            record.keys(named: "any", for: .edDSA) == [nameless] && record.keys(named: nil, for: .es256) == [one, two])
        #expect(record.keys(named: "one", for: .hs256).isEmpty, "the public key is no secret")
    }

    @Test("a change keeps the fields that it does not set")
    func change() throws {
        var log = Self.log(AddIssuerRule(Fixtures.rule, to: Self.name))
        let former = try Self.record(log)
        log.apply(ChangeIssuer(name: Self.name, audiences: ["b"]))
        let changed = try Self.record(log)
        #expect(
            changed.audiences == ["b"] && changed.rules == former.rules && changed.keys == former.keys
                && changed.clientID == former.clientID)
        log.apply(ChangeIssuer(name: Self.name, clientID: "", authorities: [], refreshSeconds: 0))
        let bare = try Self.record(log)
        #expect(
            bare.clientID == nil && bare.authorities == nil && bare.refreshSeconds == IssuerRecord.refreshSecondsDefault
        )
        #expect(log.apply(ChangeIssuer(name: Self.name)).refusal == nil)
        #expect(try Self.record(log) == bare)
        #expect(log.apply(ChangeIssuer(name: "nope")).refusal == .issuerUnknown)
    }

    @Test("an unnamed rule is named after its log index, and can be removed by that name")
    func rules() throws {
        var log = Self.log(AddIssuerRule(Fixtures.rule, to: Self.name))
        var nameless = Fixtures.rule
        nameless.name = ""
        let added = log.apply(AddIssuerRule(nameless, to: Self.name)).result?.id
        #expect(added == String(log.index))
        #expect(log.apply(AddIssuerRule(Fixtures.rule, to: Self.name)).refusal == .issuerRuleExists)
        #expect(try Self.record(log).rules.map(\.name) == [Fixtures.rule.name, added])
        #expect(log.apply(RemoveIssuerRule(added ?? "", of: Self.name)).refusal == nil)
        #expect(log.apply(RemoveIssuerRule(added ?? "", of: Self.name)).refusal == .issuerRuleUnknown)
        #expect(try Self.record(log).rules == [Fixtures.rule])
        #expect(
            log.apply(AddIssuerRule(IssuerRule(match: [], scopes: ["admin"]), to: Self.name)).refusal == .invalid,
            "that would be anybody")
    }

    @Test("the number of rules is limited")
    func room() {
        var log = Self.log()
        var rule = Fixtures.rule
        rule.name = ""
        for _ in 0..<StateLimits.issuerRulesMax {
            #expect(log.apply(AddIssuerRule(rule, to: Self.name)).refusal == nil)
        }
        #expect(log.apply(AddIssuerRule(rule, to: Self.name)).refusal == .limitReached)
    }

    @Test("revoking an issuer's tokens is permanent, and a session revocation is removed once its tokens expire")
    func revoked() throws {
        var log = Self.log()
        #expect(log.apply(Revoke(.issuer("nope", before: nil), reason: nil)).refusal == .issuerUnknown)
        let all = try #require(log.apply(Revoke(.issuer(Self.name, before: nil), reason: "leak")).result)
        #expect(
            log.state.broadRevocations[RevocationTarget.name(ofIssuer: Self.name)]?.target
                == .issuer(Self.name, before: Fixtures.startSeconds))
        #expect(log.apply(WithdrawRevocation(id: all.id)).refusal == .revocationFinal)
        log.apply(Revoke(.session("s/1", issuer: Self.name), reason: nil))
        let session = RevocationTarget.name(ofSession: "s/1", issuer: Self.name)
        #expect(log.state.broadRevocations[session] != nil)
        log.apply(Revoke(.session("s2", issuer: Self.name), reason: nil), after: 2 * Revoke.sessionSecondsMax * 1_000)
        log.apply(ForgetBroadRevocations())
        #expect(log.state.broadRevocations[session] == nil && log.state.broadRevocations.count == 2)
        #expect(try log.reloaded() == log.state)
    }
}
