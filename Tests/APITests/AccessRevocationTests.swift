import Cluster
import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import Tokens
import TrustStore

@testable import API

@Suite("Revoking a holder's access over the API", .timeLimit(.minutes(30)))
struct AccessRevocationTests {
    private static let form = ["Content-Type: application/x-www-form-urlencoded"]

    private func mint(_ subject: String, _ scope: String, with token: String, _ served: ServedMember) async throws
        -> String
    {
        let answer = try await served.send(
            "POST", "/1.0/tokens", ["subject": .string(subject), "scopes": [.string(scope)]], token: token)
        return try #require(answer.metadata["token"]?.stringValue, "\(answer)")
    }

    private func isValid(_ token: String, _ served: ServedMember) async throws -> Bool {
        try await served.operate("POST", "/1.0/tokens/verify", ["token": .string(token)])["valid"] == true
    }

    private func revoke(_ holder: String, _ served: ServedMember, _ more: JSONObject = [:]) async throws -> JSON {
        var body: JSONObject = ["of": .string(holder), "with_descendants": true]
        for member in more.members { body[member.name] = member.value }
        return try await served.operate("POST", "/1.0/access/revoke", .object(body))
    }

    private func grant(_ client: JSON, _ served: ServedMember) async throws -> String {
        let id = client["client_id"]?.stringValue ?? ""
        let secret = client["client_secret"]?.stringValue ?? ""
        let answer = try await served.send(
            "POST", "/oauth2/token", body: "grant_type=client_credentials&client_id=\(id)&client_secret=\(secret)",
            fields: Self.form)
        return try #require(answer.json["access_token"]?.stringValue, "\(answer)")
    }

    @Test("unnamed tokens and node tokens are revoked at any depth, even after the records in between are deleted")
    func chain() async throws {
        try await ServedMember.with { served in
            let laptop = try await served.mint("laptop", ["admin"])
            let bystander = try await served.mint("bystander", ["app"])
            let ghost = try await mint("ghost", "admin", with: laptop, served)
            let client = try await served.send(
                "POST", "/1.0/clients", ["name": "door", "scopes": ["admin"]], token: ghost
            ).metadata
            let granted = try await grant(client, served)
            let unnamed = try await mint("deep", "app", with: granted, served)
            let call = try await served.send(
                "POST", "/rpc/v0", ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew", "params": [["read"]]],
                token: granted)
            let node = String(
                decoding: try #require(call.json["result"]?.stringValue.flatMap { Base64.decode($0) }), as: UTF8.self)
            _ = try await served.operate("DELETE", "/1.0/clients/\(client["client_id"]?.stringValue ?? "")")
            for token in try await served.operate("GET", "/1.0/tokens").arrayValue ?? []
            where token["subject"] == "ghost" {
                _ = try await served.operate("DELETE", "/1.0/tokens/\(token["id"]?.stringValue ?? "")")
            }
            for token in [unnamed, node] { #expect(try await isValid(token, served)) }

            let answer = try await revoke("laptop", served)
            #expect(answer["complete"] == true && answer["remaining"] == [] && answer["warnings"] == [], "\(answer)")
            for token in [laptop, unnamed, node] { #expect(try await !isValid(token, served)) }
            #expect(try await isValid(bystander, served))
            let explanation = try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(unnamed)])
            #expect(explanation.encodedString.contains("descends from"), "\(explanation)")
            let kinds = try await served.operate("GET", "/1.0/revocations").arrayValue?.map { $0["kind"] } ?? []
            #expect(kinds.contains("descendants"))
        }
    }

    @Test("revoking an OAuth client reaches what its tokens issued, and a client whose secret the holder replaced")
    func clients() async throws {
        try await ServedMember.with { served in
            let client = try await served.operate("POST", "/1.0/clients", ["name": "ci", "scopes": ["admin"]])
            let victim = try await served.operate(
                "POST", "/1.0/clients", ["name": "app", "scopes": ["app"], "audiences": ["app"]])
            _ = try await served.operate(
                "POST", "/1.0/clients", ["name": "other", "scopes": ["app"], "audiences": ["app"]])
            let granted = try await grant(client, served)
            let issued = try await mint("other-admin", "admin", with: granted, served)
            let rotated = try await served.send(
                "POST", "/1.0/clients/\(victim["client_id"]?.stringValue ?? "")/secret", .object([:]), token: issued)
            #expect(rotated.status < 300, "\(rotated)")
            _ = try await revoke("ci", served)
            #expect(try await !isValid(issued, served))
            #expect(try await served.operate("GET", "/1.0/clients").arrayValue?.map { $0["name"] } == ["other"])
        }
    }

    @Test("a client that was renamed is still revoked by its previous name, with what it issued under the new one")
    func renamed() async throws {
        try await ServedMember.with { served in
            let client = try await served.operate("POST", "/1.0/clients", ["name": "ci", "scopes": ["admin"]])
            _ = try await served.operate(
                "PATCH", "/1.0/clients/\(client["client_id"]?.stringValue ?? "")", ["name": "x"])
            let issued = try await mint("ghost", "app", with: try await grant(client, served), served)
            _ = try await revoke("ci", served)
            #expect(try await !isValid(issued, served))
            #expect(try await served.operate("GET", "/1.0/clients") == [])
        }
    }

    @Test("a subject in another Unicode normalization is revoked, and an unknown holder gets a warning")
    func spelling() async throws {
        try await ServedMember.with { served in
            let token = try await served.mint("Jose\u{301}", ["admin"])
            #expect(try await revoke("Jos\u{E9}", served, ["with_descendants": false])["warnings"] == [])
            #expect(try await !isValid(token, served))
            #expect(try await revoke("nobody", served)["warnings"]?.arrayValue?.count == 1)
            let future: JSON = ["of": "x", "with_descendants": true, "since": .integer(WallClock.nowSeconds() + 3_600)]
            #expect(try await served.send("POST", "/1.0/access/revoke", future, over: ServedMember.root).status == 400)
        }
    }

    @Test("a request that reaches its limit says so, and the next one finishes")
    func limit() async throws {
        // Only clients from before feature level 9 can share a name.
        try await ServedMember.with(holdsFeatureLevel: true) { served in
            let actor = TrustStore.Actor(id: "test", method: "unix", address: nil)
            for _ in 0...RevocationRun.itemChangesMax {
                let id = OAuthClientID.of(random: Hex.encode(SecureRandom.bytes(OAuthClientID.randomByteCount)))
                try await served.member.propose(
                    NewOAuthClient(id: id, name: "fleet", scopes: ["app"], secretHash: SecureRandom.bytes(32)),
                    by: actor)
            }
            #expect(try await revoke("fleet", served)["complete"] == false)
            #expect(try await revoke("fleet", served)["complete"] == true)
            #expect(try await served.operate("GET", "/1.0/clients") == [])
        }
    }

    @Test("a stored token whose client is gone is listed as revoked")
    func listing() async throws {
        try await ServedMember.with { served in
            let client = try await served.operate("POST", "/1.0/clients", ["name": "ci", "scopes": ["admin"]])
            let id = client["client_id"] ?? .null
            _ = try await grant(client, served)
            func isListedAsRevoked() async throws -> JSON? {
                try await served.operate("GET", "/1.0/tokens").arrayValue?.first { $0["subject"] == id }?["revoked"]
            }
            #expect(try await isListedAsRevoked() == false)
            _ = try await served.operate("DELETE", "/1.0/clients/\(id.stringValue ?? "")")
            #expect(try await isListedAsRevoked() == true)
        }
    }
}
