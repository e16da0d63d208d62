import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Notation
import Synchronization
import Testing

@testable import API
@testable import SignIn

@Suite("Sign-in follows the provider's dialect", .timeLimit(.minutes(30)))
struct ProviderDialectTests {
    /// Responds to POST requests from a list, and records their forms.
    private final class ScriptedProvider: RequestHandler {
        struct State {
            var document = JSONObject()
            var responses: [(status: Int, body: JSON)] = []
            var forms: [QueryItems] = []
        }

        let state = Mutex(State())

        func handle(_ request: IncomingRequest) -> Reply {
            let form = request.method == .post ? try? QueryItems(form: request.body) : nil
            let (status, body): (Int, JSON) = state.withLock { state in
                guard let form else { return (200, .object(state.document)) }
                state.forms.append(form)
                return state.responses.isEmpty ? (404, .null) : state.responses.removeFirst()
            }
            return .now(
                OutgoingResponse(
                    status: HTTPResponse.Status(code: status), contentType: "application/json",
                    fields: status == 429 ? [.retryAfter: "17"] : [:], text: body.encodedString))
        }

        func refusal(_ error: HTTPParseError) -> OutgoingResponse {
            OutgoingResponse(status: error.status, contentType: "text/plain", text: "")
        }
    }

    private static let device: JSON = [
        "device_code": "d", "user_code": "u", "verification_url": "v", "expires_in": "900", "interval": "2",
    ]

    /// Returns the forms that the provider received.
    private func run(
        metadata: JSONObject = [:], secret: String? = nil, responses: [(status: Int, body: JSON)],
        _ body: (ProviderClient, ProviderDocument) async throws -> Void
    ) async throws -> [QueryItems] {
        let provider = ScriptedProvider()
        let loop = try EventLoop(name: "provider")
        defer { loop.shutdown() }
        let server = HTTPServer(loops: [loop]) { _ in provider }
        let url = "http://\(try await server.listen(.clear(.loopback(port: 0))))"
        var document = metadata
        for name in ["issuer", "token_endpoint", "device_authorization_endpoint"] { document[name] = .string(url) }
        provider.state.withLock { [document] in $0 = ScriptedProvider.State(document: document, responses: responses) }
        do {
            let client = try ProviderClient(
                SignInProvider(name: "corp", issuer: url, clientID: "credence", scopes: ["openid"]), secret: secret,
                on: loop, now: WallClock.nowSeconds)
            try await body(client, try await client.document())
        } catch {
            Issue.record(error)
        }
        await server.stop(grace: .zero)
        return provider.state.withLock { $0.forms }
    }

    @Test("the device flow uses PKCE if the provider supports it", arguments: [true, false])
    func devicePKCE(isSupported: Bool) async throws {
        let forms = try await run(
            metadata: isSupported ? ["code_challenge_methods_supported": ["plain", "S256"]] : [:],
            responses: [(200, Self.device), (200, ["id_token": "t"])]
        ) { client, document in
            _ = try await client.tokens(by: try await client.device(at: document).form, at: document)
        }
        try #require(forms.count == 2)
        #expect(forms[0]["code_challenge_method"] == (isSupported ? "S256" : nil))
        #expect((forms[1]["code_verifier"] != nil) == isSupported)
        #expect(
            forms[0]["code_challenge"]
                == forms[1]["code_verifier"].map { Base64URL.encode(SHA256.hash(Array($0.utf8))) })
    }

    @Test("polling continues after rate limits, outages and errors with status 200")
    func polling() async throws {
        let responses: [(status: Int, body: JSON)] = [
            (200, Self.device), (200, ["error": "authorization_pending"]), (503, ["error": "maintenance"]),
            (429, ["error": "slow_down"]), (429, ["error": "too_many_requests"]),
        ]
        _ = try await run(responses: responses) { client, document in
            let grant = try await client.device(at: document)
            #expect(grant.expiresInSeconds == 900)
            var poll = DevicePoll(grant, now: 0)
            for interval: Int64 in [2, 4, 9, 17] {
                let error = await #expect(throws: SignInError.self) {
                    try await client.tokens(by: grant.form, at: document)
                }
                try poll.notYet(because: try #require(error), now: 1)
                #expect(poll.intervalSeconds == interval)
            }
        }
    }

    @Test(
        "a rejected Basic header is followed by the secret in the form only if the provider lists that",
        arguments: [true, false])
    func secretInForm(isListed: Bool) async throws {
        let forms = try await run(
            metadata: isListed
                ? ["token_endpoint_auth_methods_supported": ["client_secret_basic", "client_secret_post"]] : [:],
            secret: "s", responses: [(401, ["error": "invalid_client"]), (200, Self.device)]
        ) { client, document in
            let grant = try? await client.device(at: document)
            #expect((grant != nil) == isListed)
        }
        #expect(forms.map { $0["client_secret"] } == (isListed ? [nil, "s"] : [nil]))
    }

    @Test("a bad endpoint fails only the request that needs it")
    func unusedEndpoint() async throws {
        let forms = try await run(
            metadata: ["revocation_endpoint": "/revoke", "authorization_endpoint": "urn:none"],
            responses: [(200, Self.device)]
        ) { client, document in
            _ = try await client.device(at: document)
            await #expect(throws: SignInError.malformedURL(of: "revocation_endpoint", .noScheme)) {
                try await client.revoke(refreshToken: "r", at: document)
            }
        }
        #expect(forms.count == 1)
    }

    @Test("scopes that an administrator chose are requested even if the provider does not list them")
    func exactScopes() async throws {
        _ = try await run(metadata: ["scopes_supported": ["openid", "email"]], responses: []) { _, document in
            for (isExact, expected) in [(true, "openid email groups"), (false, "openid email")] {
                let provider = SignInProvider(
                    name: "corp", issuer: "i", clientID: "c", scopes: ["openid", "email", "groups"], discoveryURL: "d",
                    hasExactScopes: isExact)
                #expect(document.scope(for: provider) == expected)
                let decoded = try SignInProvider(json: provider.json)
                #expect(decoded == provider)
            }
        }
    }
}
