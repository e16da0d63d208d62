import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import Tokens

@testable import API
@testable import Cluster

@Suite("What a revocation reports, and what its undo leaves alone")
struct RevocationReportTests {
    private static func revokeEverything(_ served: ServedMember) async throws -> String {
        let result = try await served.operate("POST", "/1.0/revocations", ["before": .integer(WallClock.nowSeconds())])
        #expect(result["can_be_undone"] == true)
        return try #require(result["id"]?.stringValue)
    }

    @Test("a token that is revoked through OAuth during a mass revocation stays revoked after the undo")
    func oauthRevocation() async throws {
        try await ServedMember.with { served async throws in
            let keys = KeyKit(served: served)
            let leaked = try await keys.create()
            let kept = try await keys.create(["name": "other"])
            let id = try await Self.revokeEverything(served)
            let response = try await served.send(
                "POST", "/oauth2/revoke", body: "token=\(leaked.secret)",
                fields: ["Content-Type: application/x-www-form-urlencoded"], over: ServedMember.root)
            #expect(response.status == 200, "\(response)")
            _ = try await served.operate("DELETE", "/1.0/revocations/\(id)")
            #expect(try await !keys.works(leaked.secret))
            #expect(try await keys.works(kept.secret))
        }
    }

    @Test("revoking a name mentions an earlier key of that name that an undo would bring back")
    func namesake() async throws {
        try await ServedMember.with { served async throws in
            let keys = KeyKit(served: served)
            let earlier = try await keys.create(by: served.mint("backend", ["admin"]))
            _ = try await served.operate("POST", "/1.0/revoke", ["text": "backend", "with_descendants": true])
            _ = try await keys.create()
            let result = try await served.operate("POST", "/1.0/revoke", ["text": "production"])
            #expect(result["warnings"]?.encodedString.contains(earlier.id) == true, "\(result.encodedString)")
        }
    }

    @Test("a stale member does not call a token revoked if that can be undone")
    func staleRejection() async throws {
        try await ServedMember.with { served async throws in
            let tokens = [try await served.mint("ann", ["read"]), try await served.mint("bob", ["read"])]
            try await served.revoke(tokens[1])
            _ = try await Self.revokeEverything(served)
            let stale = StaleMember.stale(served.member.view)
            let reasons = tokens.map { token in
                let bytes = Array(token.utf8)
                return served.member.verify(bytes.span, in: stale, expecting: Tokens.Expectation(), cache: nil).reason
            }
            #expect(reasons == [.memberStale, .tokenRevoked])
        }
    }

    @Test("a stale member responds with 503 to the revocation of a key that it has not received")
    func staleRevocation() async throws {
        try await ThreeMembers.with { members async throws in
            let served = members.served[0]
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["max_staleness_milliseconds": 2_000])
            await members.end(1)
            await members.end(2)
            try await served.untilStale()
            let key = "sk_live_" + String(repeating: "7", count: 32)
            let hash = Hex.encode(SHA256.hash(Array(key.utf8)))
            for body in [["token": .string(key)], ["token_id": .string(hash)]] as [JSON] {
                let response = try await served.send("POST", "/1.0/revocations", body, over: ServedMember.root)
                #expect(response.status == 503, "\(response)")
            }
        }
    }

    @Test("a role is told about the owner's OAuth client", arguments: ["/1.0/revoke", "/1.0/subjects/suspend"])
    func roleAndClient(route: String) async throws {
        try await ServedMember.with { served async throws in
            let roles = RoleKit(served: served)
            let holder = try await roles.holder(of: RoleKit.shop)
            _ = try await roles.token(by: holder, ["subject": "shop/cart", "name": "cart"])
            let client = try await served.operate(
                "POST", "/1.0/clients", ["name": "shop/cart", "scopes": ["read"], "audiences": ["@cluster"]])
            let body: JSON = route == "/1.0/revoke" ? ["text": "shop/cart"] : ["subject": "shop/cart"]
            let result = try await served.send("POST", route, body, token: holder).metadata
            let summaries = result["still_works"]?.arrayValue?.compactMap { $0["summary"]?.stringValue }
            #expect(
                summaries?.contains { $0.contains("OAuth client \"shop/cart\"") } == true, "\(result.encodedString)")
            #expect(!result.encodedString.contains(try #require(client["client_id"]?.stringValue)))
        }
    }

    @Test("a batch that has only a secret outside a role's limits fails")
    func roleAndBatch() async throws {
        try await ServedMember.with { served async throws in
            let holder = try await RoleKit(served: served).holder(of: RoleKit.shop)
            let key = try await KeyKit(served: served).create()
            let body: JSON = ["secrets": [.string(key.secret)], "dry_run": true]
            #expect(try await served.send("POST", "/1.0/revoke", body, token: holder).status == 403)
        }
    }

    @Test("a public key stands for the certificates of its private key, and an unknown one is reported")
    func publicKeys() async throws {
        try await ServedMember.with { served async throws in
            let clients = [try TestClient(), try TestClient(), try TestClient()]
            for (number, client) in clients.prefix(2).enumerated() {
                let body: JSON = [
                    "type": "client", "name": .string("c\(number)"),
                    "certificate": .string(Base64.encode(client.certificate.der)),
                ]
                _ = try await served.operate("POST", "/1.0/certificates", body)
            }
            let keys = [clients[0], clients[2]].map {
                PEM.encode(label: "PUBLIC KEY", $0.certificate.subjectPublicKeyInfo)
            }
            let result = try await served.operate("POST", "/1.0/revoke", ["secrets": .strings(keys)])
            #expect(result["matches"]?.arrayValue?.map { $0["name"] } == ["c0"])
            #expect(result["warnings"]?.arrayValue?.first?.stringValue?.hasPrefix("A private key in the input") == true)
            let entries = try await served.operate("GET", "/1.0/revocations?recursion=1").arrayValue
            #expect(entries?.map { $0["certificate"]?.stringValue } == [clients[0].certificate.fingerprint])
        }
    }

    @Test("an import counts the keys that gain access, and lists them first")
    func importGains() async throws {
        try await ServedMember.with { served async throws in
            func entries(_ changes: [JSONObject]) -> JSON {
                .array(
                    changes.enumerated().map { number, change in
                        let usual = KeyKit.entry("legacy-0123456789abcdef-\(number)", subject: .string("c\(number)"))
                        let scoped = MockTokenIssuer.merged(usual.objectValue ?? [:], ["scopes": ["a", "b"]])
                        return MockTokenIssuer.merged(scoped.objectValue ?? [:], change)
                    })
            }
            _ = try await served.operate("POST", "/1.0/tokens/import", ["keys": entries([[:], [:], [:], [:]])])
            _ = try await served.operate("POST", "/1.0/subjects/suspend", ["subject": "c2"])
            let changed = entries([["scopes": ["a"]], ["scopes": ["a", "c"]], ["subject": "free"], [:]])
            let refused = try await served.send(
                "POST", "/1.0/tokens/import", ["keys": changed, "update": true], over: ServedMember.root)
            #expect(refused.status == 409 && refused.error.contains("--latest"), "\(refused)")
            for options in [[:], ["update": true, "dry_run": true], ["latest": true]] as [JSONObject] {
                let result = try await served.operate(
                    "POST", "/1.0/tokens/import", MockTokenIssuer.merged(options, ["keys": changed]))
                #expect(result["gaining_access"] == 2, "\(result.encodedString)")
                let endings = result["differences"]?.arrayValue?.map { $0.stringValue?.split(separator: ": ").last }
                #expect(endings == ["scopes (gains access)", "new_subject, name (leaves a suspension)", "scopes"])
            }
        }
    }
}
