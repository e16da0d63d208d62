import Cluster
import Crypto
import EventLoop
import JOSE
import Raft
import Testing
import Tokens
import TrustStore

@testable import API

/// An external issuer's token works wherever a cluster token does. It can be exchanged for a cluster token without any
/// other credential.
@Suite("Tokens of trusted issuers, over HTTP", .timeLimit(.minutes(30)))
struct IssuerTokenAPITests {
    private struct Issuer {
        let key: JWSSigningKey
        let iss = "https://sso.example"

        init() throws { key = try .generate(.es256) }

        func token(_ changes: [String: JSON?] = [:]) throws -> String {
            let now = WallClock.nowSeconds()
            var claims: JSONObject = [
                "iss": .string(iss), "aud": "credence.example", "sub": "248289761001", "exp": .integer(now + 300),
                "iat": .integer(now),
                "email": "ann@example.com", "groups": ["staff", "admins"],
            ]
            for (name, value) in changes { claims[name] = value }
            return String(
                decoding: try JWSCompact.sign(payload: JSON.object(claims).encoded(), type: "JWT", with: key),
                as: UTF8.self)
        }
    }

    private func trusted(_ served: ServedMember) async throws -> Issuer {
        let issuer = try Issuer()
        let spki = try #require(issuer.key.verificationKey.publicKey?.spki)
        let keys = [IssuerKey(keyID: issuer.key.keyID, algorithm: .es256, publicKey: spki)]
        try await propose(
            NewIssuer(
                name: "corp", issuer: issuer.iss, audiences: ["credence.example"], clientID: "credence.example",
                source: .file, keys: keys),
            served)
        try await propose(
            AddIssuerRule(
                IssuerRule(match: [ClaimMatch("groups", ["admins"])], scopes: ["write", "deploy"]), to: "corp"), served)
        return issuer
    }

    private func propose(_ change: any Change, _ served: ServedMember) async throws {
        _ = try await served.member.propose(change, by: TrustStore.Actor(id: "test", method: "unix", address: nil))
    }

    private func exchange(_ token: String, _ served: ServedMember, _ more: String = "") async throws -> Reception {
        let body =
            "grant_type=urn:ietf:params:oauth:grant-type:token-exchange&subject_token_type=urn:ietf:params:oauth:token-type:id_token&subject_token=\(token)\(more)"
        return try await served.send(
            "POST", "/oauth2/token", body: body, fields: ["Content-Type: application/x-www-form-urlencoded"])
    }

    @Test("an external token is accepted by /auth/verify, /1.0/tokens/verify and the API")
    func accepted() async throws {
        try await ServedMember.with { served async throws in
            let issuer = try await trusted(served)
            let token = try issuer.token()
            let answer = try await served.send("GET", "/auth/verify?scope=deploy", token: token)
            #expect(answer.status == 200 && answer.fields["x-auth-subject"] == "corp:248289761001", "\(answer)")
            #expect(answer.fields["x-auth-method"] == "issuer" && answer.fields["x-auth-scopes"] == "write deploy")
            #expect(try await served.send("GET", "/auth/verify?scope=admin", token: token).status == 403)
            #expect(try await served.send("GET", "/1.0/certificates", token: token).status == 200)
            #expect(
                try await served.send("GET", "/1.0/certificates", token: try issuer.token(["groups": ["staff"]])).status
                    != 200)
            let review = try await served.operate("POST", "/1.0/tokens/verify", ["token": .string(token)])
            #expect(review["valid"] == true && review["subject"] == "corp:248289761001" && review["method"] == "issuer")
        }
    }

    @Test("an external token is exchanged without client credentials, and revoking it revokes the new token")
    func exchanged() async throws {
        try await ServedMember.with { served async throws in
            let issuer = try await trusted(served)
            let foreign = try issuer.token()
            let answer = try await exchange(foreign, served, "&client_id=credence")
            #expect(answer.status == 200 && answer.json["scope"] == "write deploy", "\(answer)")
            let token = try #require(answer.json["access_token"]?.stringValue)
            let seen = try await served.operate("POST", "/1.0/tokens/verify", ["token": .string(token)])
            #expect(
                seen["method"] == "cluster" && seen["subject"] == "corp:248289761001"
                    && seen["claims"]?["email"] == "ann@example.com", "\(seen)")
            #expect((answer.json["expires_in"]?.integerValue ?? .max) <= 300)
            #expect(try await served.send("GET", "/1.0/certificates", token: token).status == 200)
            let less = try await exchange(foreign, served, "&scope=read")
            #expect(less.json["scope"] == "read")
            #expect(try await exchange(foreign, served, "&scope=admin").json["error"] == "invalid_scope")
            // Neither a token that matches no rule nor a cluster token authenticates the caller for an exchange.
            #expect(
                try await exchange(try issuer.token(["groups": ["staff"]]), served).json["error"] == "invalid_request")
            #expect(try await exchange(token, served).json["error"] == "invalid_client")
            _ = try await served.operate("POST", "/1.0/revocations", ["token": .string(foreign)])
            #expect(try await served.send("GET", "/auth/verify", token: token).status == 401)
            #expect(try await exchange(foreign, served).json["error"] == "invalid_request")
        }
    }
}
