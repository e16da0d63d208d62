import Bodies
import Cluster
import JOSE
import Notation
import Testing
import Tokens
import TrustStore

@testable import API

@Suite("Fixed claims and the default token type of a client", .timeLimit(.minutes(30)))
struct ClientClaimsTests {
    private func with(_ body: (AudienceKit) async throws -> Void) async throws {
        try await ServedMember.with { served async throws in
            try await body(AudienceKit(served: served))
        }
    }

    private func edit(_ client: AudienceKit.Client, _ fields: JSON, _ kit: AudienceKit) async throws -> Reception {
        let admin = try await kit.served.mint("root", ["admin"])
        return try await kit.served.send("PATCH", "/1.0/clients/\(client.id)", fields, token: admin)
    }

    private func type(of token: String) throws -> JSON? {
        let header = try #require(Base64URL.decode(String(token.prefix { $0 != "." })))
        return try JSON(parsing: String(decoding: header, as: UTF8.self))["typ"]
    }

    @Test("new tokens have the current claims, and a token with a removed claim is rejected")
    func claims() async throws {
        try await with { kit in
            let client = try await kit.client("app", ["claims": ["policy": "readonly", "tenant": ["id": 7]]])
            let first = try await kit.token(client)
            #expect(try await kit.claims(first)["tenant"] == ["id": 7])
            let renamed = try await edit(client, ["name": "other"], kit)
            #expect(renamed.metadata["claims"]?["policy"] == "readonly")
            _ = try await edit(client, ["claims": ["policy": "readonly", "tenant": ["id": 7], "role": "web"]], kit)
            #expect(try await kit.reason(first) == nil)

            _ = try await edit(client, ["claims": ["role": "web"]], kit)
            let second = try await kit.claims(kit.token(client))
            #expect(second["role"] == "web" && second["policy"] == nil)
            #expect(try await kit.reason(first) == "client_changed")

            #expect(try await edit(client, ["claims": [:]], kit).metadata["claims"] == nil)
            #expect(try await kit.claims(kit.token(client))["role"] == nil)
        }
    }

    @Test("an exchanged token has the claims of neither client")
    func exchange() async throws {
        try await with { kit in
            let app = try await kit.client("app", ["claims": ["policy": "readwrite"]])
            let gateway = try await kit.client("gateway", ["claims": ["role": "owner"]])
            let original = try await kit.token(app)
            #expect(try await kit.claims(original)["policy"] == "readwrite")
            let claims = try await kit.claims(kit.token(gateway, exchanging: original))
            #expect(claims["policy"] == nil && claims["role"] == nil)
        }
    }

    @Test("reserved names, null values and claims beyond the limits are rejected")
    func invalid() async throws {
        func sized(_ bytes: Int) -> JSON { ["a": .string(String(repeating: "x", count: bytes - #"{"a":""}"#.count))] }
        func nested(_ depth: Int) -> JSON { depth == 0 ? 1 : ["a": nested(depth - 1)] }
        let names = MintRequest.reservedClaims + ["Sub", "\u{17F}ub", "projects", "sid", "credence_later", ""]
        var invalid: [JSON] = names.map { [$0: "x"] }
        invalid += [["a": .null], sized(ClientClaims.bytesMax + 1), nested(ClientClaims.depthMax + 1), "text"]
        invalid.append(try JSON(parsing: #"{"a": [123456789012345678901234567890]}"#))
        try await with { kit in
            let client = try await kit.client("app")
            for claims in invalid {
                #expect(try await edit(client, ["claims": claims], kit).status == 400, "\(claims.encodedString)")
            }
            for claims in [sized(ClientClaims.bytesMax), nested(ClientClaims.depthMax)] {
                #expect(try await edit(client, ["claims": claims], kit).status == 200)
                #expect(try await kit.claims(kit.token(client))["a"] == claims["a"])
            }
        }
    }

    @Test("a client that holds a role can neither set claims nor pass its own on")
    func role() async throws {
        try await with { kit in
            let roles = RoleKit(served: kit.served)
            _ = try await roles.holder(of: RoleKit.shop)
            let client = try await kit.client("app", ["scopes": ["role:shop"], "claims": ["policy": "readonly"]])
            let holder = try await kit.token(client)
            let claims: JSON = ["policy": "readwrite"]
            let edited = try await kit.served.send(
                "PATCH", "/1.0/clients/\(client.id)", ["claims": claims], token: holder)
            #expect(edited.status == 403)
            #expect(try await roles.issue(by: holder, ["claims": claims]).status == 403)
            #expect(try await kit.claims(roles.token(by: holder))["policy"] == nil)
        }
    }

    @Test("the default type changes only the header, and a request overrides it")
    func tokenType() async throws {
        try await with { kit in
            let client = try await kit.client("app", ["token_type": "JWT"])
            let token = try await kit.token(client)
            #expect(try type(of: token) == "JWT")
            #expect(try await type(of: kit.token(client, exchanging: token)) == "JWT")
            let response = try await kit.request(client, more: "&requested_token_type=\(OAuthName.accessTokenType)")
            let accessToken = try #require(response.json["access_token"]?.stringValue)
            #expect(try type(of: accessToken) == "at+jwt")
            #expect(try await kit.claims(token)["aud"] == kit.claims(accessToken)["aud"])
            #expect(try await edit(client, ["token_type": "other"], kit).status == 400)
            #expect(try await edit(client, ["token_type": "at+jwt"], kit).status == 200)
            #expect(try await type(of: kit.token(client)) == "at+jwt")
        }
    }
}
