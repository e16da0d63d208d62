import JOSE
import Testing

@testable import API

@Suite("Managing roles", .timeLimit(.minutes(30)))
struct RoleTests {
    @Test("a role is created, listed, updated with its ETag and deleted")
    func lifecycle() async throws {
        try await ServedMember.with { served async throws in
            func send(_ method: String, _ body: String? = nil, ifMatch tag: String) async throws -> Reception {
                try await served.send(
                    method, "/1.0/roles/shop", body: body, fields: ["If-Match: \(tag)"], over: ServedMember.root)
            }
            let created: JSON = try await served.operate("POST", "/1.0/roles", .object(RoleKit.shop))
            for member in RoleKit.shop.members { #expect(created[member.name] == member.value) }
            #expect(
                try await served.send("POST", "/1.0/roles", .object(RoleKit.shop), over: ServedMember.root).status
                    == 409)
            _ = try await served.operate("POST", "/1.0/roles", .object(RoleKit.plant))
            #expect(try await served.operate("GET", "/1.0/roles").arrayValue?.map { $0["name"] } == ["plant", "shop"])
            #expect(
                try await served.operate("GET", "/1.0/roles?after=plant").arrayValue?.map { $0["name"] } == ["shop"])
            #expect(
                try await served.send("GET", "/metrics", over: ServedMember.root).text.contains(
                    #"credence_stored{kind="roles"} 2"#))

            let tag: String = try #require(
                try await served.send("GET", "/1.0/roles/shop", over: ServedMember.root).fields["etag"])
            let updated: Reception = try await send("PATCH", #"{"scopes":[],"expires_in_max":0}"#, ifMatch: tag)
            #expect(updated.metadata["scopes"] == [] && updated.metadata["expires_in_max"] == 0, "\(updated)")
            #expect(updated.metadata["subjects"] == ["shop/*"] && updated.metadata["id"] == created["id"])
            #expect(try await send("PATCH", #"{"scopes":["shop:*"]}"#, ifMatch: tag).status == 412)
            #expect(try await send("DELETE", ifMatch: tag).status == 412)
            #expect(try await send("DELETE", ifMatch: try #require(updated.fields["etag"])).status == 200)
            #expect(try await served.send("GET", "/1.0/roles/shop", over: ServedMember.root).status == 404)
        }
    }

    @Test("an invalid role is rejected with the name of the field")
    func invalid() async throws {
        try await ServedMember.with { served async throws in
            let cases: [JSONObject] = [
                ["name": "Shop"], ["name": "a b"], ["name": ""], ["allow": ["admin"]], ["allow": []], ["allow": .null],
                ["subjects": []], ["subjects": ["a\nb"]], ["audiences": []], ["scopes": ["*"]], ["scopes": ["admin"]],
                ["scopes": ["role:*"]], ["expires_in_max": -1], ["projects": .strings((0...16).map { "p\($0)" })],
            ]
            for changes in cases {
                let response: Reception = try await served.send(
                    "POST", "/1.0/roles", MockTokenIssuer.merged(RoleKit.shop, changes), over: ServedMember.root)
                #expect(
                    response.status == 400 && response.error.contains(changes.members[0].name),
                    "\(changes): \(response)")
            }
        }
    }

    @Test("scopes that were in use before a role existed do not hold it, even after an exchange")
    func earlierScopes() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            func create() async throws -> Reception {
                try await served.send("POST", "/1.0/roles", .object(RoleKit.shop), over: ServedMember.root)
            }
            let old: String = try await served.mint("app", ["role:shop"])
            let client: JSON = try await served.operate(
                "POST", "/1.0/clients", ["name": "app", "scopes": ["role:shop"]])
            let id: String = try #require(client["client_id"]?.stringValue)
            let blocked: Reception = try await create()
            #expect(blocked.status == 409 && blocked.error.contains(id), "\(blocked)")
            _ = try await served.operate("DELETE", "/1.0/clients/\(id)")
            try await MockTokenIssuer().add(to: served, match: ["sub": "app"], scopes: ["role:shop"])
            #expect(try await create().error.contains("issuer corp"))
            _ = try await served.operate("DELETE", "/1.0/issuers/corp")

            let holder: String = try await kit.holder(of: RoleKit.shop)
            let gateway: String = try await kit.client(scopes: ["role:shop"])
            for (token, status) in [(old, 403), (holder, 201)] {
                let exchanged: Reception = try await MockTokenIssuer.exchange(token, served, "&\(gateway)")
                for text in [token, try #require(exchanged.json["access_token"]?.stringValue, "\(exchanged)")] {
                    let response: Reception = try await kit.issue(by: text)
                    #expect(
                        response.status == status && (status == 201 || response.error.contains("older than the role")),
                        "\(response)")
                }
            }
        }
    }

    @Test("an administrator cannot set the claims about roles")
    func reservedClaims() async throws {
        try await ServedMember.with { served async throws in
            for claims in [["credence_role": "x"], ["credence_holds": ["x"]]] as [JSON] {
                #expect(
                    try await RoleKit(served: served).issue(by: served.adminToken, ["claims": claims]).status == 400)
            }
        }
    }

    @Test("access list shows a role under the administrator who created it")
    func creator() async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.send(
                "POST", "/1.0/roles", .object(RoleKit.shop), token: try await served.mint("eve", ["admin"]))
            let items: [JSON] = try await served.operate("GET", "/1.0/access?of=eve")["items"]?.arrayValue ?? []
            #expect(items.contains { $0["kind"] == "role" && $0["name"] == "shop" && $0["own"] == false })
        }
    }
}
