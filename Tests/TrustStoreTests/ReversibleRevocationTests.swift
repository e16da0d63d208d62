import HashTreeCollections
import Notation
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("Undoing revocations of descendants and of all tokens")
struct ReversibleRevocationTests {
    private static let principal = "AAAAAAAAAAAAAAAA"
    private static let fingerprint = Fixtures.fingerprint("a")

    static var changes: [any Change] {
        let group = RevocationGroup(id: "g1", permanentLoss: "1 OAuth client")
        return [everything(7), descendants(group.id), revoke(.certificate(fingerprint: fingerprint), group.part)]
            + [revoke(.subject("bob", before: 5), group)]
    }

    private static func everything(_ before: Int64, keepsAPIKeys: Bool = false, isReversible: Bool = true) -> Revoke {
        var change = Revoke(.everything(before: before), reason: nil, keepsAPIKeys: keepsAPIKeys)
        change.isReversible = isReversible
        return change
    }

    private static func descendants(_ group: String?, since: Int64 = 0) -> RevokeDescendants {
        RevokeDescendants(
            [.init(name: "laptop", principal: principal, since: since)], reason: nil,
            group: group.map { RevocationGroup(id: $0) })
    }

    private static func revoke(_ target: Revoke.Target, _ group: RevocationGroup?) -> Revoke {
        var change = Revoke(target, reason: nil)
        change.group = group
        return change
    }

    private static func trace(at seconds: Int64) -> IssuanceTrace {
        var trace = IssuanceTrace()
        trace.add(.init(principal: principal, index: LogIndex(1), seconds: seconds))
        return trace
    }

    private static func id(_ change: any Change, in log: inout Log, by name: String? = nil) throws -> String {
        let actor = name.map { Actor(id: $0, method: "token", address: nil) } ?? Fixtures.actor
        return try #require(log.apply(change, by: actor).result).id
    }

    @Test("after each undo, the cutoffs are the latest ones of the remaining revocations", arguments: UInt64(0)..<20)
    func everything(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var log = Log.founded()
        var active: [(id: String, change: Revoke, before: Int64)] = []
        for step in 0..<30 {
            // A revocation that a permanent one covers has the ID of that one.
            let undoable = active.indices.filter { log.state.broadRevocation(id: active[$0].id)?.isReversible == true }
            if let position = undoable.randomElement(using: &random), Bool.random(using: &random) {
                #expect(log.apply(WithdrawRevocation(id: active.remove(at: position).id)).result != nil)
            } else {
                let before = Int64.random(in: 1...50, using: &random)
                let change = Self.everything(
                    before, keepsAPIKeys: .random(using: &random),
                    isReversible: Int.random(in: 0..<8, using: &random) > 0)
                active.append((try Self.id(change, in: &log, by: "admin\(step)"), change, before))
            }
            #expect(log.state.revocationOfEverything(forAPIKey: false)?.target.before == active.map(\.before).max())
            #expect(
                log.state.revocationOfEverything(forAPIKey: true)?.target.before
                    == active.filter { !$0.change.keepsAPIKeys }.map(\.before).max())
            #expect(try log.reloaded() == log.state)
        }
    }

    @Test(
        "after each undo, the remaining revocations of descendants cover their periods", .slow,
        arguments: UInt64(0)..<20)
    func descendants(seed: UInt64) throws {
        var random = SplitMix64(seed: seed)
        var log = Log.founded()
        var active: [(id: String, since: Int64, isReversible: Bool)] = []
        for step in 0..<30 {
            let undoable = active.indices.filter { active[$0].isReversible }
            if let position = undoable.randomElement(using: &random), Bool.random(using: &random) {
                #expect(log.apply(WithdrawRevocation(id: active.remove(at: position).id)).result != nil)
            } else {
                let since = Int64.random(in: 1...20, using: &random)
                let group = Int.random(in: 0..<8, using: &random) > 0 ? "g\(step)" : nil
                active.append((try Self.id(Self.descendants(group, since: since), in: &log), since, group != nil))
                // A request repeats the change, and the first ID must stay valid.
                log.apply(Self.descendants(group, since: since))
            }
            let covered = (Int64(0)...20).first { log.state.revocation(covering: Self.trace(at: $0)) != nil }
            #expect(covered == active.map(\.since).min())
            #expect(try log.reloaded() == log.state)
        }
    }

    @Test("what an earlier version stored stays permanent, also below a revocation that is undone")
    func permanent() throws {
        var log = Log.founded(level: 5)
        let old = [
            try Self.id(Self.everything(5, isReversible: false), in: &log),
            try Self.id(Self.descendants(nil), in: &log),
        ]
        #expect(Self.changes.allSatisfy { !$0.isKnown(at: 5) })
        log.apply(RaiseFeatureLevel(6))
        for change in [Self.everything(9), Self.descendants("g")] as [any Change] {
            #expect(log.apply(WithdrawRevocation(id: try Self.id(change, in: &log))).result != nil)
        }
        for id in old { #expect(log.apply(WithdrawRevocation(id: id)).refusal == .revocationFinal) }
        #expect(log.state.revocationOfEverything(forAPIKey: true)?.target.before == 5)
        #expect(log.state.revocation(covering: Self.trace(at: 1)) != nil)
    }

    @Test("beyond the limit, the oldest revocations become permanent")
    func limits() throws {
        var log = Log.founded()
        var ids: [String] = []
        for number in 1...Int64(40) {
            ids.append(try Self.id(Self.everything(number), in: &log))
            ids.append(try Self.id(Self.descendants("g\(number)", since: 100 - number), in: &log))
        }
        #expect(log.state.broadRevocations.count == EverythingRevocations.reversibleCountMax + 1)
        #expect(log.state.descendantRevocations.count == DescendantRevocationRecord.reversibleCountMax + 1)
        for id in ids { log.apply(WithdrawRevocation(id: id)) }
        #expect(log.state.revocationOfEverything(forAPIKey: true)?.target.before == 8)
        #expect((Int64(0)...100).first { log.state.revocation(covering: Self.trace(at: $0)) != nil } == 92)
    }

    @Test("a subject's revocation that was pruned still applies when the others are undone")
    func pruned() throws {
        var log = Log.founded()
        let ids = try (Int64(1)...20).map { try Self.id(Self.revoke(.subject("cart", before: $0), nil), in: &log) }
        for id in ids + ids { log.apply(WithdrawRevocation(id: id)) }
        let rest = try #require(log.state.broadRevocations[RevocationTarget.name(ofSubject: "cart")])
        #expect(rest.target.before == 4)
        log.apply(WithdrawRevocation(id: rest.id))
        #expect(log.state.broadRevocations.isEmpty)
    }

    @Test("a logout is stored although an administrator's revocation covers it, and a later logout keeps it")
    func logouts() throws {
        var log = Log.founded()
        func logOut(at cutoff: Int64) throws -> String {
            let target = Revoke.Target.subject("corp:ann", before: cutoff)
            #expect(!SignOuts.isCovered(target, in: log.state, at: 0))
            defer { #expect(SignOuts.isCovered(target, in: log.state, at: 0)) }
            return try Self.id(Revoke(target, reason: SignOuts.reason(issuer: "corp")), in: &log, by: "corp")
        }
        let name = RevocationTarget.name(ofSubject: "corp:ann")
        let wider = try Self.id(Self.revoke(.subject("corp:ann", before: 9), nil), in: &log)
        _ = try logOut(at: 3)
        log.apply(WithdrawRevocation(id: wider))
        #expect(log.state.broadRevocations[name]?.target.before == 3)
        log.apply(WithdrawRevocation(id: try logOut(at: 5)))
        #expect(log.state.broadRevocations[name]?.target.before == 3)
    }

    @Test("a certificate that two administrators revoked needs both undos")
    func certificate() throws {
        var log = Log.founded()
        let change = Self.revoke(.certificate(fingerprint: Self.fingerprint), nil)
        let ids = try ["ann", "bob", "ann"].map { try Self.id(change, in: &log, by: $0) }
        #expect(ids[0] == ids[2])
        log.apply(WithdrawRevocation(id: ids[0]))
        #expect(log.state.broadRevocations[RevocationTarget.name(ofCertificate: Self.fingerprint)]?.id == ids[1])
        log.apply(WithdrawRevocation(id: ids[1]))
        #expect(log.state.broadRevocations.isEmpty)
    }

    @Test("an undo keeps a certificate that a permanent revocation of descendants has skipped")
    func skippedByEarlierVersion() throws {
        var log = Log.founded(level: 5)
        log.apply(
            Fixtures.certificate(), by: Actor(id: "laptop", method: "token", address: nil, trace: Self.trace(at: 1)))
        let id = try Self.id(Self.revoke(.certificate(fingerprint: Self.fingerprint), nil), in: &log)
        log.apply(Self.descendants(nil))
        log.apply(RaiseFeatureLevel(6))
        #expect(log.apply(WithdrawRevocation(id: id)).result != nil)
        #expect(log.state.broadRevocations[RevocationTarget.name(ofCertificate: Self.fingerprint)] != nil)
    }

    @Test("an owner's revocation covers a certificate that it has skipped, but not one that is revoked later")
    func skippedByOwner() throws {
        var log = Log.founded()
        log.apply(Fixtures.certificate())
        let certificate = Self.revoke(.certificate(fingerprint: Self.fingerprint), nil)
        let name = RevocationTarget.name(ofCertificate: Self.fingerprint)
        let earlier = try Self.id(certificate, in: &log)
        let owner = try Self.id(Self.revoke(.subject("ci", before: 1), RevocationGroup(id: "g")), in: &log)
        log.apply(WithdrawRevocation(id: earlier))
        #expect(log.state.broadRevocations[name].map(log.state.undoID) == owner)
        log.apply(WithdrawRevocation(id: owner))
        #expect(log.state.broadRevocations.isEmpty)

        log.apply(Self.revoke(.subject("ci", before: 1), RevocationGroup(id: "h")))
        log.apply(WithdrawRevocation(id: try Self.id(certificate, in: &log)))
        #expect(log.state.broadRevocations[name] == nil)
    }

    @Test("setting the time back replaces all revocations of all tokens with a permanent one")
    func setTime() throws {
        var log = Log.founded()
        log.clock += 1_000_000
        let ids = try [500, 900].map { try Self.id(Self.everything(Fixtures.startSeconds + $0), in: &log) }
        #expect(log.apply(SetTime(seconds: Fixtures.startSeconds, keyIDs: ["k0"])).result != nil)
        #expect(log.state.broadRevocations.values.map(\.canBeWithdrawn) == [false])
        for id in ids { #expect(log.apply(WithdrawRevocation(id: id)).refusal == .revocationUnknown) }
    }
}
