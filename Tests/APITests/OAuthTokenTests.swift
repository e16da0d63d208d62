import Bodies
import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import Tokens
import TrustStore

@testable import API

@Suite("The token endpoint", .timeLimit(.minutes(30)))
struct OAuthTokenTests {
    private static let form = ["Content-Type: application/x-www-form-urlencoded"]

    private func trusted(_ served: ServedMember, restricted: Bool = false) async throws -> TestClient {
        let client = try TestClient()
        _ = try await served.operate(
            "POST", "/1.0/certificates", ["type": "client", "certificate": .string(client.certificate.pem), "restricted": .bool(restricted)])
        return client
    }

    private func ask(_ served: ServedMember, _ fields: [String: String], _ client: TestClient? = nil) async throws -> Reception {
        let body = fields.map { "\($0.key)=\(percentEncoded($0.value))" }.joined(separator: "&")
        return try await served.send("POST", "/oauth2/token", body: body, fields: Self.form, over: client.map { .tlsWith($0.certificate) } ?? .tls)
    }

    private func percentEncoded(_ text: String) -> String {
        text.utf8.map { byte in
            let isPlain = byte.isASCIIAlphanumeric || "-._".utf8.contains(byte)
            return isPlain ? String(UnicodeScalar(byte)) : "%" + Hex.encode([byte]).uppercased()
        }.joined()
    }

    private func verdict(_ token: String, _ served: ServedMember) async throws -> JSON {
        try await MockTokenIssuer.verdict(token, served)
    }

    private func assertion(_ client: TestClient, _ served: ServedMember, _ changes: JSONObject = [:]) throws -> String {
        let issuer = served.member.view.state.cluster?.issuer ?? ""
        var claims: JSONObject = [
            "iss": .string(client.fingerprint), "aud": .string(issuer + "/oauth2/token"), "jti": .string(Hex.encode(SecureRandom.bytes(8))),
        ]
        for member in changes.members { claims[member.name] = member.value }
        return try client.token(claims)
    }

    private func byAssertion(_ assertion: String, _ more: [String: String] = [:]) -> [String: String] {
        ["grant_type": "client_credentials", "client_assertion": assertion, "client_assertion_type": OAuthName.assertionType]
            .merging(more) { $1 }
    }

    @Test("a client with a trusted certificate on its connection gets the least unasked, and what it asks for")
    func mutualTLS() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let answer = try await ask(served, ["grant_type": "client_credentials", "client_id": client.fingerprint], client)
            #expect(answer.status == 200 && answer.json["token_type"] == "Bearer" && answer.json["scope"] == "read", "\(answer)")
            #expect(answer.json["expires_in"] == 3600 && answer.fields["cache-control"] == "no-store")
            let token = try #require(answer.json["access_token"]?.stringValue)
            let seen = try await verdict(token, served)
            #expect(seen["valid"] == true && seen["method"] == "cluster" && seen["subject"] == .string(client.fingerprint))
            #expect(seen["claims"]?["client_id"] == .string(client.fingerprint))
            let header = try #require(Base64URL.decode(String(token.prefix { $0 != "." })))
            #expect(try JSON(parsing: header)["typ"] == "at+jwt", "RFC 9068")
            let more = try await ask(served, ["grant_type": "client_credentials", "scope": "write backup", "audience": "reports"], client)
            let wide = try await verdict(try #require(more.json["access_token"]?.stringValue), served)
            #expect(wide["scopes"] == ["write", "backup"] && wide["claims"]?["aud"] == "reports")
        }
    }

    @Test("a bound token is good only with the client's certificate, and a revoked certificate takes the client's tokens along")
    func boundAndRevoked() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let bound = try #require(try await ask(served, ["grant_type": "client_credentials", "certificate_bound": "true"], client).json["access_token"]?.stringValue)
            let free = try #require(try await ask(served, ["grant_type": "client_credentials"], client).json["access_token"]?.stringValue)
            #expect(try await served.send("GET", "/auth/verify", token: bound).status == 401)
            #expect(try await served.send("GET", "/auth/verify", token: bound, over: .tlsWith(client.certificate)).status == 200)
            #expect(try await verdict(free, served)["valid"] == true)
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(client.fingerprint)])
            #expect(try await verdict(free, served)["reason"] == "certificate_revoked")
            #expect(try await ask(served, ["grant_type": "client_credentials"], client).json["error"] == "invalid_client")
        }
    }

    @Test("a client revokes its own token with an assertion, repeatedly, but not another client's", arguments: ["token", "revoke"])
    func revocationByAssertion(endpoint: String) async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served, restricted: true)
            let issuer = try #require(served.member.view.state.cluster?.issuer)
            func revoke(_ token: String, proof: String? = nil) async throws -> Int {
                let proof = try proof ?? assertion(client, served, ["aud": .string("\(issuer)/oauth2/\(endpoint)")])
                let body = "token=\(token)&client_assertion=\(proof)&client_assertion_type=\(OAuthName.assertionType)"
                return try await served.send("POST", "/oauth2/revoke", body: body, fields: Self.form).status
            }
            let used = try assertion(client, served)
            let own = try #require(try await ask(served, byAssertion(used)).json["access_token"]?.stringValue)
            #expect(try await revoke(own, proof: used) == 401)
            #expect(try await revoke(own + "%0A") == 200)
            #expect(try await verdict(own, served)["reason"] == "token_revoked")
            for token in [own, "not-a-token"] { #expect(try await revoke(token) == 200) }
            #expect(try await revoke(try await served.mint("other", ["app"])) == 403)
        }
    }

    @Test("private_key_jwt: an assertion for us is a proof; each of its rules is needed")
    func privateKeyJWT() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served), stranger = try TestClient()
            let issuer = try #require(served.member.view.state.cluster?.issuer)
            for audience in [issuer, issuer + "/oauth2/token"] {
                let good = try await ask(served, byAssertion(try assertion(client, served, ["aud": .string(audience)])))
                #expect(good.status == 200, "\(good)")
            }
            let now = WallClock.nowSeconds()
            let refused: [(String, JSONObject)] = [
                ("another audience", ["aud": "https://elsewhere"]), ("no audience", ["aud": .null]), ("no end", ["exp": .null]), ("ended", ["exp": .integer(now - 1)]),
                ("an end too far away, and no time of issue", ["exp": .integer(now + 700), "iat": .null, "nbf": .null]),
                ("issued long ago", ["exp": .integer(now + 700), "iat": .integer(now - 601)]), ("issued tomorrow", ["exp": .integer(now + 90_000), "iat": .integer(now + 86_400)]),
                ("not begun", ["nbf": .integer(now + 60)]), ("another issuer", ["iss": .string(stranger.fingerprint)]), ("no issuer", ["iss": .null]),
                ("somebody else's name", ["iss": .string(stranger.fingerprint), "sub": .string(stranger.fingerprint)]),
            ]
            for (what, changes) in refused {
                let answer = try await ask(served, byAssertion(try assertion(client, served, changes)))
                #expect(answer.status == 401 && answer.json["error"] == "invalid_client", "\(what): \(answer)")
                #expect(answer.challenge == "Bearer")
            }
            for forged in [try assertion(stranger, served), String(try assertion(client, served).dropLast(4)) + "AAAA", "x.y.z", try client.token()] {
                #expect(try await ask(served, byAssertion(forged)).json["error"] == "invalid_client")
            }
            // An assertion is no token, and a token no assertion.
            let proof = try assertion(client, served)
            #expect(try await verdict(proof, served)["valid"] == false)
            #expect(try await ask(served, byAssertion(proof, ["client_id": stranger.fingerprint])).json["error"] == "invalid_client")
        }
    }

    @Test("an assertion may end in an hour and have no jti, as libraries make it; it counts for ten minutes all the same, and once")
    func assertionOfAnHour() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let now = WallClock.nowSeconds()
            for changes in [["exp": .integer(now + 3_600)], ["exp": .integer(now + 3_600), "jti": .null, "iat": .integer(now - 2)]] as [JSONObject] {
                let proof = try assertion(client, served, changes)
                let answer = try await ask(served, byAssertion(proof))
                #expect(answer.status == 200, "\(answer)")
                let again = try await ask(served, byAssertion(proof))
                #expect(again.status == 401 && again.json["error_description"]?.stringValue?.contains("was already used") == true, "\(again)")
            }
            let late = try await ask(served, byAssertion(try assertion(client, served, ["exp": .integer(now + 3_600), "iat": .integer(now - 700)])))
            #expect(late.json["error_description"]?.stringValue?.contains("600 s after its iat") == true, "the limit is named: \(late)")
        }
    }

    @Test("a token for several, named by resource and audience, is for all of them")
    func severalAudiences() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let body = "grant_type=client_credentials&resource=https%3A%2F%2Fa&resource=https%3A%2F%2Fb&audience=c&audience=https%3A%2F%2Fa"
            let answer = try await served.send("POST", "/oauth2/token", body: body, fields: Self.form, over: .tlsWith(client.certificate))
            let token = try #require(answer.json["access_token"]?.stringValue, "\(answer)")
            #expect(try await verdict(token, served)["claims"]?["aud"] == ["https://a", "https://b", "c"])
        }
    }

    @Test("a token is an at+jwt, which says whom it is for and who got it, or a JWT for applications that know nothing else")
    func types() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let issuer = try #require(served.member.view.state.cluster?.issuer)
            func header(_ token: String) throws -> JSON { try JSON(parsing: try #require(Base64URL.decode(String(token.prefix { $0 != "." })))) }
            let usual = try #require(try await ask(served, ["grant_type": "client_credentials"], client).json["access_token"]?.stringValue)
            #expect(try header(usual)["typ"] == "at+jwt")
            #expect(try await verdict(usual, served)["claims"]?["aud"] == .string(issuer), "RFC 9068 §2.2")
            let jwt = ["requested_token_type": OAuthName.jwtType]
            let plain = try #require(try await ask(served, ["grant_type": "client_credentials"].merging(jwt) { $1 }, client).json["access_token"]?.stringValue)
            #expect(try header(plain)["typ"] == "JWT")
            #expect(try await verdict(plain, served)["claims"]?["aud"] == nil)
            let exchanged = try await ask(served, exchange(plain, jwt), client)
            #expect(exchanged.json["issued_token_type"] == .string(OAuthName.jwtType))
            #expect(try header(try #require(exchanged.json["access_token"]?.stringValue))["typ"] == "JWT")
            let minted = try await served.mint("alice", ["admin"], ["type": "at+jwt"])
            let claims = try await verdict(minted, served)["claims"]
            #expect(try header(minted)["typ"] == "at+jwt" && claims?["aud"] == .string(issuer) && claims?["client_id"] == "alice")
            #expect(try header(try await served.mint("alice", ["read"]))["typ"] == "JWT")
            #expect(try await served.send("GET", "/1.0/keys", token: minted).status == 200)
        }
    }

    @Test("an assertion is good for one request in the whole cluster, also when all members are asked at once")
    func assertionOnce() async throws {
        try await ThreeMembers.with { members async throws in
            let client = try await trusted(members.served[0])
            try await members.settle()
            for _ in 0..<5 {
                let proof = byAssertion(try assertion(client, members.served[0]))
                let answers = try await withThrowingTaskGroup(of: Reception.self) { group in
                    for served in members.served + members.served { group.addTask { try await ask(served, proof) } }
                    return try await group.reduce(into: []) { $0.append($1) }
                }
                #expect(answers.count { $0.status == 200 } == 1, "\(answers)")
                for answer in answers where answer.status != 200 {
                    #expect(answer.status == 401 && answer.json["error"] == "invalid_client")
                    #expect(answer.json["error_description"]?.stringValue?.contains("sign a new one") == true, "\(answer)")
                }
            }
            // An Idempotency-Key repeats an answer's change, and must not repeat the proof.
            let repeated = byAssertion(try assertion(client, members.served[0])).map { "\($0.key)=\(percentEncoded($0.value))" }.joined(separator: "&")
            var statuses: [Int] = []
            for _ in 0..<2 {
                statuses.append(
                    try await members.served[1].send("POST", "/oauth2/token", body: repeated, fields: Self.form + ["Idempotency-Key: once"]).status)
            }
            #expect(statuses == [200, 401])
        }
    }

    @Test("without a majority an assertion buys nothing, and the client is told to ask again")
    func assertionWithoutMajority() async throws {
        try await ThreeMembers.with { members async throws in
            let client = try await trusted(members.served[0])
            try await members.settle()
            let proof = try assertion(client, members.served[0])
            for position in 1...2 { await members.end(position) }
            let answer = try await ask(members.served[0], byAssertion(proof))
            #expect(answer.status == 503 && answer.json["error"] == "temporarily_unavailable" && answer.fields["retry-after"] != nil, "\(answer)")
        }
    }

    @Test("a restricted client gets a token that permits nothing; a metrics certificate is no client")
    func restricted() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served, restricted: true)
            #expect(try await ask(served, ["grant_type": "client_credentials", "scope": "read"], client).json["error"] == "invalid_scope")
            let token = try #require(try await ask(served, ["grant_type": "client_credentials"], client).json["access_token"]?.stringValue)
            #expect(try await verdict(token, served)["scopes"] == .array([]))
            let metrics = try TestClient()
            _ = try await served.operate("POST", "/1.0/certificates", ["type": "metrics", "certificate": .string(metrics.certificate.pem)])
            #expect(try await ask(served, ["grant_type": "client_credentials"], metrics).json["error"] == "invalid_client")
        }
    }

    private func exchange(_ token: String, _ more: [String: String] = [:]) -> [String: String] {
        [
            "grant_type": OAuthName.tokenExchange, "subject_token": token, "subject_token_type": OAuthName.accessTokenType,
        ].merging(more) { $1 }
    }

    @Test("an exchanged token speaks for the same subject, permits no more, ends no later, and dies with the one it came from")
    func tokenExchange() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let parent = try await served.mint("alice", ["write", "reports"], ["expires_in": 60])
            let answer = try await ask(served, exchange(parent, ["scope": "read", "audience": "backend"]), client)
            #expect(answer.status == 200 && answer.json["issued_token_type"] == .string(OAuthName.accessTokenType), "\(answer)")
            let token = try #require(answer.json["access_token"]?.stringValue)
            let seen = try await verdict(token, served)
            #expect(seen["subject"] == "alice" && seen["scopes"] == ["read"] && seen["claims"]?["aud"] == "backend")
            #expect(seen["claims"]?["act"]?["sub"] == .string(client.fingerprint))
            #expect(seen["expires_at"] == (try await verdict(parent, served)["expires_at"]))
            for scope in ["admin", "sign", "backup", "reports admin"] {
                #expect(try await ask(served, exchange(parent, ["scope": scope]), client).json["error"] == "invalid_scope", "\(scope)")
            }
            // A grandchild is tied to all of the line.
            let middle = try #require(try await ask(served, exchange(parent), client).json["access_token"]?.stringValue)
            let last = try #require(try await ask(served, exchange(middle), client).json["access_token"]?.stringValue)
            try await served.revoke(middle)
            #expect(try await verdict(last, served)["reason"] == "token_revoked")
            #expect(try await verdict(token, served)["valid"] == true)
            let grandchild = try #require(try await ask(served, exchange(token), client).json["access_token"]?.stringValue)
            #expect(try await verdict(grandchild, served)["valid"] == true)
            try await served.revoke(parent)
            for gone in [token, grandchild] { #expect(try await verdict(gone, served)["reason"] == "token_revoked") }
            #expect(try await ask(served, exchange(parent), client).json["error"] == "invalid_request")
        }
    }

    @Test("no exchange without a client, of a bound token without its certificate, or to another audience by a restricted client")
    func exchangeRefusals() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served), restricted = try await trusted(served, restricted: true)
            let token = try await served.mint("alice", ["read"], ["audience": "a"])
            #expect(try await ask(served, exchange(token)).json["error"] == "invalid_client")
            let bound = try await served.mint("alice", ["read"], ["certificate_fingerprint": .string(String(repeating: "ab", count: 32))])
            #expect(try await ask(served, exchange(bound), client).json["error"] == "invalid_request")
            #expect(try await ask(served, exchange(token, ["audience": "b"]), restricted).json["error"] == "invalid_target")
            #expect(try await ask(served, exchange(token, ["audience": "a"]), restricted).status == 200)
            let own = try await served.mint("alice", ["read"], ["certificate_fingerprint": .string(client.fingerprint)])
            let other = try await trusted(served)
            let rebound = try await ask(
                served, exchange(own, ["certificate_bound": "true", "client_assertion": try assertion(other, served), "client_assertion_type": OAuthName.assertionType]), client)
            #expect(rebound.json["error"] == "invalid_request", "a bound token stays bound to its certificate: \(rebound)")
            let narrowed = try #require(try await ask(served, exchange(own), client).json["access_token"]?.stringValue)
            #expect(try await served.send("GET", "/auth/verify", token: narrowed).status == 401, "still bound")
            #expect(try await served.send("GET", "/auth/verify", token: narrowed, over: .tlsWith(client.certificate)).status == 200)
        }
    }

    @Test("an assertion made before its subject was revoked buys nothing; a restricted client revokes none of its own making")
    func revokedSubject() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served), restricted = try await trusted(served, restricted: true)
            let proof = try assertion(client, served)
            #expect(try await ask(served, byAssertion(try assertion(client, served))).status == 200)
            _ = try await served.operate("POST", "/1.0/revocations", ["subject": .string(client.fingerprint)])
            #expect(try await ask(served, byAssertion(proof)).json["error"] == "invalid_client")
            let own = try restricted.token(["exp": .null])
            let revokedBefore = served.member.view.state.revokedTokens.count
            let answer = try await served.send("POST", "/oauth2/revoke", body: "token=\(own)", token: own, fields: Self.form)
            #expect(answer.status == 403, "\(answer)")
            #expect(served.member.view.state.revokedTokens.count == revokedBefore)
        }
    }

    @Test("a client's tokens go with its entry, also those it got for others; a narrowed token goes with the key of the one it came from")
    func origins() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served), other = try await trusted(served)
            let own = try #require(try await ask(served, ["grant_type": "client_credentials"], client).json["access_token"]?.stringValue)
            let parent = try await served.mint("alice", ["read"])
            let forAlice = try #require(try await ask(served, exchange(parent), client).json["access_token"]?.stringValue)
            let byOther = try #require(try await ask(served, exchange(try client.token()), other).json["access_token"]?.stringValue)
            for token in [own, forAlice, byOther] { #expect(try await verdict(token, served)["valid"] == true) }
            let revoked = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(client.fingerprint)])
            for token in [own, forAlice] { #expect(try await verdict(token, served)["reason"] == "certificate_revoked") }
            _ = try await served.operate("DELETE", "/1.0/revocations/\(revoked["id"]?.stringValue ?? "")")
            _ = try await served.operate("DELETE", "/1.0/certificates/\(client.fingerprint)")
            for token in [own, forAlice] {
                #expect(try await verdict(token, served)["reason"] == "unknown_certificate")
                let steps = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(token)])
                #expect(steps["reason"] == "unknown_certificate" && steps.encodedString.contains("is no longer trusted"), "\(steps.encodedString)")
            }
            #expect(try await verdict(byOther, served)["reason"] == "key_retired", "its parent was signed by the certificate that is gone")
            let explained = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(byOther)])
            #expect(explained["reason"] == "key_retired", "\(explained.encodedString)")
        }
    }

    @Test("a client that exchanges another's token keeps nothing of it when the other's certificate is revoked, or its entry removed")
    func exchangedFromClients() async throws {
        try await ServedMember.with { served async throws in
            let signer = try await trusted(served), getter = try await trusted(served), asker = try await trusted(served)
            let got = try #require(try await ask(served, ["grant_type": "client_credentials"], getter).json["access_token"]?.stringValue)
            var children: [String] = []
            for parent in [try signer.token(), got] {
                let child = try #require(try await ask(served, exchange(parent, ["scope": "read"]), asker).json["access_token"]?.stringValue)
                children += [child, try #require(try await ask(served, exchange(child), asker).json["access_token"]?.stringValue)]
            }
            let seen = try await verdict(children[3], served)
            #expect(seen["valid"] == true && seen["claims"]?["parent_client"] == .strings([getter.fingerprint, asker.fingerprint]))
            #expect(seen["claims"]?["parent_iat"]?.integerValue != nil)
            func expect(_ tokens: ArraySlice<String>, _ reason: String) async throws {
                for token in tokens {
                    #expect(try await verdict(token, served)["reason"] == .string(reason))
                    let explained = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(token)])
                    #expect(explained["reason"] == .string(reason), "\(explained.encodedString)")
                }
            }
            let revoked = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(getter.fingerprint)])
            try await expect(children[2...], "certificate_revoked")
            _ = try await served.operate("DELETE", "/1.0/revocations/\(revoked["id"]?.stringValue ?? "")")
            _ = try await served.operate("DELETE", "/1.0/certificates/\(getter.fingerprint)")
            try await expect(children[2...], "unknown_certificate")
            for token in children[..<2] { #expect(try await verdict(token, served)["valid"] == true) }
            _ = try await served.operate("PATCH", "/1.0/certificates/\(signer.fingerprint)", ["restricted": true])
            try await expect(children[..<2], "insufficient_scope")
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(signer.fingerprint)])
            try await expect(children[..<2], "certificate_revoked")
        }
    }

    @Test("requests that are none are refused as RFC 6749 has it")
    func badRequests() async throws {
        try await ServedMember.with { served async throws in
            let client = try await trusted(served)
            let cases: [([String: String], String)] = [
                ([:], "invalid_request"), (["grant_type": "password"], "unsupported_grant_type"),
                (["grant_type": "client_credentials", "scope": "a  b"], "invalid_scope"),
                (["grant_type": "client_credentials", "certificate_bound": "maybe"], "invalid_request"),
                (["grant_type": "client_credentials", "client_assertion": "x"], "invalid_request"),
                (["grant_type": "client_credentials", "client_id": "nobody"], "invalid_client"),
                (["grant_type": OAuthName.tokenExchange], "invalid_request"),
                (exchange("x", ["subject_token_type": "saml"]), "invalid_request"), (exchange("x", ["actor_token": "y"]), "invalid_request"),
                (exchange("x"), "invalid_request"),
            ]
            for (fields, code) in cases {
                let answer = try await ask(served, fields, client)
                #expect(answer.json["error"]?.stringValue == code && answer.json["error_description"]?.stringValue != nil, "\(fields): \(answer)")
                #expect(answer.status == (code == "invalid_client" ? 401 : 400))
            }
            let twice = try await served.send("POST", "/oauth2/token", body: "grant_type=client_credentials&scope=a&scope=b", fields: Self.form, over: .tlsWith(client.certificate))
            #expect(twice.json["error"] == "invalid_request")
        }
    }

    @Test("nobody mints by hand what only the token endpoint may say")
    func reservedClaims() async throws {
        try await ServedMember.with { served async throws in
            for name in ["client_id", "act", "parent_jti", "parent_kid", "parent_client", "parent_iat"] {
                let answer = try await served.send(
                    "POST", "/1.0/tokens", ["subject": "a", "scopes": [], "claims": .object([name: "x"])], over: ServedMember.root)
                #expect(answer.status == 400 && answer.error.contains(name))
            }
        }
    }
}

extension UInt8 {
    fileprivate var isASCIIAlphanumeric: Bool {
        switch self {
        case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "A")...UInt8(ascii: "Z"), UInt8(ascii: "a")...UInt8(ascii: "z"): true
        default: false
        }
    }
}
