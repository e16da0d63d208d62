import HashTreeCollections
import Raft
import TestTraits
import Testing

@testable import TrustStore

@Suite("Each role has a share of every table")
struct RoleShareTests {
    /// A cluster with the roles `a` and `b`, whose IDs equal their names.
    private func cluster(level: Int64 = TrustState.featureLevel) -> Log {
        var log: Log = Log.founded(level: level)
        for name in ["a", "b"] {
            let limits = RoleLimits(
                allow: [.tokens, .certificates, .revoke], subjects: ["**"], audiences: ["x"], projects: ["p*"])
            log.apply(PutRole(name: name, newID: name, limits: limits))
        }
        log.apply(PutRole(name: "collector", newID: "c", limits: RoleLimits(allow: [.audit])))
        return log
    }

    private func holder(_ name: String) -> Actor {
        var actor = Actor(id: "\(name)-team", method: "token", address: nil)
        actor.role = ActingRole(RoleRecord(id: name, name: name))
        return actor
    }

    private func enrollment(_ number: Int, seconds: Int64? = nil) -> NewAddToken {
        var token: NewAddToken = Fixtures.addToken("o\(number)", in: seconds)
        token.secretHash.replaceSubrange(0..<2, with: [UInt8(number >> 8), UInt8(number & 0xFF)])
        return token
    }

    private func token(_ id: String) -> RecordToken {
        var token = RecordToken(
            id: id, name: id, subject: "s", scopes: [], keyID: "k0", issuedAt: Fixtures.startSeconds,
            expiresAt: Fixtures.startSeconds + Fixtures.hour)
        token.audiences = ["x"]
        return token
    }

    @Test("expired enrollment tokens make room from feature level 4 on", arguments: [3, 4] as [Int64])
    func expiredEnrollments(level: Int64) {
        var log: Log = cluster(level: level)
        for number in 0..<512 { log.apply(enrollment(number, seconds: 5), by: holder("a")) }
        #expect(log.apply(enrollment(512), by: holder("a")).refusal == (level == 3 ? .limitReached : .roleShareFull))
        let refusal: RefusalCode? = log.apply(enrollment(512), by: holder("a"), after: 5_000).refusal
        #expect(refusal == (level == 3 ? .limitReached : nil))
        #expect(log.state.addTokens.count == (level == 3 ? 512 : 1))
    }

    @Test("after one role has filled the common half, another gets exactly its share, and the reserve stays free")
    func shares() {
        var log: Log = cluster()
        for number in 0..<512 { log.apply(enrollment(number), by: holder("a")) }
        let refusals: [RefusalCode?] = (512...640).map { log.apply(enrollment($0), by: holder("b")).refusal }
        #expect(refusals == Array(repeating: nil, count: 128) + [.roleShareFull])
        for number in 640..<896 { #expect(log.apply(enrollment(number)).refusal == nil) }
        log.apply(RemoveAddToken(id: "o512"))
        log.apply(enrollment(896))
        #expect(log.apply(enrollment(897), by: holder("b")).refusal == .roleReserveReached)
        #expect(log.apply(enrollment(897)).refusal == nil)
    }

    @Test(
        "a role that fills a table blocks only itself", .long,
        arguments: ["tokens", "issued certificates", "revocations"])
    func otherTables(table: String) {
        var log: Log = cluster()
        var issued: IssueCertificate = Fixtures.issued("a")
        issued.entry.isRestricted = true
        issued.entry.projects = []
        let change: any Change =
            switch table {
            case "tokens": token("new")
            case "issued certificates": issued
            default: Revoke(.subject("new", before: nil), reason: nil)
            }
        for number in 0..<(table == "issued certificates" ? 50_000 : 500_000) {
            switch table {
            case "tokens": log.insert(NamedTokenRecord(token: token("t\(number)"), roleID: "a"))
            case "issued certificates": log.insert(IssuedCertificateRecord(fingerprint: "f\(number)", roleID: "a"))
            default: log.insert(BroadRevocationRecord(target: .subject("s\(number)", before: 1), roleID: "a"))
            }
        }
        #expect(log.apply(change, by: holder("a")).refusal == .roleShareFull)
        #expect(log.apply(change, by: holder("b")).refusal == nil)
        let filled: RoleQuota.Table =
            table == "tokens" ? .storedTokens : table == "revocations" ? .broadRevocations : .issuedCertificates
        #expect(RoleShare.count(in: filled, of: "b", upTo: 9, in: log.state, at: Fixtures.startSeconds) == 1)
    }

    @Test(
        "revocations belong to a role from feature level 4 on, until they are forgotten", arguments: [3, 4] as [Int64])
    func ownership(level: Int64) throws {
        var log: Log = cluster(level: level)
        for id in ["own", "taken", "listed"] { log.apply(token(id), by: holder("a")) }
        log.apply(RemoveNamedToken(id: "own", reason: nil))
        log.apply(RevokeToken(tokenID: "taken", expiresAt: nil, reason: nil), by: holder("b"))
        log.apply(RevokeTokens([.init(id: "listed", expiresAt: nil), .init(id: "other", expiresAt: nil)], reason: nil))
        log.apply(Revoke(.subject("s", before: nil), reason: nil), by: holder("b"))
        let ids: [String] = ["own", "taken", "listed", "other"]
        let state: TrustState = try log.reloaded()
        #expect(ids.map(state.roleID(ofRevokedToken:)) == (level == 3 ? [nil, nil, nil, nil] : ["a", "b", "a", nil]))
        #expect(state.broadRevocations.values.map(\.roleID) == [level == 3 ? nil : "b"])
        log.apply(ForgetRevocations(tokenIDs: ids), after: 2 * Fixtures.hour * 1_000)
        #expect(log.state[RoleRevocationRecord.self].isEmpty)
    }
}
