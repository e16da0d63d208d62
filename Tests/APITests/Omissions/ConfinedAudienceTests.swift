import Cluster
import JOSE
import Testing
import TrustStore

@testable import API

@Suite("Audiences confine", .timeLimit(.minutes(30)))
struct ConfinedAudienceTests {
    @Test("a check without an audience rejects a token for a service and says so, and an inspection reports it")
    func unnamedCheck() async throws {
        try await ServedMember.with { served async throws in
            let token = try await served.mint("ann", ["orders"], ["audience": "shop"])
            let rejected = try await served.send("GET", "/auth/verify", token: token)
            #expect(rejected.status == 403 && rejected.error.contains("names no audience"), "\(rejected)")
            #expect(try await served.send("GET", "/auth/verify?audience=**", token: token).status == 200)
            let checked = try await served.send("POST", "/1.0/tokens/verify", ["token": .string(token)])
            #expect(checked.metadata["reason"] == "audience_mismatch")
            #expect(try await MockTokenIssuer.verdict(token, served)["claims"]?["aud"] == "shop")
        }
    }

    @Test("@cluster is the issuer URL in a token and in a check")
    func shortSpelling() async throws {
        try await ServedMember.with { served async throws in
            let token = try await served.mint("ann", ["read"], ["audience": "@cluster"])
            let claims = try await AudienceKit(served: served).claims(token)
            #expect(claims["aud"]?.stringValue == served.member.view.state.cluster?.issuer)
            #expect(try await served.send("GET", "/1.0/keys", token: token).status == 200)
            #expect(try await served.send("GET", "/auth/verify?audience=@cluster", token: token).status == 200)
        }
    }

    @Test("an external token calls the API only with the cluster's audience, and with the scopes of its rules for that")
    func externalToken() async throws {
        try await ServedMember.with { served async throws in
            let issuer = try MockTokenIssuer()
            let settings = try issuer.settings(["audiences": ["shop", "@cluster"], "client_id": "console"])
            _ = try await served.operate("POST", "/1.0/issuers", settings)
            for (scope, audience): (JSON, JSON) in [("admin", "shop"), ("read", "@cluster")] {
                _ = try await served.operate(
                    "POST", "/1.0/issuers/corp/rules",
                    ["match": ["sub": "app"], "scopes": .array([scope]), "audiences": .array([audience])])
            }
            let url = try #require(served.member.view.state.cluster?.issuer)
            for (audience, isForCluster) in [("shop", false), (url, true), ("console", true)] {
                let token = try issuer.token(["aud": .string(audience)])
                let exchanged = try await MockTokenIssuer.exchange(token, served, "&audience=@cluster")
                #expect((exchanged.json["scope"] == "read") == isForCluster, "\(audience): \(exchanged)")
                #expect((try await served.send("GET", "/1.0/keys", token: token).status == 200) == isForCluster)
                #expect(try await served.send("GET", "/1.0/audit", token: token).status != 200)
            }
            let administrators = try await served.operate("GET", "/1.0/access?administrators=true")
            #expect(administrators["items"]?.arrayValue?.contains { $0["name"] == "corp" } == false)
        }
    }

    @Test("the list for the cluster has the stored tokens that the API accepts", arguments: ["optional", "required"])
    func listForCluster(setting: String) async throws {
        try await ServedMember.with { served async throws in
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["api_audience": .string(setting)])
            for (name, audiences): (JSON, JSON) in [("none", []), ("own", ["@cluster"]), ("other", ["shop"])] {
                let token = try await served.mint("ann", ["orders"], ["name": name, "audience": audiences])
                let isAccepted = try await served.send("GET", "/1.0", token: token).metadata["auth"] == "trusted"
                let items = try await served.operate("GET", "/1.0/access?audience=@cluster")["items"]?.arrayValue
                #expect(items?.contains { $0["name"] == name } == isAccepted, "\(name)")
            }
            for query in ["", "**"] {
                #expect(
                    try await served.send("GET", "/1.0/access?audience=\(query)", over: ServedMember.root).status == 400
                )
            }
        }
    }

    @Test("a rule for a shared issuer must name an owner")
    func sharedIssuer() async throws {
        try await ServedMember.with { served async throws in
            let settings = try MockTokenIssuer().settings(["issuer": "https://token.actions.githubusercontent.com"])
            _ = try await served.operate("POST", "/1.0/issuers", settings)
            for (match, status): (JSON, Int) in [(["ref": "refs/heads/main"], 400), (["repository_id": "7"], 201)] {
                let body: JSON = ["match": match, "scopes": ["deploy"]]
                let response = try await served.send("POST", "/1.0/issuers/corp/rules", body, over: ServedMember.root)
                #expect(response.status == status, "\(response)")
            }
        }
    }
}
