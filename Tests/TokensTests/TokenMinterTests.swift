import JOSE
import Notation
import Testing
import Tokens
import TrustStore

@Suite("Minting")
struct TokenMinterTests {
    private func mint(_ world: World, _ change: (inout MintRequest) -> Void = { _ in }) throws -> MintedToken {
        var request = MintRequest(subject: "bob", scopes: ["read", "deploy"])
        change(&request)
        return try TokenMinter.mint(request, in: try world.view(), now: World.now)
    }

    @Test("what is minted is accepted at once, with what was asked for", arguments: JWSAlgorithm.allCases)
    func roundTrip(algorithm: JWSAlgorithm) throws {
        let world = try World(algorithm)
        let minted = try mint(world) { request in
            request.audiences = ["billing"]
            request.claims = ["team": "blue", "deep": ["a": [1]]]
            request.lifetimeSeconds = 60
        }
        let token = try #require(verdict(Array(minted.token.utf8), try world.view(), Expectation(scope: "read deploy", audience: "billing")).accepted)
        #expect(token.method == .cluster && token.subject == "bob" && token.tokenID == minted.id && token.keyID == minted.keyID)
        #expect(token.scopes.names == ["read", "deploy"] && token.audiences == ["billing"])
        #expect(token.expiresAt == minted.expiresAt && minted.expiresAt == World.now + 60 && token.issuedAt == World.now)
        #expect(token.claims["team"] == "blue" && token.claims["Allow"] == ["read", "deploy"] && token.claims["scope"] == "read deploy")
        #expect(Base64URL.decode(minted.id)?.count == 16)
        #expect(TokenExplainer.explain(Array(minted.token.utf8), in: try world.view(), now: World.now).valid)
    }

    @Test("a token ends no later than the one it is made from")
    func latestEnd() throws {
        let minted = try mint(try World(.es256)) { request in
            request.lifetimeSeconds = 60
            request.expiresAtMax = World.now + 20
        }
        #expect(minted.issuedAt == World.now && minted.expiresAt == World.now + 20)
    }

    @Test("nothing is minted while the log is dated further ahead than is tolerated: it would be refused")
    func logAhead() throws {
        var world = try World(.es256)
        world.appliedAtMilliseconds = (World.now + 5) * 1_000
        #expect(try mint(world).issuedAt == World.now)
        world.appliedAtMilliseconds = (World.now + 6) * 1_000
        #expect(throws: MintError.logAhead) { try mint(world) }
    }

    @Test("a minted token does not print itself")
    func redacted() throws {
        let minted = try mint(try World(.hs256))
        var dumped = ""
        dump(minted, to: &dumped)
        for text in ["\(minted)", String(reflecting: minted), dumped] { #expect(!text.contains(minted.token)) }
    }

    @Test("no two tokens share an id")
    func uniqueIDs() throws {
        let world = try World(.hs256)
        #expect(Set(try (0..<50).map { _ in try mint(world).id }).count == 50)
    }

    @Test("the newest active key of the algorithm signs; pending, retiring and retired ones never do")
    func keyChoice() throws {
        var world = try World(.es256, .es256, .edDSA, .es256)
        world.keys[1].activatedAt = World.now - 10
        world.keys[3].state = .pending
        world.keys[3].activatedAt = World.now
        #expect(try mint(world) { $0.algorithm = .es256 }.keyID == world.keys[1].id)
        world.keys[1].retireAfter = World.now
        #expect(try mint(world) { $0.algorithm = .es256 }.keyID == world.keys[0].id)
        world.keys[0].state = .retiring
        #expect(throws: MintError.noActiveKey(.es256)) { try mint(world) { $0.algorithm = .es256 } }
        #expect(throws: MintError.noActiveKey(.hs256)) { try mint(world) { $0.algorithm = .hs256 } }
        #expect(try mint(world).keyID == world.keys[2].id)
        world.keys[2].state = .retired
        #expect(throws: MintError.noActiveKey(nil)) { try mint(world) }
    }

    @Test("a request that breaks a rule is refused by the field's name")
    func rules() throws {
        let world = try World(.hs256)
        func field(_ change: (inout MintRequest) -> Void) -> String? {
            do {
                _ = try mint(world, change)
                return nil
            } catch MintError.invalid(let error) {
                return error.field
            } catch {
                return "\(error)"
            }
        }
        #expect(field { $0.subject = "" } == "subject")
        #expect(field { $0.subject = "a\nb" } == "subject")
        #expect(field { $0.subject = "a\u{85}b" } == "subject")
        #expect(field { $0.subject = String(repeating: "x", count: 256) } == nil)
        #expect(field { $0.subject = String(repeating: "x", count: 257) } == "subject")
        for scope in ["", "a b", "a\"b", "a\\b", "é", "a\t"] { #expect(field { $0.scopes = [scope] } == "scopes") }
        #expect(field { $0.scopes = ["read", "read"] } == "scopes")
        #expect(field { $0.scopes = (0..<64).map { "s\($0)" } } == nil)
        #expect(field { $0.scopes = (0..<65).map { "s\($0)" } } == "scopes")
        #expect(field { $0.audiences = [""] } == "audience")
        #expect(field { $0.audiences = Array(repeating: "a", count: 17) } == "audience")
        #expect(field { $0.lifetimeSeconds = 0 } == "expires_in")
        #expect(field { $0.lifetimeSeconds = .max } == "expires_in")
        #expect(field { $0.lifetimeSeconds = 31_536_000 } == nil)
        #expect(field { $0.lifetimeSeconds = 31_536_001 } == "expires_in")
        #expect(field { $0.notBeforeAt = World.now + 3600 } == "not_before")
        #expect(field { $0.notBeforeAt = .max } == "not_before")
        #expect(field { $0.notBeforeAt = -1 } == "not_before")
        for name in MintRequest.reservedClaims { #expect(field { $0.claims = JSONObject([(name, "x")]) } == "claims.\(name)") }
        #expect(field { $0.certificateFingerprint = "ab" } == "certificate_fingerprint")
        #expect(field { $0.name = "a\u{1b}[0m" } == "name")
        #expect(field { $0.claims = ["x": .string(String(repeating: "x", count: 8000))] } == "\(MintError.tooLarge)")
    }

    @Test("claims that cannot fit are rejected before the token is drafted or stored")
    func tooManyClaims() throws {
        let world = try World(.es256)
        var request = MintRequest(subject: "alice", scopes: ["read"])
        request.claims = JSONObject((0..<1_000).map { ("c\($0)", 0) })
        #expect(throws: MintError.tooLarge) { try TokenMinter.draft(request, in: world.view(), now: World.now) }
        request.claims = ["x": .string(String(repeating: "x", count: 5_500))]
        #expect(try TokenMinter.mint(request, in: world.view(), now: World.now).token.utf8.count > 7_500)
    }

    @Test("a bound token is good with its certificate only")
    func bound() throws {
        let world = try World(.es256)
        let fingerprint = String(repeating: "0f", count: 32)
        let token = Array(try mint(world) { $0.certificateFingerprint = fingerprint }.token.utf8)
        #expect(verdict(token, try world.view()).reason == .certificateBindingMismatch)
        #expect(verdict(token, try world.view(), Expectation(clientCertificateThumbprint: fingerprint)).reason == nil)
    }

    @Test("a token for later is not good yet")
    func notBefore() throws {
        let world = try World(.es256)
        let token = Array(try mint(world) { $0.notBeforeAt = World.now + 100 }.token.utf8)
        #expect(verdict(token, try world.view()).reason == .notYetValid)
        #expect(verdict(token, try world.view(), now: World.now + 95).reason == nil)
    }
}
