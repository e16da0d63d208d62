import Crypto
import EventLoop
import JOSE
import Notation
import Testing
import Tokens

@testable import API
@testable import Cluster

@Suite("A stale member rejects only what every member rejects", .timeLimit(.minutes(30)))
struct StaleRejectionTests {
    /// Compares the verdicts of a view from before some changes with those of the current view.
    private struct MissedChanges {
        let served: ServedMember
        let before: MemberView

        init(_ served: ServedMember) {
            self.served = served
            before = served.member.view
        }

        /// Expects that the old state rejects the token for `reason`, and that a stale member does not report this.
        func expectUndecided(
            _ token: String, _ reason: RejectionReason, scope: String? = nil,
            sourceLocation: SourceLocation = #_sourceLocation
        ) async throws {
            let bytes = Array(token.utf8)
            let expectation = Tokens.Expectation(scope: scope)
            let member = served.member
            let stale = StaleMember.stale(before)
            let question: JSON = MockTokenIssuer.merged(
                ["token": .string(token), "audience": "**"], ["scope": scope.map(JSON.string) ?? .null])
            let current: JSON = try await served.operate("POST", "/1.0/tokens/verify", question)
            #expect(current["valid"] == true, "\(current)", sourceLocation: sourceLocation)
            let old: RejectionReason? = TokenVerifier.verify(
                bytes.span, in: before.tokens, now: member.time.roughSeconds, expecting: expectation
            ).reason
            let reported: RejectionReason? = member.verify(bytes.span, in: stale, expecting: expectation, cache: nil)
                .reason
            let explained: RejectionReason? = member.explain(bytes, in: stale, expecting: expectation).reason
            #expect(
                [old, reported, explained] == [reason, .memberStale, .memberStale], sourceLocation: sourceLocation)
        }
    }

    private static func setPolicy(_ policy: String, on served: ServedMember) async throws {
        _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["staleness_policy": .string(policy)])
    }

    @Test("a new or widened client or role leaves the token undecided", arguments: ["refuse", "serve"])
    func clientsAndRoles(policy: String) async throws {
        try await ServedMember.with { served async throws in
            try await Self.setPolicy(policy, on: served)
            let clients = AudienceKit(served: served)
            let roles = RoleKit(served: served)
            let created = MissedChanges(served)
            let client: AudienceKit.Client = try await clients.client("billing", ["audiences": ["a"]])
            let holder: String = try await roles.holder(of: RoleKit.shop)
            try await created.expectUndecided(try await clients.token(client, for: ["a"]), .unknownClient)
            try await created.expectUndecided(try await roles.token(by: holder), .roleChanged)

            let widened = MissedChanges(served)
            _ = try await served.operate("PATCH", "/1.0/clients/\(client.id)", ["audiences": ["a", "b"]])
            try await widened.expectUndecided(try await clients.token(client, for: ["b"]), .audienceMismatch)
            _ = try await served.operate("PATCH", "/1.0/clients/\(client.id)", ["scopes": ["reports", "more"]])
            try await widened.expectUndecided(
                try await clients.token(client, for: ["a"]), .insufficientScope, scope: "more")
            _ = try await served.operate("PATCH", "/1.0/roles/shop", ["subjects": ["shop/*", "till/*"]])
            try await widened.expectUndecided(try await roles.token(by: holder, ["subject": "till/1"]), .roleChanged)
        }
    }

    @Test("a new issuer or rule leaves the token undecided", arguments: ["refuse", "serve"])
    func issuers(policy: String) async throws {
        try await ServedMember.with { served async throws in
            try await Self.setPolicy(policy, on: served)
            let issuer = try MockTokenIssuer()
            let added = MissedChanges(served)
            try await issuer.add(to: served, ["client_id": "credence.example"], match: ["sub": "app"])
            try await added.expectUndecided(try issuer.token(), .unknownKey)
            try await added.expectUndecided(try issuer.token(header: ["kid": .null]), .issuerMismatch)
            try await added.expectUndecided(try issuer.token(header: ["typ": "JOSE"]), .malformed)
            // The cluster signs this token, but its parent's key belongs to the new issuer.
            let exchanged: Reception = try await MockTokenIssuer.exchange(try issuer.token(), served)
            try await added.expectUndecided(try #require(exchanged.json["access_token"]?.stringValue), .keyRetired)

            let ruled = MissedChanges(served)
            _ = try await served.operate(
                "POST", "/1.0/issuers/corp/rules", ["match": ["sub": "other"], "scopes": ["deploy"]])
            try await ruled.expectUndecided(try issuer.token(["sub": "other"]), .noRuleMet)
        }
    }

    @Test("an undone revocation or a changed setting leaves the token undecided", arguments: ["refuse", "serve"])
    func undone(policy: String) async throws {
        try await ServedMember.with { served async throws in
            try await Self.setPolicy(policy, on: served)
            let token: String = try await served.mint("alice", ["read"])
            let early: String = try await served.mint(
                "bob", ["read"], ["not_before": .integer(WallClock.nowSeconds() + 280)])
            let revocation: JSON = try await served.operate("POST", "/1.0/revocations", ["subject": "alice"])
            let missed = MissedChanges(served)
            _ = try await served.operate("DELETE", "/1.0/revocations/\(revocation["id"]?.stringValue ?? "")")
            try await missed.expectUndecided(token, .subjectRevoked)
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["nbf_leeway_seconds": 300])
            try await missed.expectUndecided(early, .notYetValid)
        }
    }

    @Test("every route reports a final rejection, and responds to any other with 503", arguments: ["refuse", "serve"])
    func routes(policy: String) async throws {
        try await StaleMember.with(policy: policy) { served -> (valid: String, revoked: String, ofClient: String) in
            let clients = AudienceKit(served: served)
            let client: AudienceKit.Client = try await clients.client("billing")
            let ofClient: String = try await clients.token(client)
            _ = try await served.operate("DELETE", "/1.0/clients/\(client.id)")
            let revoked: String = try await served.mint("bob", ["reports"])
            try await served.revoke(revoked)
            return (try await served.mint("alice", ["reports"], ["audience": "a"]), revoked, ofClient)
        } check: { served, tokens in
            let cases: [(token: String, query: String, status: Int)] = [
                (tokens.ofClient, "", 503), (tokens.revoked, "", 401), ("x.y.z", "", 401),
                (String(tokens.valid.dropLast(4)) + "AAAA", "", 401), (tokens.valid, "?audience=a&scope=admin", 403),
                (tokens.valid, "?audience=b", 403), (tokens.valid, "?audience=a", policy == "serve" ? 200 : 503),
            ]
            for (token, query, status) in cases {
                let response: Reception = try await served.send("GET", "/auth/verify" + query, token: token)
                #expect(response.status == status, "\(response)")
            }
            for (token, status) in [(tokens.ofClient, 503), (tokens.revoked, 200)] {
                let introspected: Reception = try await served.send(
                    "POST", "/oauth2/introspect", body: "token=\(token)",
                    fields: ["Content-Type: application/x-www-form-urlencoded"], over: ServedMember.root)
                let reviewed: Reception = try await served.send(
                    "POST", "/kubernetes/tokenreview", ["spec": ["token": .string(token)]])
                #expect([introspected.status, reviewed.status] == [status, status])
            }
        }
    }

    @Test("only the expiry of a client certificate is final", arguments: ["refuse", "serve"])
    func certificates(policy: String) async throws {
        let revoked = try TestClient("revoked")
        let restricted = try TestClient("restricted")
        let expired = try TestClient(from: -7_200, through: -3_600)
        try await StaleMember.with(policy: policy) { served -> Void in
            for (client, name) in [(revoked, "revoked"), (restricted, "restricted")] {
                let entry: JSON = [
                    "type": "client", "name": .string(name), "certificate": .string(client.certificate.pem),
                    "restricted": true, "projects": ["plant"],
                ]
                _ = try await served.operate("POST", "/1.0/certificates", entry)
            }
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(revoked.fingerprint)])
        } check: { served, _ in
            let cases: [(client: TestClient, project: String, status: Int)] = [
                (revoked, "plant", 503), (restricted, "mine", 503), (expired, "plant", 401),
                (restricted, "plant", policy == "serve" ? 200 : 503),
            ]
            for (client, project, status) in cases {
                let response: Reception = try await served.send(
                    "GET", "/auth/certificate/client-cert?project=\(project)",
                    fields: ["Client-Cert: :\(Base64.encode(client.certificate.der)):"])
                #expect(response.status == status, "\(response)")
            }
            #expect(
                try await served.send("GET", "/1.0/certificates", over: .tlsWith(revoked.certificate)).status == 503)
            // A stale member serves its metrics, but this certificate's restriction may have been lifted.
            #expect(try await served.send("GET", "/metrics", over: .tlsWith(restricted.certificate)).status == 503)
        }
    }
}
