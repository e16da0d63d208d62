import Crypto
import EventLoop
import HTTP
import JOSE
import Notation
import Testing

@testable import API
@testable import Commands
@testable import SignIn
@testable import credence

/// Tests the logic of signing in at an identity provider, without running a provider.
@Suite struct SignInTests {
    private let provider = SignInProvider(
        name: "corp", issuer: "https://sso.example/realms/corp", clientID: "credence", scopes: ["openid", "email"])

    private func document(_ changes: JSONObject = [:], issuer: String = "https://sso.example/realms/corp")
        throws(SignInError) -> ProviderDocument
    {
        var document: JSONObject = [
            "issuer": "https://sso.example/realms/corp", "token_endpoint": "https://sso.example/token",
            "authorization_endpoint": "https://sso.example/auth",
        ]
        for change in changes.members { document[change.name] = change.value == .null ? nil : change.value }
        return try ProviderDocument(JSON.object(document).encoded(), of: issuer)
    }

    // MARK: - Authorization code flow

    /// RFC 7636, appendix B.
    private let grant = CodeGrant(
        state: "s t", nonce: "n", verifier: "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk",
        redirect: "http://127.0.0.1:8/")

    @Test("the authorization URL contains the RFC 7636 example challenge and not the verifier")
    func location() throws {
        let location = try grant.location(at: document(), for: provider)
        #expect(
            location
                == "https://sso.example/auth?response_type=code&client_id=credence&redirect_uri=http%3A%2F%2F127.0.0.1%3A8%2F&scope=openid%20email&state=s%20t"
                + "&nonce=n&code_challenge=E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM&code_challenge_method=S256")
        #expect(
            try grant.location(
                at: document(["authorization_endpoint": "https://sso.example/auth?realm=x"]), for: provider
            ).hasPrefix(
                "https://sso.example/auth?realm=x&response_type"))
        #expect(
            try grant.location(at: document(["scopes_supported": ["openid"]]), for: provider).contains("&scope=openid&")
        )
        #expect(throws: SignInError.notOffered(.browser)) {
            try grant.location(at: document(["authorization_endpoint": .null]), for: provider)
        }
    }

    @Test("two sign-ins share no secret values")
    func fresh() {
        let first = CodeGrant.begin(redirect: "r")
        let second = CodeGrant.begin(redirect: "r")
        #expect(
            Set([first.state, first.nonce, first.verifier, second.state, second.nonce, second.verifier]).count == 6)
        #expect(first.verifier.utf8.count == 43)
    }

    @Test(
        "a response that belongs to another sign-in is rejected, whatever it contains",
        arguments: [
            "code=c", "code=c&state=other", "code=c&state=s+t&state=s+t", "code=c&state=", "error=access_denied",
            "code=c&state=s+t&iss=https://evil.example",
        ])
    func foreignAnswer(query: String) throws {
        #expect(throws: SignInError.notAsked) {
            try grant.code(in: QueryItems(form: Array(query.utf8)), from: provider)
        }
    }

    @Test("a response to this sign-in yields its code or the provider's error")
    func answer() throws {
        func code(_ query: String) throws -> String {
            try grant.code(in: QueryItems(form: Array(query.utf8)), from: provider)
        }
        #expect(try code("state=s+t&code=c%2F1") == "c/1")
        #expect(try code("state=s+t&code=c&iss=https%3A%2F%2Fsso.example%2Frealms%2Fcorp") == "c")
        #expect(throws: SignInError.refused(code: "access_denied", words: "no")) {
            try code("state=s+t&error=access_denied&error_description=no")
        }
        #expect(throws: SignInError.unusableAnswer(lacking: "code")) { try code("state=s+t&code=") }
    }

    private func token(_ changes: JSONObject = [:]) -> String {
        var claims: JSONObject = ["iss": .string(provider.issuer), "aud": "credence", "nonce": "n"]
        for change in changes.members { claims[change.name] = change.value == .null ? nil : change.value }
        return "e30.\(Base64URL.encode(JSON.object(claims).encoded())).c2ln"
    }

    @Test("a token with the wrong nonce, audience or issuer is rejected")
    func tokens() throws {
        try grant.check(token(), from: provider)
        try grant.check(token(["aud": ["other", "credence"]]), from: provider)
        for (claim, value) in [
            ("nonce", "m"), ("nonce", .null), ("aud", "other"), ("aud", ["other"]), ("aud", .null),
            ("iss", "https://sso.example/realms/corp/"),
        ]
            as [(String, JSON)]
        {
            #expect(throws: SignInError.wrongToken(claim: claim), "\(claim) \(value)") {
                try grant.check(token([claim: value]), from: provider)
            }
        }
        #expect(throws: SignInError.unusableAnswer(lacking: "id_token")) { try grant.check("opaque", from: provider) }
    }

    // MARK: - Discovery

    @Test("a discovery document with another issuer or a non-TLS endpoint is rejected")
    func documents() throws {
        #expect(try document().takesBasic)
        #expect(try !document(["token_endpoint_auth_methods_supported": ["client_secret_post"]]).takesBasic)
        #expect(throws: SignInError.otherIssuer) { try document(["issuer": "https://sso.example/realms/corp/"]) }
        #expect(throws: SignInError.unusableAnswer(lacking: "token_endpoint")) {
            try document(["token_endpoint": .null])
        }
        #expect(throws: SignInError.malformedURL(of: "token_endpoint", .clearText)) {
            try document(["token_endpoint": "http://127.0.0.1/token"])
        }
        #expect(throws: SignInError.malformedURL(of: "authorization_endpoint", .noScheme)) {
            try grant.location(at: document(["authorization_endpoint": "javascript:alert(1)"]), for: provider)
        }
        #expect(throws: SignInError.unusableAnswer(lacking: "discovery document")) {
            try ProviderDocument(Array("<html>".utf8), of: provider.issuer)
        }
        #expect(
            try "\(ProviderDocument.location(of: "https://sso.example/"))"
                == "https://sso.example/.well-known/openid-configuration")
    }

    // MARK: - Device flow

    private func poll(interval: JSON = 5) throws -> DevicePoll {
        DevicePoll(
            try DeviceGrant([
                "device_code": "d", "user_code": "u", "verification_uri": "v", "expires_in": 100, "interval": interval,
            ]), now: 1_000)
    }

    @Test("polling continues, and slows down after slow_down or a timeout")
    func polling() throws {
        var poll = try poll()
        #expect(poll.intervalSeconds == 5)
        try poll.notYet(because: .refused(code: "authorization_pending", words: nil), now: 1_005)
        #expect(poll.intervalSeconds == 5)
        try poll.notYet(because: .refused(code: "slow_down", words: nil), now: 1_010)
        #expect(poll.intervalSeconds == 10)
        try poll.notYet(because: .server(.timedOut(after: .seconds(10))), now: 1_020)
        #expect(poll.intervalSeconds == 20)
        #expect(throws: SignInError.expired) {
            try poll.notYet(because: .refused(code: "authorization_pending", words: nil), now: 1_100)
        }
        #expect(try self.poll(interval: 0).intervalSeconds == 1)
        #expect(try self.poll(interval: .null).intervalSeconds == 5)
    }

    @Test(
        "polling stops when the user denies access, the code expires or another fatal error occurs",
        arguments: [
            (
                SignInError.refused(code: "access_denied", words: nil),
                SignInError.refused(code: "access_denied", words: nil)
            ),
            (.refused(code: "expired_token", words: nil), .expired),
            (.refused(code: "invalid_grant", words: nil), .refused(code: "invalid_grant", words: nil)),
            (.server(.certificate(.expired)), .server(.certificate(.expired))),
        ])
    func stopping(answer: SignInError, end: SignInError) throws {
        var poll = try poll()
        #expect(throws: end) { try poll.notYet(because: answer, now: 1_001) }
    }

    // MARK: - Stored sign-ins

    @Test("a sign-in applies to members with the same address or certificate, and not to another cluster")
    func places() {
        let place = ClusterPlace(addresses: ["a:1"], fingerprints: ["f", "ca", "other"], ownFingerprints: ["f", "ca"])
        func covers(_ addresses: [String], trusting fingerprints: [String]) -> Bool {
            place.covers(ClusterPlace(addresses: addresses, fingerprints: fingerprints))
        }
        #expect(covers(["b:1"], trusting: ["ca"]) && covers(["a:1"], trusting: ["ca", "other"]))
        #expect(!covers(["b:1"], trusting: ["ca", "other"]) && !covers(["b:1"], trusting: ["other"]))
        #expect(!covers(["a:1"], trusting: ["g"]), "another cluster at the same address")
        #expect(!covers(["a:1", "b:1"], trusting: ["g", "ca"]), "a remote that claims this cluster's CA")
        #expect(!covers([], trusting: []))
        #expect(
            !place.isSame(
                as: ClusterPlace(addresses: ["b:1"], fingerprints: place.fingerprints, ownFingerprints: ["other"])))
    }

    @Test("a stored sign-in survives a JSON round trip")
    func stored() throws {
        let place = ClusterPlace(addresses: ["a:1"], fingerprints: ["f"], ownFingerprints: ["f"])
        for secret in [nil, "s"] {
            let login = SignedIn(
                provider: provider, secret: secret, user: "corp:1", token: "t", endsAt: 5, refreshToken: secret,
                place: place)
            #expect(try SignedIn(json: login.json) == login)
        }
    }
}
