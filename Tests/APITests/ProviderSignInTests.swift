import Bodies
import Cluster
import EventLoop
import JOSE
import Notation
import Raft
import Synchronization
import Testing
import TrustStore

@testable import API
@testable import SignIn

@Suite("Sign-ins at an identity provider end when they are revoked", .timeLimit(.minutes(30)))
struct ProviderSignInTests {
    private static let form = ["Content-Type: application/x-www-form-urlencoded"]

    private func console(_ method: String, _ route: String, _ body: String?, cookie: String?, _ served: ServedMember)
        async throws -> Reception
    {
        try await served.send(
            method, "/ui/\(route)", body: body,
            fields: ["Sec-Fetch-Site: same-origin"] + (cookie.map { ["Cookie: \($0)"] } ?? []))
    }

    /// The provider cookie is the last one of a response.
    private func cookie(in response: Reception) throws -> String {
        try #require(response.fields["set-cookie"].map { String($0.prefix { $0 != ";" }) }, "\(response)")
    }

    private func begin(_ served: ServedMember) async throws -> Reception {
        try await console(
            "POST", "sign-in-provider", #"{"provider":"corp","redirect":"https://test/ui/"}"#, cookie: nil, served)
    }

    private func respond(to start: Reception, _ provider: MockIdentityProvider, _ served: ServedMember) async throws
        -> Reception
    {
        let location = try #require(start.json["location"]?.stringValue, "\(start)")
        let match = try #require(location.firstMatch(of: /state=([^&]+)&nonce=([^&]+)/))
        let nonce = String(match.2)
        provider.state.withLock { $0.claims["nonce"] = .string(nonce) }
        return try await console(
            "POST", "sign-in-answer", #"{"answer":"code=c&state=\#(match.1)"}"#, cookie: try cookie(in: start), served)
    }

    /// Returns the renewal cookie.
    private func signIn(_ provider: MockIdentityProvider, _ served: ServedMember) async throws -> String {
        try cookie(in: try await respond(to: try await begin(served), provider, served))
    }

    private func renew(_ cookie: String, _ served: ServedMember) async throws -> Reception {
        try await console("POST", "sign-in-answer", "{}", cookie: cookie, served)
    }

    private func exchange(_ token: String, _ more: String, _ served: ServedMember) async throws -> Reception {
        let body =
            "grant_type=\(OAuthName.tokenExchange)&subject_token_type=\(OAuthName.idTokenType)&subject_token=\(token)"
        return try await served.send("POST", "/oauth2/token", body: body + more, fields: Self.form)
    }

    private func status(of token: String, _ served: ServedMember) async throws -> Int {
        try await served.send("GET", "/auth/verify", token: token).status
    }

    @Test("a revocation covers tokens of an issuer whose clock is ahead", arguments: ["subject", "issuer", "before"])
    func fastClock(field: String) async throws {
        try await MockIdentityProvider.with { provider, served in
            let now = served.member.time.roughSeconds
            let token = try provider.token(["iat": .integer(now + 30)])
            let exchanged = try #require(try await exchange(token, "", served).json["access_token"]?.stringValue)
            let values: [String: JSON] = [
                "subject": "corp:ann", "issuer": "corp", "before": .integer(served.member.time.roughSeconds),
            ]
            var body = JSONObject()
            body[field] = values[field]
            _ = try await served.operate("POST", "/1.0/revocations", .object(body))
            #expect(try await status(of: token, served) == 401)
            #expect(try await status(of: exchanged, served) == 401)
        }
    }

    @Test("the console does not renew a sign-in from before a revocation", arguments: ["subject", "issuer"])
    func consoleRenewal(field: String) async throws {
        try await MockIdentityProvider.with { provider, served in
            let now = served.member.time.roughSeconds
            provider.state.withLock { $0.claims["iat"] = .integer(now - 100) }
            let first = try await signIn(provider, served)
            provider.state.withLock { $0.claims["iat"] = nil }
            let second = try cookie(in: try await renew(first, served))
            var body: JSONObject = ["before": .integer(now - 50)]
            body[field] = field == "subject" ? "corp:ann" : "corp"
            _ = try await served.operate("POST", "/1.0/revocations", .object(body))
            for cookie in [first, second] { #expect(try await renew(cookie, served).error.contains("revoked")) }
            #expect(try await renew(try await signIn(provider, served), served).status == 200, "a new sign-in works")
        }
    }

    @Test("signing out ends every copy of the renewal cookie, and tells the provider once")
    func signOut() async throws {
        try await MockIdentityProvider.with { provider, served in
            let first = try await signIn(provider, served)
            let otherBrowser = try await signIn(provider, served)
            let second = try cookie(in: try await renew(first, served))
            for _ in 0..<2 {
                #expect(try await console("DELETE", "sign-in", nil, cookie: second, served).json["revoked"] == true)
            }
            #expect(provider.count(of: "/revoke") == 1)
            for cookie in [first, second] { #expect(try await renew(cookie, served).status == 400) }
            #expect(try await renew(otherBrowser, served).status == 200)
        }
    }

    @Test("the renewal cookie does not disclose the refresh token, and cannot be written by the browser")
    func encryptedCookie() async throws {
        try await MockIdentityProvider.with { provider, served in
            let parts = try await signIn(provider, served).split(separator: "=")
            let bytes = try #require(Base64URL.decode(String(parts[1].dropFirst(2))))
            #expect(!String(decoding: bytes, as: UTF8.self).contains(MockIdentityProvider.refreshToken))
            let plain: JSON = ["provider": "corp", "refresh_token": .string(MockIdentityProvider.refreshToken)]
            for value in [Base64URL.encode(plain.encoded()), "r." + Base64URL.encode(Array(bytes.dropLast())), "r."] {
                #expect(try await renew("\(parts[0])=\(value)", served).status == 400)
            }
        }
    }

    @Test("an exchange that continues a sign-in is rejected if the sign-in or its last token was revoked")
    func exchangeRenewal() async throws {
        try await MockIdentityProvider.with { provider, served in
            let now = served.member.time.roughSeconds
            let history = "&signed_in_at=\(now - 100)&previous_token_id="
            let renewed = try #require(
                try await exchange(try provider.token(), history + "a", served).json["access_token"]?.stringValue)
            _ = try await served.operate("POST", "/1.0/revocations", ["token_id": "a"])
            #expect(try await exchange(try provider.token(), history + "a", served).json["error"] == "invalid_grant")
            _ = try await served.operate(
                "POST", "/1.0/revocations", ["subject": "corp:ann", "before": .integer(now - 50)])
            #expect(try await exchange(try provider.token(), history + "b", served).json["error"] == "invalid_grant")
            #expect(try await status(of: renewed, served) == 401)
            #expect(try await exchange(try provider.token(), "", served).status == 200)
            #expect(
                try await exchange(try provider.token(), "&signed_in_at=soon", served).json["error"]
                    == "invalid_request")
        }
    }

    @Test("a logout also ends later tokens of its session, and a replay writes nothing")
    func backChannelLogout() async throws {
        try await MockIdentityProvider.with { provider, served in
            let logout = try provider.token([
                "sid": "laptop", "jti": "1", "iat": .integer(served.member.time.roughSeconds - 30),
                "events": .object([LogoutToken.event: [:]]),
            ])
            func send() async throws -> Int {
                try await served.send("POST", BackChannelLogout.path, body: "logout_token=\(logout)", fields: Self.form)
                    .status
            }
            #expect(try await send() == 200)
            #expect(try await status(of: try provider.token(["sid": "laptop"]), served) == 401)
            #expect(try await status(of: try provider.token(["sid": "phone"]), served) == 200)
            let index = served.member.view.state.lastCommandIndex
            #expect(try await send() == 200)
            #expect(served.member.view.state.lastCommandIndex == index)
        }
    }

    @Test("concurrent sign-ins share one discovery fetch")
    func sharedDiscovery() async throws {
        try await MockIdentityProvider.with { provider, served in
            try await withThrowingTaskGroup(of: Int.self) { group in
                for _ in 0..<40 { group.addTask { try await begin(served).status } }
                for try await status in group { #expect(status == 200) }
            }
            #expect(provider.count(of: "/.well-known/openid-configuration") == 1)
        }
    }

    @Test("calls to a provider beyond the limit get 503 until one ends")
    func callLimit() async throws {
        try await MockIdentityProvider.with { provider, served in
            let settings = APISettings(ownUserID: ServedMember.ownUserID)
            let busy = ServedMember(
                serving: served.member, adminToken: served.adminToken, on: served.loop, settings: settings)
            for _ in 0..<ProviderConnections.callsMax { #expect(settings.providers.beginCall(to: "corp")) }
            let start = try await begin(busy)
            #expect(try await respond(to: start, provider, busy).status == 503)
            #expect(provider.count(of: "/token") == 0)
            settings.providers.endCall(to: "corp")
            for _ in 0..<2 { #expect(try await respond(to: start, provider, busy).status == 200) }
        }
    }
}
