import JOSE
import Testing

@Suite("Teams own their OAuth clients", .timeLimit(.minutes(10)))
struct TeamClientTests {
    private struct Team {
        let kit: RoleKit
        let holder: String

        init(_ served: ServedMember, _ changes: JSONObject = [:]) async throws {
            kit = RoleKit(served: served)
            var role = RoleKit.shop
            role["allow"] = ["clients", "revoke"]
            role["audiences"] = ["shop.example", "svc/*"]
            role["expires_in_max"] = 60
            holder = try await kit.holder(of: role, changes)
        }

        func send(_ method: String, _ path: String, _ body: JSON? = nil) async throws -> Reception {
            try await kit.served.send(method, "/1.0" + path, body: body?.encodedString, token: holder)
        }

        func create(_ changes: JSONObject = [:]) async throws -> Reception {
            let usual: JSONObject = ["name": "shop/checkout", "scopes": ["shop:read"], "audiences": ["shop.example"]]
            return try await send("POST", "/clients", MockTokenIssuer.merged(usual, changes))
        }

        func grant(to client: Reception) async throws -> JSON {
            let values = ["client_id", "client_secret"].map { "&\($0)=\(client.metadata[$0]?.stringValue ?? "")" }
            return try await kit.post("/oauth2/token", form: "grant_type=client_credentials" + values.joined()).json
        }

        func token(of client: Reception) async throws -> String {
            try #require(try await grant(to: client)["access_token"]?.stringValue, "\(client)")
        }
    }

    private static let path = "/clients/shop%2Fcheckout"

    @Test("a service sees the chosen ID, and a new client with that ID revives no token")
    func lifecycle() async throws {
        try await ServedMember.with { served async throws in
            let team = try await Team(served)
            let first = try await team.create()
            #expect(try await team.grant(to: first)["expires_in"] == 60)
            let token = try await team.token(of: first)
            let claims = try await MockTokenIssuer.verdict(token, served)["claims"]
            #expect(
                claims?["sub"] == "shop/checkout" && claims?["client_id"] == "shop/checkout" && claims?["act"] == nil)

            let rotated = try await team.send("POST", Self.path + "/secret", [:])
            #expect(try await team.grant(to: first)["error"] == "invalid_client")
            #expect(try await team.kit.reason(team.token(of: rotated)) == nil)
            #expect(try await team.send("DELETE", Self.path).status == 200)
            #expect(try await team.kit.reason(team.token(of: team.create())) == nil)
            #expect(try await team.kit.reason(token) != nil)
        }
    }

    private static let excesses: [JSONObject] = [
        ["name": "other/checkout"], ["scopes": ["billing:read"]], ["scopes": ["admin"]], ["scopes": ["role:shop"]],
        ["audiences": ["billing.example"]], ["audiences": ["svc/**"]], ["audiences": ["@cluster"]],
        ["claims": ["policy": "all"]], ["exchange_from": ["shop.example"]],
    ]

    @Test("a role can neither create nor edit a client beyond its limits", arguments: excesses)
    func limits(changes: JSONObject) async throws {
        try await ServedMember.with { served async throws in
            let team = try await Team(served)
            #expect(try await team.create(changes).status == 403)
            #expect(try await team.create(["client_id": "other/checkout"]).status == 403)
            #expect(try await team.create(["audiences": ["svc/*"]]).status == 201)
            #expect(try await team.send("PATCH", Self.path, .object(changes)).status == 403)
        }
    }

    @Test("a client stops while its role does not cover it, and is removed with the role")
    func narrowedRole() async throws {
        try await ServedMember.with { served async throws in
            let team = try await Team(served)
            let client = try await team.create()
            let token = try await team.token(of: client)
            let changes: [JSON] = [
                ["scopes": ["shop:write"]], ["subjects": ["x"]], ["audiences": ["x"]], ["allow": ["revoke"]],
            ]
            let original: JSON = [
                "allow": ["clients"], "scopes": ["shop:*"], "subjects": ["shop/*"], "audiences": ["shop.example"],
            ]
            for change in changes {
                #expect(try await served.operate("PATCH", "/1.0/roles/shop", change)["stopped_clients"] == 1)
                #expect(try await team.kit.reason(token) == "role_changed")
                #expect(try await team.grant(to: client)["error"] == "invalid_client")
                _ = try await served.operate("PATCH", "/1.0/roles/shop", original)
                #expect(try await team.kit.reason(token) == nil)
            }
            _ = try await served.operate("PATCH", "/1.0/roles/shop", ["expires_in_max": 30])
            #expect(try await team.kit.reason(token) == "role_changed")
            _ = try await served.operate("DELETE", "/1.0/roles/shop")
            #expect(try await served.operate("GET", "/1.0/clients") == [])
        }
    }

    @Test("another role with the same subjects can neither see nor rotate the client")
    func otherRole() async throws {
        try await ServedMember.with { served async throws in
            _ = try await Team(served).create()
            let other = try await Team(served, ["name": "other", "allow": ["clients"]])
            #expect(try await other.send("GET", "/clients").metadata == [])
            for (method, suffix) in [("GET", ""), ("POST", "/secret"), ("DELETE", "")] {
                #expect(try await other.send(method, Self.path + suffix, method == "POST" ? [:] : nil).status == 404)
            }
        }
    }

    @Test("a team revokes its client by the secret or by the ID", arguments: ["client_secret", "client_id"])
    func revocation(field: String) async throws {
        try await ServedMember.with { served async throws in
            let team = try await Team(served)
            let client = try await team.create()
            let token = try await team.token(of: client)
            let response = try await team.send("POST", "/revoke", ["text": client.metadata[field] ?? .null])
            #expect(response.metadata["outcome"] == "revoked", "\(response)")
            #expect(try await team.kit.reason(token) != nil)
            #expect(try await team.grant(to: client)["error"] == "invalid_client")
        }
    }

    @Test("a role cannot remove an administrator's client that exceeds it, and `apply` can edit that client")
    func administratorsClient() async throws {
        try await ServedMember.with { served async throws in
            let team = try await Team(served)
            _ = try await served.operate(
                "POST", "/1.0/clients",
                ["name": "n", "client_id": "shop/checkout", "scopes": ["billing"], "audiences": ["shop.example"]])
            _ = try await team.send("POST", "/revoke", ["text": "shop/checkout"])
            #expect(try await team.create().status == 409)
            let step: JSON = ["method": "PATCH", "path": .string("/1.0" + Self.path), "body": ["scopes": []]]
            let rehearsal = try await served.operate("POST", "/1.0/rehearsals", ["steps": [step]])
            #expect(rehearsal["failures"] == [], "\(rehearsal)")
        }
    }

    @Test("an ID cannot be that of another subject, and a name cannot be taken")
    func impersonation() async throws {
        try await ServedMember.with { served async throws in
            func status(_ name: String, id: String?) async throws -> Int {
                let body: JSON = [
                    "name": .string(name), "client_id": id.map(JSON.string) ?? .null, "scopes": [], "audiences": ["a"],
                ]
                return try await served.send("POST", "/1.0/clients", body, over: ServedMember.root).status
            }
            let hex = String(repeating: "a", count: 64)
            let malformed = [
                "corp:pat", "pat@example.com", "console", hex, "client-" + hex.prefix(20), "A", "a//b", "a/..", "",
            ]
            for id in malformed + [String(repeating: "a/", count: 64) + "a"] {
                #expect(try await status("n", id: id) == 400, "\(id)")
            }
            _ = try await served.mint("reports", ["x"], ["name": "key"])
            #expect(try await status("n", id: "reports") == 409)
            #expect(try await status("n", id: "shop/a") == 201)
            for (name, id) in [("n", nil), ("shop/a", nil), ("m", "n"), ("m", "shop/a")] as [(String, String?)] {
                #expect(try await status(name, id: id) == 409, "\(name)")
            }
        }
    }
}
