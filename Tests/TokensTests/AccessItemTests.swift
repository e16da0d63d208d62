import Crypto
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@testable import Tokens

@Suite("A principal's credentials and what it created")
struct AccessItemTests {
    @Test("lists a principal's own credentials and everything created with them transitively, and nothing else")
    func lineage() throws {
        var world = AuthorityWorld(now: World.now)
        let key = try TestKeys.make(.es256)
        world.sign(with: key)
        func enter(_ name: String, by actor: String) throws -> String {
            let holder = try World.Client(.es256)
            world.apply(
                NewCertificate(
                    fingerprint: holder.certificate.fingerprint, certificate: holder.certificate.der, type: .client,
                    name: name), by: actor)
            return holder.certificate.fingerprint
        }
        func token(_ id: String, for subject: String, _ scopes: [String], by actor: String) {
            world.apply(
                RecordToken(
                    id: id, name: id, subject: subject, scopes: scopes, keyID: key.keyID, issuedAt: 1,
                    expiresAt: World.now + 9_000), by: actor)
        }
        let laptop = try enter("alice", by: "uid:0")
        token("own", for: "alice", ["read"], by: "uid:0")
        token("backup", for: "backup", ["admin"], by: laptop)
        token("reader", for: "reader", ["read"], by: laptop)
        let friend = try enter("friend", by: "backup")
        token("late", for: "x", ["read"], by: friend)
        let stranger = try enter("carol", by: "uid:0")
        token("hers", for: "ci", ["admin"], by: stranger)
        // A read-only token cannot create anything, so this comes from another principal with the same name.
        token("other", for: "y", ["read"], by: "reader")

        func found(_ holder: String) -> [String] {
            AccessGraph(of: .holder(holder), in: world.view, at: world.now).items.map {
                ($0.isMade ? "+" : "") + $0.name
            }
        }
        #expect(Set(found("alice")) == ["alice", "own", "+backup", "+reader", "+friend", "+late"])
        #expect(Set(found(String(laptop.prefix(12)))) == ["alice", "+backup", "+reader", "+friend", "+late"])
        #expect(found("nobody").isEmpty)
        #expect(Set(found("backup")) == ["backup", "+friend", "+late"])

        let renewed = try World.Client(.es256).certificate
        let replacement = ChangeCertificate.Replacement(
            fingerprint: renewed.fingerprint, certificate: renewed.der, allowance: .spanning(seconds: 1 << 30))
        world.apply(ChangeCertificate(fingerprint: friend, replacement: replacement), by: friend)
        #expect(world.state.certificates[friend] == nil)
        #expect(found("alice").contains("+late"), "a renewal hides nothing that was made before it")

        world.apply(Revoke(.certificate(fingerprint: laptop), reason: nil))
        world.apply(RevokeToken(tokenID: "late", expiresAt: nil, reason: nil))
        let standings = Dictionary(
            AccessGraph(of: .holder("alice"), in: world.view, at: world.now).items.map { ($0.name, $0.standing) }
        ) {
            first, _ in first
        }
        #expect(standings["alice"] == .revoked && standings["late"] == .revoked && standings["friend"] == .works)
        #expect(
            AccessGraph(of: .holder("alice"), in: world.view, at: World.now + 9_000).items.first { $0.name == "own" }?
                .standing
                == .expired)
    }

    @Test("an issuer is listed under the principal that added it")
    func issuer() {
        var world = AuthorityWorld(now: World.now)
        world.apply(
            NewIssuer(name: "own", issuer: "https://own.example", audiences: ["a"], source: .discovery), by: "alice")
        #expect(AccessGraph(of: .holder("alice"), in: world.view, at: world.now).items.map(\.kind) == [.issuer])
        #expect(AccessGraph(of: .holder("own"), in: world.view, at: world.now).items.isEmpty)
    }

    @Test("a certificate enrolled with an add token is attributed to the creator of that token")
    func invited() throws {
        var world = AuthorityWorld(now: World.now)
        let guest = try World.Client(.es256).certificate
        let hash = [UInt8](repeating: 7, count: 32)
        world.apply(
            NewAddToken(id: "i", secretHash: hash, name: "guest", isRestricted: false, projects: [], expiresAt: nil),
            by: "alice")
        world.apply(
            RedeemAddToken(secretHash: hash, fingerprint: guest.fingerprint, certificate: guest.der),
            by: guest.fingerprint)
        #expect(world.state.certificates[guest.fingerprint]?.createdBy == "alice")
    }
}
