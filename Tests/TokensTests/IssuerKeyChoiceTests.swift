import Crypto
import JOSE
import Notation
import Testing
import Tokens
import TrustStore

@Suite("Choosing among an issuer's keys")
struct IssuerKeyChoiceTests {
    private func world(keys count: Int, named name: (Int) -> String? = { _ in nil }) throws -> World {
        var world = try World(.es256)
        var issuer = try World.Issuer("corp", .es256)
        issuer.keys = try (0..<count).map { .init(signing: try .generate(.es256), keyID: name($0), algorithm: .es256) }
        world.issuers = [issuer]
        return world
    }

    private func reason(_ token: [UInt8], _ world: World) throws -> RejectionReason? {
        let view: TokenView = try world.view()
        let reason: RejectionReason? = verdict(token, view).reason
        #expect(TokenExplainer.explain(token, in: view, now: World.now).reason == reason)
        return reason
    }

    @Test("Each candidate is tried", arguments: [nil, "shared"])
    func severalCandidates(keyID: String?) throws {
        let world: World = try world(keys: 2) { _ in keyID }
        let tokens: [[UInt8]] = try (0..<2).map { try world.issuers[0].token(key: $0) }
        let forged: [UInt8] = try World.Issuer("corp", .es256).token(header: ["kid": keyID.map(JSON.string)])
        #expect(try tokens.map { try reason($0, world) } == [nil, nil])
        #expect(try reason(forged, world) == .badSignature)
    }

    @Test("A derived token depends on the key that signed its parent")
    func derivedToken() throws {
        var world: World = try world(keys: 2)
        let parent: VerifiedToken = try #require(verdict(try world.issuers[0].token(key: 1), try world.view()).accepted)
        var request = MintRequest(subject: parent.subject, scopes: [])
        request.client = MintRequest.Client(id: parent.subject, narrowing: parent, at: World.now)
        let derived: [UInt8] = Array(try TokenMinter.mint(request, in: try world.view(), now: World.now).token.utf8)
        #expect(try reason(derived, world) == nil)
        world.issuers[0].keys.removeLast()
        #expect(try reason(derived, world) == .keyRetired)
    }

    @Test("A key beyond the limit is tried only if the header identifies it")
    func limit() throws {
        let last: Int = StateLimits.issuerKeyCandidatesMax
        let unnamed: World = try world(keys: last + 1)
        let issuer: World.Issuer = unnamed.issuers[0]
        let spki: [UInt8] = try #require(issuer.keys[last].signing.verificationKey.publicKey?.spki)
        #expect(try reason(try issuer.token(key: last - 1), unnamed) == nil)
        #expect(try reason(try issuer.token(key: last), unnamed) == .unknownKey)
        #expect(
            try reason(
                try issuer.token(header: ["kid": .string(Base64URL.encode(SHA256.hash(spki)))], key: last), unnamed)
                == nil)

        let named: World = try world(keys: last + 1) { "print\($0)" }
        #expect(
            try reason(
                try named.issuers[0].token(header: ["kid": nil, "x5t": .string("print\(last)")], key: last), named)
                == nil)
        #expect(try reason(try named.issuers[0].token(header: ["kid": "print0"], key: 1), named) == .badSignature)
    }

    @Test("Only an external issuer may use the type JOSE")
    func joseType() throws {
        let world: World = try world(keys: 1)
        let token: [UInt8] = try world.issuers[0].token(header: ["typ": "JOSE"])
        #expect(try reason(token, world) == nil)
        #expect(try reason(try world.issuers[0].token(header: ["typ": "logout+jwt"]), world) == .malformed)
        #expect(try reason(try world.token(header: ["typ": "JOSE"]), world) == .malformed)
    }
}
