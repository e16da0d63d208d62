import Crypto
import JOSE
import Notation
import Testing
import Tokens
import TrustStore

/// Each rejection below covers a check without which an invalid token would be accepted.
@Suite("Tokens of trusted issuers")
struct IssuerTokenTests {
    private func world(_ algorithm: JWSAlgorithm = .es256) throws -> World {
        var world = try World(.es256, .hs256)
        world.issuers = [try World.Issuer("github", algorithm)]
        return world
    }

    /// Checks the result of the explainer, and of the verifier with and without the cache. The cache is first filled in
    /// the world `before`, if one is given.
    private func expect(
        _ token: [UInt8], _ world: World, after before: World? = nil, at now: Int64 = World.now,
        _ reason: RejectionReason?, says words: String = "",
        asking expectation: Expectation = Expectation(), sourceLocation: SourceLocation = #_sourceLocation
    ) throws {
        let view = try world.view()
        let cache = SignatureCache()
        if let before {
            #expect(
                verdict(token, try before.view(), expectation, cache: cache).accepted != nil, "before",
                sourceLocation: sourceLocation)
        }
        #expect(verdict(token, view, now: now, expectation).reason == reason, sourceLocation: sourceLocation)
        #expect(
            verdict(token, view, now: now, expectation, cache: cache).reason == reason, "from the cache",
            sourceLocation: sourceLocation)
        let explained = TokenExplainer.explain(token, in: view, now: now, expecting: expectation)
        let text = explained.json.encodedString
        #expect(
            explained.reason == reason && (words.isEmpty || text.contains(words)), "explained: \(text)",
            sourceLocation: sourceLocation)
    }

    @Test(
        "A token gets the scopes that the rules grant for its claims",
        arguments: [JWSAlgorithm.rs256, .es256, .es384, .edDSA, .ps256])
    func accepted(algorithm: JWSAlgorithm) throws {
        let world = try world(algorithm)
        let token = try #require(verdict(try world.issuers[0].token(), try world.view()).accepted)
        #expect(
            token.method == .issuer && token.subject == "github:repo:org/app:ref:refs/heads/main"
                && token.keyID == "key-1")
        #expect(token.scopes.names == ["deploy"] && token.expiresAt == World.now + 300)
        #expect(token.tokenID != "its-own-word", "its jti may be that of somebody else's token")
        try expect(try world.issuers[0].token(), world, nil, asking: Expectation(scope: "deploy"))
        try expect(try world.issuers[0].token(), world, .insufficientScope, asking: Expectation(scope: "read"))
    }

    @Test("A token without a kid is accepted if one key of the issuer matches")
    func withoutKeyID() throws {
        var world = try world()
        let token = try world.issuers[0].token(header: ["kid": nil])
        try expect(token, world, nil)
        world.issuers[0].keys.append(.init(signing: try TestKeys.make(.rs256), keyID: "for-others", algorithm: .rs256))
        try expect(token, world, nil)
        world.issuers[0].keys.append(.init(signing: try .generate(.es256), keyID: "key-2", algorithm: .es256))
        try expect(token, world, nil)
    }

    @Test("An RSA key without an algorithm is valid for any RSA algorithm")
    func openAlgorithm() throws {
        var world = try world(.rs512)
        world.issuers[0].keys[0].algorithm = nil
        try expect(try world.issuers[0].token(), world, nil)
        world.issuers[0].keys[0].algorithm = .rs256
        try expect(try world.issuers[0].token(), world, .algorithmMismatch)
    }

    @Test("A token without the configured audience is rejected")
    func audience() throws {
        let world = try world()
        let issuer = world.issuers[0]
        try expect(
            try issuer.token(claims: ["aud": "sts.amazonaws.com"]), world, .audienceMismatch, says: "credence.example")
        try expect(try issuer.token(claims: ["aud": nil]), world, .audienceMismatch, says: "this token has none")
        try expect(try issuer.token(claims: ["aud": ["x", "credence.example"]]), world, nil)
        try expect(try issuer.token(claims: ["aud": "credence.example/"]), world, .audienceMismatch)
        // A check for another audience fails. The cluster's own API needs its URL, and the issuer must be trusted for that.
        try expect(try issuer.token(), world, .audienceMismatch, asking: Expectation(audience: "app"))
        var ofCaller = Expectation()
        ofCaller.audience = .api
        try expect(try issuer.token(), world, .audienceMismatch, asking: ofCaller)
        try expect(
            try issuer.token(claims: ["aud": ["credence.example", .string(world.issuer)]]), world, .audienceMismatch,
            asking: ofCaller
        )
        try expect(try issuer.token(claims: ["aud": .string(world.issuer)]), world, .audienceMismatch, asking: ofCaller)
    }

    @Test("A token that matches no rule is rejected, and the explanation shows its claims")
    func rules() throws {
        var world = try world()
        let issuer = world.issuers[0]
        try expect(
            try issuer.token(claims: ["repository": "org/app-evil"]), world, .noRuleMet, says: "repository=org/app-evil"
        )
        try expect(try issuer.token(claims: ["repository": "evil-org/app"]), world, .noRuleMet)
        try expect(try issuer.token(claims: ["repository": nil]), world, .noRuleMet)
        world.issuers[0].rules = [("ref", "refs/heads/*", "deploy")]
        try expect(
            try issuer.token(claims: ["ref": "refs/pull/1/merge"]), world, .noRuleMet, says: "ref=refs/pull/1/merge")
        world.issuers[0].rules = []
        try expect(try issuer.token(), world, .noRuleMet, says: "no rules")
    }

    @Test("A token is rejected if it is unsigned, uses the public key as an HMAC secret, or has another's iss")
    func forgeries() throws {
        var world = try world(.rs256)
        world.issuers.append(try World.Issuer("corp"))
        let github = world.issuers[0]
        let corp = world.issuers[1]
        let unsigned = Array(String(decoding: try github.token(header: ["alg": "none"]), as: UTF8.self).utf8)
        try expect(unsigned, world, .unsupportedAlgorithm)
        // HS256 with the public key as the secret, which anyone can read.
        let spki = try #require(github.keys[0].signing.verificationKey.publicKey?.spki)
        for secret in [spki, Array(PEM.encode(label: "PUBLIC KEY", spki).utf8)] {
            let payload = String(
                decoding: Base64URL.decode(
                    String(String(decoding: try github.token(), as: UTF8.self).split(separator: ".")[1])) ?? [],
                as: UTF8.self)
            try expect(
                NodeToken.make(#"{"alg":"HS256","kid":"key-1","typ":"JWT"}"#, payload, secret: secret), world,
                .algorithmMismatch, says: "trusted issuer")
            try expect(NodeToken.make(#"{"alg":"HS256","typ":"JWT"}"#, payload, secret: secret), world, .unknownKey)
        }
        // A key is valid only for its own issuer.
        try expect(try corp.token(claims: ["iss": .string(github.iss)]), world, .badSignature)
        try expect(try corp.token(claims: ["iss": .string(world.issuer)]), world, .unknownKey)
        try expect(try corp.token(claims: ["iss": nil]), world, .unknownKey)
        try expect(
            try corp.token(claims: ["iss": .string(corp.iss + "/")]), world, .unknownKey, says: "a trailing slash")
        try expect(
            try corp.token(claims: ["iss": "https://stranger.example"]), world, .unknownKey,
            says: "not a trusted issuer")
        // The cluster's keys are not valid for external issuers.
        try expect(try world.token(claims: ["iss": .string(github.iss)]), world, .issuerMismatch)
    }

    @Test("A token without exp or sub, a token outside its lifetime and a logout token are rejected")
    func claims() throws {
        let world = try world()
        let issuer = world.issuers[0]
        try expect(try issuer.token(claims: ["exp": nil]), world, .missingClaim)
        try expect(try issuer.token(claims: ["sub": nil]), world, .missingClaim)
        try expect(
            try issuer.token(claims: ["sub": .string(String(repeating: "x", count: StateLimits.textBytesMax))]), world,
            .malformed)
        try expect(
            try issuer.token(claims: ["events": ["http://schemas.openid.net/event/backchannel-logout": [:]]]), world,
            .malformed, says: "logout token")
        try expect(try issuer.token(), world, at: World.now + 300, .expired)
        try expect(try issuer.token(claims: ["nbf": .integer(World.now + 60)]), world, .notYetValid)
    }

    @Test("The token's own scope and Allow claims are ignored in any form")
    func ownScopes() throws {
        let world = try world()
        for scope: JSON in ["admin", ["openid", "admin"], 7] {
            let token = try world.issuers[0].token(claims: ["scope": scope, "Allow": scope, "parent_jti": 1])
            try expect(token, world, nil)
            #expect(verdict(token, try world.view()).accepted?.scopes.names == ["deploy"])
        }
    }

    @Test("Changing keys, rules or audiences, or removing the issuer, immediately affects cached tokens too")
    func changes() throws {
        let world = try world()
        let token = try world.issuers[0].token()
        func changed(_ change: (inout World.Issuer) throws -> Void) rethrows -> World {
            var other = world
            other.issuers[0].version = 9
            try change(&other.issuers[0])
            return other
        }
        try expect(
            token, try changed { $0.keys = [.init(signing: try .generate(.es256), keyID: "key-2", algorithm: .es256)] },
            after: world, .unknownKey, says: "key-2")
        try expect(token, changed { $0.rules = [] }, after: world, .noRuleMet)
        try expect(token, changed { $0.audiences = ["other"] }, after: world, .audienceMismatch)
        var without = world
        without.issuers = []
        try expect(token, without, after: world, .unknownKey)
        // Once the cluster has a key with the same kid, the signature is checked against that key.
        var named = world
        named.keys[0].keyID = "key-1"
        try expect(token, named, after: world, .badSignature)
    }

    @Test("A token can be revoked by ID, by subject, by issuer or with all other tokens")
    func revocations() throws {
        let world = try world()
        for claims: [String: JSON?] in [[:], ["jti": nil], ["iat": nil]] {
            let token = try world.issuers[0].token(claims: claims)
            let accepted = try #require(verdict(token, try world.view()).accepted)
            var revoked = world
            revoked.revoked = [accepted.tokenID]
            try expect(token, revoked, after: world, .tokenRevoked)
            revoked.revoked = ["its-own-word"]
            try expect(token, revoked, after: world, nil)
            revoked.broadlyRevoked = [.subject(accepted.subject, before: World.now)]
            try expect(token, revoked, after: world, .subjectRevoked)
            revoked.broadlyRevoked = [.subject("repo:org/app:ref:refs/heads/main", before: World.now)]
            try expect(token, revoked, after: world, nil)
            revoked.broadlyRevoked = [.issuer("github", before: World.now)]
            try expect(token, revoked, after: world, .tokenRevoked, says: "its issuer was")
            revoked.broadlyRevoked = [.issuer("corp", before: World.now), .session("s", issuer: "github", until: .max)]
            try expect(token, revoked, after: world, nil)
            revoked.broadlyRevoked = [.everything(before: World.now)]
            try expect(token, revoked, after: world, .tokenRevoked)
        }
    }

    @Test("A revoked user must sign in again, because a refreshed token keeps its original auth_time")
    func renewedWord() throws {
        let world = try world()
        var revoked = world
        revoked.broadlyRevoked = [.subject("github:ann", before: World.now - 50)]
        for (signedInAt, reason) in [(World.now - 100, RejectionReason.subjectRevoked), (World.now - 40, nil)] {
            let token = try world.issuers[0].token(claims: ["sub": "ann", "auth_time": .integer(signedInAt)])
            for token in [token, try exchanged(token, in: world)] { try expect(token, revoked, after: world, reason) }
        }
    }

    @Test("Revoking a session revokes its tokens and the tokens exchanged for them")
    func sessions() throws {
        let world = try world()
        let token = try world.issuers[0].token(claims: ["sid": "s"])
        let made = try exchanged(try exchanged(token, in: world), in: world)
        var ended = world
        ended.broadlyRevoked = [.session("s", issuer: "github", until: .max)]
        for token in [token, made] { try expect(token, ended, after: world, .tokenRevoked, says: "session") }
        ended.broadlyRevoked = [
            .session("other", issuer: "github", until: .max), .session("s", issuer: "corp", until: .max),
        ]
        for token in [token, made] { try expect(token, ended, after: world, nil) }
        let endless = World.now + Revoke.sessionSecondsMax + 1
        try expect(
            try world.issuers[0].token(claims: ["sid": "s", "exp": .integer(endless)]), world, .malformed, says: "sid")
        try expect(try world.issuers[0].token(claims: ["exp": .integer(endless)]), world, nil)
    }

    // MARK: - Token exchange

    /// Exchanges the token as the token endpoint does.
    private func exchanged(_ token: [UInt8], in world: World) throws -> [UInt8] {
        let view = try world.view()
        let parent = try #require(verdict(token, view).accepted)
        var request = MintRequest(subject: parent.subject, scopes: parent.scopes.names)
        let line: MintRequest.Client = try #require(
            MintRequest.Client(id: parent.subject, narrowing: parent, at: World.now))
        request.client = line
        request.expiresAtMax = parent.expiresAt
        request.claims = parent.claimsKept
        return Array(try TokenMinter.mint(request, in: view, now: World.now).token.utf8)
    }

    @Test("An exchanged token is rejected once its parent, key or issuer is gone, or the rules are narrowed")
    func exchange() throws {
        var world = try world()
        world.issuers[0].projects = ["web"]
        let token = try world.issuers[0].token(claims: ["email": "ann@example.com"])
        let foreign = try #require(verdict(token, try world.view()).accepted)
        let first = try exchanged(token, in: world)
        let accepted = try #require(verdict(first, try world.view()).accepted)
        #expect(
            accepted.subject == foreign.subject && accepted.scopes.names == ["deploy"]
                && accepted.expiresAt == World.now + 300)
        #expect(accepted.projects == ["web"] && accepted.claims["email"] == "ann@example.com")
        for made in [first, try exchanged(first, in: world)] {
            #expect(verdict(made, try world.view()).accepted?.projects == ["web"])
            var changed = world
            changed.revoked = [foreign.tokenID]
            try expect(made, changed, after: world, .tokenRevoked)
            changed = world
            changed.broadlyRevoked = [.subject(foreign.subject, before: World.now)]
            try expect(made, changed, after: world, .subjectRevoked)
            changed = world
            changed.issuers = []
            try expect(made, changed, after: world, .keyRetired, says: "github")
            changed = world
            changed.issuers[0].keys = [.init(signing: try .generate(.es256), keyID: "key-1", algorithm: .es256)]
            try expect(made, changed, after: world, .keyRetired)
            changed = world
            changed.issuers[0].version = 9
            changed.issuers[0].narrowedVersion = 9
            try expect(made, changed, after: world, .keyRetired, says: "grants less access")
            // Adding keys or rules does not invalidate it.
            changed = world
            changed.issuers[0].version = 9
            changed.issuers[0].keys.append(.init(signing: try .generate(.es256), keyID: "key-2", algorithm: .es256))
            try expect(made, changed, after: world, nil)
        }
    }

    @Test("An unknown key is distinguished from an unknown issuer")
    func unknownKey() throws {
        let world = try world()
        func issuer(_ token: [UInt8]) throws -> String? {
            TokenVerifier.issuerOfUnknownKey(token.span, in: try world.view())
        }
        #expect(try issuer(try world.issuers[0].token(header: ["kid": "new"])) == "github")
        #expect(
            try issuer(try world.issuers[0].token(header: ["kid": "new"], claims: ["iss": "https://stranger.example"]))
                == nil)
        #expect(try issuer(try world.token()) == nil)
    }
}
