import Bodies
import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("Clients with a secret, over the API", .timeLimit(.minutes(30)))
struct OAuthClientTests {
    private static let form = "Content-Type: application/x-www-form-urlencoded"

    private struct Client {
        let id: String
        let secret: String

        init(_ made: JSON) throws {
            id = try #require(made["client_id"]?.stringValue)
            secret = try #require(made["client_secret"]?.stringValue)
        }

        var basic: String { "Authorization: Basic " + Base64.encode(Array("\(id):\(secret)".utf8)) }
        var post: String { "client_id=\(id)&client_secret=\(secret)" }
    }

    private func made(_ served: ServedMember, _ scopes: [String]) async throws -> Client {
        let count = try await served.operate("GET", "/1.0/clients").arrayValue?.count ?? 0
        return try Client(
            try await served.operate(
                "POST", "/1.0/clients",
                ["name": count == 0 ? "app" : .string("app-\(count)"), "scopes": .strings(scopes), "audiences": ["**"]])
        )
    }

    private func ask(_ served: ServedMember, _ path: String, _ body: String, as client: Client? = nil) async throws
        -> Reception
    {
        try await served.send(
            "POST", "/oauth2/\(path)", body: body, fields: [Self.form] + (client.map { [$0.basic] } ?? []))
    }

    private func token(_ served: ServedMember, _ client: Client, _ more: String = "") async throws -> String {
        let answer = try await ask(served, "token", "grant_type=client_credentials" + more, as: client)
        return try #require(answer.json["access_token"]?.stringValue, "\(answer)")
    }

    private func reason(_ token: String, _ served: ServedMember) async throws -> JSON? {
        let verdict = try await MockTokenIssuer.verdict(token, served)
        let explained = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(token)])
        #expect(explained["reason"] == verdict["reason"], "\(explained.encodedString)")
        return verdict["reason"]
    }

    @Test("a client authenticates with its ID and secret in the header or the form; bad credentials are rejected")
    func proofs() async throws {
        try await ServedMember.with { served async throws in
            let client = try await made(served, ["read", "reports"])
            let other = try await made(served, ["admin"])
            let grant = "grant_type=client_credentials"
            let answer = try await ask(served, "token", grant, as: client)
            #expect(answer.status == 200 && answer.json["scope"] == "read reports", "\(answer)")
            #expect(try await ask(served, "token", grant + "&" + client.post).status == 200)
            #expect(try await ask(served, "token", grant + "&client_id=\(client.id)", as: client).status == 200)
            let token = try await token(served, client)
            let seen = try await served.operate("POST", "/1.0/tokens/verify", ["token": .string(token)])
            #expect(seen["subject"] == .string(client.id) && seen["claims"]?["client_id"] == .string(client.id))
            let wrong = [
                "Authorization: Basic " + Base64.encode(Array("\(client.id):\(other.secret)".utf8)),
                "Authorization: Basic " + Base64.encode(Array(client.id.utf8)),
                "Authorization: Basic", "Authorization: Basic %%%",
                "Authorization: Basic " + Base64.encode(Array("\(client.id):".utf8)),
            ]
            for field in wrong {
                for (path, body) in [("token", grant), ("introspect", "token=x"), ("revoke", "token=\(token)")] {
                    // A correct secret in the form does not make up for a wrong one in the header.
                    let refused = try await served.send(
                        "POST", "/oauth2/\(path)", body: body + "&" + client.post, fields: [Self.form, field])
                    #expect(
                        refused.status == 401 && refused.json["error"] == "invalid_client",
                        "\(field) \(path): \(refused)")
                    #expect(refused.challenge == #"Basic realm="credence""#)
                }
            }
            #expect(try await reason(token, served) == nil)
            #expect(try await served.send("GET", "/1.0/keys", fields: [client.basic]).status == 403, "at /oauth2 only")
            #expect(
                try await ask(served, "token", grant + "&certificate_bound=true", as: client).json["error"]
                    == "invalid_request")
        }
    }

    @Test("a client gets only its own scopes; removing a scope or the client invalidates the affected tokens")
    func scopes() async throws {
        try await ServedMember.with { served async throws in
            let client = try await made(served, ["write", "reports"])
            for scope in ["admin", "sign", "backup", "read+admin"] {
                let answer = try await ask(served, "token", "grant_type=client_credentials&scope=\(scope)", as: client)
                #expect(answer.status == 400 && answer.json["error"] == "invalid_scope", "\(answer)")
            }
            let read = try await token(served, client, "&scope=read")
            let write = try await token(served, client, "&scope=write")
            let own = try await token(served, client)
            #expect(try await served.send("GET", "/1.0/keys", token: own).status == 200)
            let path = "/1.0/clients/\(client.id)"
            _ = try await served.operate("PATCH", path, ["scopes": ["read"]])
            #expect(try await reason(read, served) == nil)
            for token in [write, own] { #expect(try await reason(token, served) == "insufficient_scope") }
            _ = try await served.operate("DELETE", path)
            #expect(try await reason(read, served) == "unknown_client")
            #expect(try await ask(served, "token", "grant_type=client_credentials", as: client).status == 401)
            #expect(try await served.send("GET", path, over: ServedMember.root).status == 404)
        }
    }

    @Test("an exchanged token has the shared scopes and the same audience, and is invalid once the client is deleted")
    func exchange() async throws {
        try await ServedMember.with { served async throws in
            let client = try await made(served, ["read", "reports"])
            let next = try await made(served, ["write"])
            let alice = try await served.mint("alice", ["write", "backup"], ["audience": "a"])
            func exchanged(_ token: String, _ client: Client, _ more: String = "") async throws -> Reception {
                let body =
                    "grant_type=\(OAuthName.tokenExchange)&subject_token=\(token)&subject_token_type=\(OAuthName.accessTokenType)"
                return try await ask(served, "token", body + more, as: client)
            }
            let answer = try await exchanged(alice, client)
            let child = try #require(answer.json["access_token"]?.stringValue, "\(answer)")
            #expect(answer.json["scope"] == "read", "write of the token includes read, and backup is not the client's")
            #expect(try await exchanged(alice, client, "&scope=write").json["error"] == "invalid_scope")
            #expect(try await exchanged(alice, client, "&audience=b").json["error"] == "invalid_target")
            let grandchild = try #require(try await exchanged(child, next).json["access_token"]?.stringValue)
            #expect(try await reason(grandchild, served) == nil)
            _ = try await served.operate("DELETE", "/1.0/clients/\(client.id)")
            for token in [child, grandchild] { #expect(try await reason(token, served) == "unknown_client") }
            #expect(try await reason(alice, served) == nil)
        }
    }

    @Test("a client introspects with the read scope, and revokes its own tokens, or any token with admin")
    func resourceServer() async throws {
        try await ServedMember.with { served async throws in
            let reader = try await made(served, ["read"])
            let other = try await made(served, ["reports"])
            let administrator = try await made(served, ["admin"])
            let alice = try await served.mint("alice", ["read"])
            #expect(try await ask(served, "introspect", "token=\(alice)", as: reader).json["sub"] == "alice")
            #expect(try await ask(served, "introspect", "token=\(alice)&" + reader.post).json["active"] == true)
            #expect(
                try await ask(served, "introspect", "token=\(alice)", as: other).json["error"] == "insufficient_scope")
            let own = try await token(served, other)
            for (client, token) in [(reader, alice), (reader, own), (other, alice)] {
                #expect(try await ask(served, "revoke", "token=\(token)", as: client).status == 403)
                #expect(try await reason(token, served) == nil)
            }
            for (client, token) in [(other, own), (administrator, alice)] {
                #expect(try await ask(served, "revoke", "token=\(token)", as: client).status == 200)
                #expect(try await reason(token, served) == "token_revoked")
            }
        }
    }

    @Test("a client that authenticates with a certificate can revoke only its own tokens")
    func ownTokenOfCertificate() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            let other = try TestClient()
            for one in [client, other] {
                _ = try await served.operate(
                    "POST", "/1.0/certificates",
                    ["type": "client", "certificate": .string(one.certificate.pem), "restricted": true])
            }
            func post(_ path: String, _ body: String, _ client: TestClient) async throws -> Reception {
                try await served.send(
                    "POST", "/oauth2/\(path)", body: body, fields: [Self.form], over: .tlsWith(client.certificate))
            }
            let token = try #require(
                try await post("token", "grant_type=client_credentials", client).json["access_token"]?.stringValue)
            #expect(try await post("revoke", "token=\(token)", other).status == 403)
            #expect(try await post("revoke", "token=\(token)", client).status == 200)
            #expect(try await reason(token, served) == "token_revoked")
        }
    }

    @Test("a secret is returned once and never logged; rotation invalidates it immediately or after an overlap")
    func secrets() async throws {
        try await ServedMember.with { served async throws in
            let client = try await made(served, ["read"])
            let path = "/1.0/clients/\(client.id)"
            let overlapping = try Client(try await served.operate("POST", path + "/secret", ["overlap_seconds": 600]))
            for good in [client, overlapping] { _ = try await token(served, good) }
            #expect(try await served.operate("GET", path)["former_secret_until"]?.stringValue != nil)
            let last = try Client(try await served.operate("POST", path + "/secret"))
            _ = try await token(served, last)
            for old in [client, overlapping] {
                #expect(try await ask(served, "token", "grant_type=client_credentials", as: old).status == 401)
            }
            let told =
                try await served.operate("GET", "/1.0/clients").encodedString
                + served.operate("GET", "/1.0/audit?limit=1000").encodedString + served.log.text
            #expect(told.contains(client.id))
            for secret in [client.secret, overlapping.secret, last.secret] { #expect(!told.contains(secret)) }
            // A repeated request cannot get the original response, because the secret is not stored.
            let repeated = ["Idempotency-Key: once"]
            let first = try await served.send(
                "POST", "/1.0/clients", body: #"{"name":"a","scopes":[],"audiences":["a"]}"#, fields: repeated,
                over: ServedMember.root)
            let second = try await served.send(
                "POST", "/1.0/clients", body: #"{"name":"a","scopes":[],"audiences":["a"]}"#, fields: repeated,
                over: ServedMember.root)
            #expect(first.status == 201 && second.status == 409, "\(second)")
        }
    }

    @Test("tokens of a client with a CA-issued certificate fail on revocation, or if the CA is restricted or removed")
    func vouched() async throws {
        try await ServedMember.with { served async throws in
            let office = try TestAuthority("Office")
            let shop = try TestAuthority("Shop")
            let client = try office.client()
            let restricted = try shop.client()
            func got(_ certificate: Certificate, _ more: String = "") async throws -> Reception {
                try await served.send(
                    "POST", "/oauth2/token", body: "grant_type=client_credentials" + more, fields: [Self.form],
                    over: .tlsWith(certificate))
            }
            #expect(try await got(client).status == 401)
            for (authority, isRestricted) in [(office, false), (shop, true)] {
                _ = try await served.operate(
                    "POST", "/1.0/authorities",
                    ["certificate": .string(authority.certificate.pem), "restricted": .bool(isRestricted)])
            }
            let token = try #require(try await got(client, "&scope=write").json["access_token"]?.stringValue)
            #expect(try await reason(token, served) == nil)
            #expect(try await got(restricted, "&scope=read").json["error"] == "invalid_scope")
            let empty = try #require(try await got(restricted).json["access_token"]?.stringValue)
            #expect(try await reason(empty, served) == nil)

            let other = try await made(served, ["admin"])
            let body =
                "grant_type=\(OAuthName.tokenExchange)&subject_token=\(token)&subject_token_type=\(OAuthName.accessTokenType)"
            #expect(
                try await ask(served, "token", body, as: other).json["error"] == "invalid_request",
                "nothing would tie it to the authority")

            let path = "/1.0/authorities/\(office.certificate.fingerprint)"
            _ = try await served.operate("PATCH", path, ["restricted": true])
            #expect(try await reason(token, served) == "insufficient_scope")
            _ = try await served.operate("PATCH", path, ["restricted": false])
            let revoked = try await served.operate(
                "POST", "/1.0/revocations", ["certificate": .string(client.fingerprint)])
            #expect(try await reason(token, served) == "certificate_revoked")
            _ = try await served.operate("DELETE", "/1.0/revocations/\(revoked["id"]?.stringValue ?? "")")
            #expect(try await reason(token, served) == nil)
            _ = try await served.operate("DELETE", path)
            #expect(try await reason(token, served) == "unknown_certificate")
        }
    }
}
