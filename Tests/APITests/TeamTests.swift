import Cluster
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Teams that share a cluster", .timeLimit(.minutes(30)))
struct TeamTests {
    private static let billing: JSONObject = ["name": "billing", "subjects": ["billing/*"]]

    /// Passes the holders of the roles `shop` and `billing`.
    private func withTeams(_ body: (RoleKit, ServedMember, _ shop: String, _ billing: String) async throws -> Void)
        async throws
    {
        try await ServedMember.with { served async throws in
            let kit = RoleKit(served: served)
            try await body(kit, served, kit.holder(of: RoleKit.shop), kit.holder(of: RoleKit.shop, Self.billing))
        }
    }

    private func values(_ field: String, _ target: String, _ token: String, _ served: ServedMember) async throws
        -> [String]
    {
        let response: Reception = try await served.send("GET", target, token: token)
        let items: [JSON] = try #require(
            response.metadata.arrayValue ?? response.metadata["items"]?.arrayValue, "\(response)")
        return items.map { $0[field]?.stringValue ?? "" }
    }

    @Test("a token name belongs to the role that issued the token")
    func names() async throws {
        try await withTeams { kit, served, shop, billing in
            let reader: String = try await served.mint("r", ["role:billing", "read"])
            let both: String = try await served.mint("b", ["role:billing", "role:shop"])
            let path: String = "/1.0/tokens?resolve=true&name_or_id=deploy"
            _ = try await kit.token(by: shop, ["name": "deploy"])
            for caller in [reader, both, served.adminToken] {
                #expect(try await values("role", path + "&issuing_for=billing/ci", caller, served) == [])
            }
            #expect(try await values("role", path + "&issuing_for=shop/ci", both, served) == ["shop"])
            #expect(try await values("role", path + "&issuing_for=shop/ci", served.adminToken, served) == [])
            #expect(try await values("role", path, reader, served) == ["shop"])
            _ = try await kit.token(by: billing, ["name": "deploy", "subject": "billing/ci"])
            #expect(try await values("role", path, reader, served) == ["billing"])
            #expect(try await values("role", path, served.adminToken, served).sorted() == ["billing", "shop"])
            _ = try await served.mint("ci", ["read"], ["name": "deploy"])
            #expect(try await values("subject", path + "&issuing_for=ci", served.adminToken, served) == ["ci"])
        }
    }

    @Test("a holder sees its own role and the cluster's time, and no other role")
    func roles() async throws {
        try await withTeams { (_, served, shop, _) async throws in
            #expect(try await values("name", "/1.0/roles", shop, served) == ["shop"])
            #expect(try await served.send("GET", "/1.0/roles/shop", token: shop).status == 200)
            #expect(try await served.send("GET", "/1.0/roles/billing", token: shop).status == 404)
            #expect(try await served.send("GET", "/1.0/cluster/time", token: shop).metadata["time"]?.stringValue != nil)
        }
    }

    @Test("a holder can explain only tokens of its own team")
    func explaining() async throws {
        try await withTeams { kit, served, shop, billing in
            let own: String = try await kit.token(by: shop)
            let foreign: String = try await kit.token(by: billing, ["subject": "billing/a"])
            try await served.revoke(own)
            let cases: [(String, Int)] = [
                (own, 200), (shop, 200), (try await served.mint("shop/bob", []), 200), (foreign, 403), (billing, 403),
                (served.adminToken, 403), (String(own.dropLast(8)) + "AAAAAAAA", 403),
            ]
            for (token, status) in cases {
                let response: Reception = try await served.send(
                    "POST", "/1.0/tokens/explain", ["token": .string(token)], token: shop)
                #expect(response.status == status, "\(response)")
            }
        }
    }

    @Test("a holder sees only the revocations of its own team")
    func revocations() async throws {
        try await withTeams { kit, served, shop, billing in
            func revoke(_ body: JSONObject, _ reason: String, by caller: String) async throws -> String {
                let request: JSON = MockTokenIssuer.merged(body, ["reason": .string(reason)])
                return try #require(
                    try await served.send("POST", "/1.0/revocations", request, token: caller).metadata["id"]?
                        .stringValue)
            }
            var ids: [String] = []
            for (name, holder) in [("shop", shop), ("billing", billing)] {
                let subject: JSON = .string("\(name)/a")
                let unnamed: String = try await kit.token(by: holder, ["subject": subject])
                let named: String = try await kit.token(by: holder, ["subject": subject, "name": "n"])
                let leaving: String = try await kit.token(by: holder, ["subject": subject])
                ids.append(try await revoke(["token": .string(unnamed)], "\(name) 1", by: holder))
                ids.append(try await revoke(["token": .string(named)], "\(name) 2", by: served.adminToken))
                _ = try await served.send(
                    "POST", "/oauth2/revoke", body: "token=\(leaving)", token: leaving,
                    fields: ["Content-Type: application/x-www-form-urlencoded"])
                ids.append(try await revoke(["subject": subject], "\(name) 3", by: served.adminToken))
            }
            _ = try await revoke(["subject": "alice"], "other", by: served.adminToken)
            let expected: [String] = ["shop 1", "shop 2", "", "shop 3"]
            #expect(try await values("reason", "/1.0/revocations", shop, served) == expected)
            #expect(try await values("reason", "/1.0/revocations?before=", shop, served) == expected.reversed())
            #expect(try await values("reason", "/1.0/revocations?limit=1", billing, served) == ["billing 1"])
            #expect(try await values("reason", "/1.0/revocations?about=billing", shop, served) == [])
            for (position, id) in ids.enumerated() {
                #expect(
                    try await served.send("GET", "/1.0/revocations/\(id)", token: shop).status
                        == (position < 3 ? 200 : 404))
            }
        }
    }

    @Test("a holder's list of expiries has only the certificates and enrollment tokens of its role")
    func expiries() async throws {
        try await withTeams { kit, served, _, _ in
            let plant: String = try await kit.holder(of: RoleKit.plant)
            for (caller, name) in [(plant, "sensor1"), (served.adminToken, "sensor2")] {
                _ = try await kit.issueCertificate(by: caller, ["name": .string(name)])
                let body: JSON = ["type": "client", "token": true, "name": .string(name), "restricted": true]
                _ = try await served.send("POST", "/1.0/certificates", body, token: caller)
            }
            #expect(try await values("name", "/1.0/expiries", plant, served) == ["sensor1", "sensor1"])
            #expect(try await served.send("GET", "/1.0/expiries", token: plant).metadata["total"] == 2)
        }
    }

    @Test("a preview counts what a change of a role then invalidates, and changes nothing")
    func effects() async throws {
        try await withTeams { kit, served, shop, billing in
            func counts(_ result: JSON) -> [JSON?] {
                [result["invalidated_tokens"], result["invalidated_enrollment_tokens"]]
            }
            _ = try await served.operate("PATCH", "/1.0/roles/shop", ["allow": ["tokens", "certificates"]])
            _ = try await kit.token(by: billing, ["name": "n", "subject": "billing/a"])
            try await served.revoke(kit.token(by: shop, ["name": "revoked"]))
            for name in ["shop/a", "shop/b", "shop/c"] {
                _ = try await kit.token(by: shop, ["name": "n", "subject": .string(name)])
                let body: JSON = ["type": "client", "token": true, "name": .string(name), "restricted": true]
                if name != "shop/c" { _ = try await served.send("POST", "/1.0/certificates", body, token: shop) }
            }
            let preview: String = "/1.0/roles/shop/preview"
            let narrowing: JSON = ["subjects": ["shop/a"]]
            #expect(counts(try await served.operate("POST", preview, ["remove": true])) == [3, 2])
            #expect(counts(try await served.operate("POST", preview, narrowing)) == [2, 1])
            for body in [["subjects": []], ["remove": true, "subjects": ["a"]]] as [JSON] {
                #expect(try await served.send("POST", preview, body, token: served.adminToken).status == 400)
            }
            #expect(counts(try await served.operate("PATCH", "/1.0/roles/shop", narrowing)) == [2, 1])
            // Widening the role would have brought back those that exceed it.
            #expect(counts(try await served.operate("DELETE", "/1.0/roles/shop")) == [3, 2])
        }
    }
}
