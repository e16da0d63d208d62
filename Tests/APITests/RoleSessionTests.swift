import Cluster
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Console sessions of role holders", .timeLimit(.minutes(30)))
struct RoleSessionTests {
    private static let fromPage: String = "Sec-Fetch-Site: same-origin"

    private struct Session {
        let served: ServedMember
        let grant: JSON
        let cookie: String

        init(_ credential: String, _ served: ServedMember) async throws {
            let response: Reception = try await served.send(
                "POST", "/ui/sign-in", body: "{}", token: credential, fields: [fromPage])
            try #require(response.status == 200, "\(response)")
            self.served = served
            grant = response.json
            cookie = String((response.fields["set-cookie"] ?? "").prefix { $0 != ";" })
        }

        var token: String { grant["token"]?.stringValue ?? "" }

        /// The access token that the cookie gives now.
        func resumed() async throws -> String? {
            try await served.send("GET", "/ui/sign-in", fields: [fromPage, "Cookie: \(cookie)"]).json["token"]?
                .stringValue
        }
    }

    @Test("a session has the roles that its credential holds, and not those that it only names")
    func heldRoles() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            _ = try await kit.holder(of: RoleKit.shop)
            let credential: String = try await served.mint("team", ["role:shop", "role:plant", "shop:read"])
            _ = try await kit.holder(of: RoleKit.plant)
            let session = try await Session(credential, served)
            #expect(session.grant["scopes"] == ["role:shop"])
            #expect(session.grant["roles"]?.arrayValue?.map { $0["name"] } == ["shop"])
            #expect(try await kit.issue(by: session.token, ["name": "cart"]).status == 201)
            #expect(try await kit.issueCertificate(by: session.token).status == 403)
            #expect(try await served.send("GET", "/1.0/keys", token: session.token).status == 403)
            let reader = try await Session(served.mint("r", ["role:shop", "read"]), served)
            #expect(reader.grant["scopes"] == ["read", "role:shop"])
        }
    }

    @Test(
        "a session loses its role when its credential does", arguments: ["revoked", "role replaced", "scope removed"])
    func losing(event: String) async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            _ = try await kit.holder(of: RoleKit.shop)
            let client: String = try await kit.client(scopes: ["role:shop"])
            let credential: String = try #require(
                try await kit.post("/oauth2/token", form: "grant_type=client_credentials&\(client)").json[
                    "access_token"]?.stringValue)
            let session = try await Session(credential, served)
            #expect(try await kit.issue(by: #require(try await session.resumed()), ["name": "a"]).status == 201)
            let id: String = try #require(
                try await served.operate("GET", "/1.0/clients").arrayValue?.first?["client_id"]?.stringValue)
            if event == "revoked" {
                try await served.revoke(credential)
            } else {
                _ = try await served.operate("PATCH", "/1.0/clients/\(id)", ["scopes": ["other"]])
            }
            if event == "role replaced" {
                _ = try await served.operate("DELETE", "/1.0/roles/shop")
                _ = try await kit.holder(of: RoleKit.shop)
                _ = try await served.operate("PATCH", "/1.0/clients/\(id)", ["scopes": ["role:shop"]])
            }
            for token in [credential, session.token] {
                #expect(try await kit.issue(by: token, ["name": "b"]).status == 403)
            }
            #expect(try await session.resumed() == nil)
        }
    }

    @Test("a session from an external issuer loses its role with the rule, and a rule with projects gives no session")
    func issuerRules() async throws {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            let issuer = try MockTokenIssuer()
            _ = try await kit.holder(of: RoleKit.shop)
            _ = try await served.operate("POST", "/1.0/issuers", try issuer.settings(["client_id": "credence.example"]))
            let rules: [JSON] = [
                ["match": ["sub": "app"], "scopes": ["read"], "audiences": ["@cluster"]],
                ["name": "team", "match": ["sub": "app"], "scopes": ["role:shop"]],
                ["match": ["sub": "guest"], "scopes": ["role:shop"], "projects": ["p"]],
            ]
            for rule in rules { _ = try await served.operate("POST", "/1.0/issuers/corp/rules", rule) }
            let guest: Reception = try await served.send(
                "POST", "/ui/sign-in", body: "{}", token: issuer.token(["sub": "guest"]), fields: [Self.fromPage])
            #expect(guest.status == 403)
            let session = try await Session(issuer.token(["sub": "app"]), served)
            #expect(try await kit.issue(by: session.token, ["name": "a"]).status == 201)
            _ = try await served.operate("DELETE", "/1.0/issuers/corp/rules/team")
            #expect(try await kit.issue(by: session.token, ["name": "b"]).status == 403)
            #expect(try await session.resumed() == nil)
        }
    }

    @Test("a client that lists the cluster as an audience has a session until it loses that audience")
    func listedAudience() async throws {
        try await ServedMember.with { served async throws in
            let kit = AudienceKit(served: served)
            _ = try await RoleKit(served: served).holder(of: RoleKit.shop)
            let cluster = try #require(served.member.view.state.cluster?.issuer)
            let client = try await kit.client("portal", ["scopes": ["role:shop"], "audiences": .strings([cluster])])
            let session = try await Session(kit.token(client), served)
            #expect(try await kit.reason(#require(try await session.resumed())) == nil)
            _ = try await served.operate("PATCH", "/1.0/clients/\(client.id)", ["audiences": ["shop.example"]])
            #expect(try await kit.reason(session.token) == "audience_mismatch")
            #expect(try await session.resumed() == nil)
        }
    }

    @Test("without a quorum, a holder's session does not gain the read scope")
    func withoutQuorum() async throws {
        try await ThreeMembers.with { members async throws in
            let served: ServedMember = members.served[0]
            let holder: String = try await RoleKit(served: served).holder(of: RoleKit.shop)
            for position in [1, 2] { await members.end(position) }
            try await served.untilStale()
            #expect(try await Session(holder, served).grant["scopes"] == ["role:shop"])
        }
    }
}
