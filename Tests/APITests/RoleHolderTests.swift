import Cluster
import Crypto
import EventLoop
import HTTP
import JOSE
import Notation
import Raft
import Testing
import TrustStore

@testable import API

@Suite("What the holder of a role can do", .timeLimit(.minutes(30)))
struct RoleHolderTests {
    private static let day: Int64 = RoleKit.day

    private func withKit(_ body: (RoleKit, ServedMember) async throws -> Void) async throws {
        try await ServedMember.with { served async throws in try await body(RoleKit(served: served), served) }
    }

    // MARK: Tokens

    @Test("a token outside the role is refused with the limit that it exceeds")
    func tokenLimits() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.shop)
            let cases: [(JSONObject, String)] = [
                (["subject": "shopping/x"], #"subject "shopping/x" is not among shop/*"#),
                (["subject": "shop/a/b"], "subject"),
                (["scopes": ["billing:read"]], #"scope "billing:read" is not among shop:*"#),
                (["scopes": ["admin"]], "admin"), (["scopes": ["role:shop"]], "role:shop"),
                (["scopes": ["shop:read", "read"]], "read"),
                (["audience": .null], "an audience is required"),
                (["audience": .null, "type": "at+jwt"], "an audience is required"),
                (["audience": ["shop.example", "other"]], "other"),
                (["expires_in": .integer(31 * Self.day)], "lifetime"),
                (["claims": ["email": "a@b"]], "claims"),
            ]
            for (changes, words) in cases {
                let response: Reception = try await kit.issue(by: holder, changes)
                #expect(
                    response.status == 403 && response.error.hasPrefix("role shop: ") && response.error.contains(words),
                    "\(response)")
            }
            let longest: String = try await kit.token(by: holder, ["expires_in": .integer(30 * Self.day)])
            #expect(try await kit.reason(longest) == nil)
            let signOut: Reception = try await served.send(
                "POST", "/oauth2/revoke", body: "token=\(longest)", token: longest,
                fields: ["Content-Type: application/x-www-form-urlencoded"])
            #expect(signOut.status == 200, "a token can revoke itself: \(signOut)")
            let call: JSON = ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew", "params": [["read"]]]
            let response: Reception = try await served.send("POST", "/rpc/v1", call, token: holder)
            #expect(
                response.json["error"]?["message"]?.stringValue?.hasPrefix("missing permission") == true, "\(response)")
        }
    }

    @Test("the role's maximum shortens the default lifetime")
    func defaultLifetime() async throws {
        try await withKit { kit, served in
            let token: String = try await kit.token(by: kit.holder(of: RoleKit.shop, ["expires_in_max": 120]))
            let claims: JSON? = try await MockTokenIssuer.verdict(token, served)["claims"]
            #expect(claims?["exp"]?.integerValue == claims?["iat"]?.integerValue.map { $0 + 120 })
        }
    }

    @Test("narrowing or removing a role rejects its tokens and those exchanged for them, and explain says why")
    func narrowing() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.shop)
            let token: String = try await kit.token(by: holder, ["name": "cart", "expires_in": 600])
            let gateway: String = try await AudienceKit(served: served).client(
                "portal", ["scopes": ["shop:read", "shop:write", "admin"]]
            ).form
            let exchanged: String = try #require(
                try await MockTokenIssuer.exchange(token, served, gateway).json["access_token"]?.stringValue)
            for more in ["&scope=shop:write", "&scope=admin", "&audience=other"] {
                #expect(
                    try await MockTokenIssuer.exchange(token, served, gateway + more).status == 400, "\(more)")
            }
            func expect(_ reason: String?, saying words: String) async throws {
                for text in [token, exchanged] {
                    #expect(try await kit.reason(text) == reason)
                    let steps: [JSON] =
                        try await served.operate("POST", "/1.0/tokens/explain", ["token": .string(text)])["steps"]?
                        .arrayValue ?? []
                    let step: JSON? = steps.first { $0["check"] == "role" }
                    #expect(
                        step?["outcome"] == (reason == nil ? "pass" : "fail")
                            && step?["detail"]?.stringValue?.contains(words) == true, "\(steps)")
                }
                let record: JSON? = try await served.operate("GET", "/1.0/tokens?name_or_id=cart").arrayValue?.first
                // Only the removal of the role is permanent.
                let isRemoved = words == "removed"
                #expect(record?["revoked"] == .bool(isRemoved))
                #expect(record?["blocked_by"]?.stringValue == (isRemoved ? nil : reason))
                #expect((record?["status"] == "active") == (reason == nil))
            }
            let narrowings: [(JSON, String)] = [
                (["scopes": ["shop:write"]], "scope"), (["subjects": ["shop/bob"]], "subject"),
                (["audiences": ["x"]], "audience"),
                (["expires_in_max": 599], "lifetime"), (["allow": ["revoke"]], "tokens"),
            ]
            for (change, words) in narrowings {
                try await expect(nil, saying: "role shop")
                _ = try await served.operate("PATCH", "/1.0/roles/shop", change)
                try await expect("role_changed", saying: words)
                _ = try await served.operate(
                    "PATCH", "/1.0/roles/shop", MockTokenIssuer.merged(RoleKit.shop, ["name": .null]))
            }
            _ = try await served.operate("DELETE", "/1.0/roles/shop")
            _ = try await kit.holder(of: RoleKit.shop)
            try await expect("role_changed", saying: "removed")
            #expect(try await kit.issue(by: holder).status == 403)
        }
    }

    @Test("with several roles, one alone must allow the whole request")
    func severalRoles() async throws {
        try await withKit { kit, served in
            _ = try await kit.holder(of: RoleKit.shop)
            _ = try await kit.holder(
                of: RoleKit.shop, ["name": "billing", "subjects": ["billing/*"], "scopes": ["billing:*"]])
            let both: String = try await served.mint("both", ["role:shop", "role:billing"])
            #expect(try await kit.issue(by: both, ["subject": "billing/a", "scopes": ["billing:read"]]).status == 201)
            let mixed: Reception = try await kit.issue(by: both, ["scopes": ["billing:read"]])
            #expect(
                mixed.status == 403 && mixed.error.contains("role shop: scope")
                    && mixed.error.contains("role billing: subject"), "\(mixed)")
        }
    }

    @Test("a holder lists only the tokens of its role, and the audit log names the role")
    func listing() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.shop)
            let own: JSON? = try await kit.issue(by: holder, ["name": "own"]).metadata["id"]
            let other: JSON? = try await kit.issue(
                by: kit.holder(of: RoleKit.shop, ["name": "twin"]), ["name": "other"]
            ).metadata["id"]
            let listed: [JSON] = try await served.send("GET", "/1.0/tokens", token: holder).metadata.arrayValue ?? []
            #expect(listed.map { $0["id"] } == [own] && listed.first?["role"] == "shop")
            #expect(try await served.send("GET", "/1.0/tokens?name_or_id=other", token: holder).metadata == [])
            for (id, status) in [(own, 200), (other, 404)] {
                #expect(
                    try await served.send("GET", "/1.0/tokens/\(id?.stringValue ?? "")", token: holder).status == status
                )
            }
            let entries: [JSON] =
                try await served.operate("GET", "/1.0/audit?actor=shop-team")["entries"]?.arrayValue ?? []
            #expect(entries.map { $0["actor"]?["role"] } == ["shop"])
        }
    }

    @Test("a role's tokens outlive their issuer, unless its descendants are revoked")
    func descendants() async throws {
        try await withKit { kit, served in
            _ = try await kit.holder(of: RoleKit.shop)
            let portal: String = try await kit.client(scopes: ["role:shop"])
            let holder: String = try #require(
                try await kit.post("/oauth2/token", form: "grant_type=client_credentials&\(portal)").json[
                    "access_token"]?.stringValue)
            let tokens: [String] = [try await kit.token(by: holder), try await kit.token(by: holder, ["name": "cart"])]
            try await served.revoke(holder)
            for token in tokens { #expect(try await kit.reason(token) == nil) }
            let items: [JSON] = try await served.operate("GET", "/1.0/access?of=portal")["items"]?.arrayValue ?? []
            #expect(items.contains { $0["name"] == "cart" && $0["own"] == false })
            _ = try await served.operate("POST", "/1.0/access/revoke", ["of": "portal", "with_descendants": true])
            for token in tokens { #expect(try await kit.reason(token) == "token_revoked") }
        }
    }

    @Test("an issuer rule gives a role, unless it restricts the token to projects")
    func issuerRules() async throws {
        try await withKit { kit, served in
            _ = try await kit.holder(of: RoleKit.shop)
            let issuer = try MockTokenIssuer()
            try await issuer.add(
                to: served, ["client_id": "credence.example"], match: ["sub": "app"], scopes: ["role:shop"])
            _ = try await served.operate(
                "POST", "/1.0/issuers/corp/rules",
                ["match": ["sub": "guest"], "scopes": ["role:shop"], "projects": ["p"]])
            for (subject, status) in [("app", 201), ("guest", 403)] {
                let token: String = try issuer.token(["sub": .string(subject)])
                let exchanged: String = try #require(
                    try await MockTokenIssuer.exchange(token, served).json["access_token"]?.stringValue)
                for text in [token, exchanged] { #expect(try await kit.issue(by: text).status == status, "\(subject)") }
            }
        }
    }

    @Test("a token signed with a certificate's key holds no role")
    func certificateTokens() async throws {
        try await withKit { kit, served in
            let id: JSON = try await served.operate("POST", "/1.0/roles", .object(RoleKit.shop))["id"] ?? .null
            let client = try TestClient()
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                ["type": "client", "restricted": true, "certificate": .string(client.certificate.pem)])
            #expect(
                try await kit.issue(by: client.token(["scope": "role:shop", "credence_holds": [id]])).status == 403)
        }
    }

    // MARK: Revocations

    @Test("a role revokes only its own subjects, and only IDs that are stored")
    func revocations() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.shop, ["allow": ["revoke"]])
            func issued(_ subject: String, name: JSON = .null) async throws -> (token: JSON, id: JSON) {
                let token: JSON = try await kit.issue(
                    by: served.adminToken, ["subject": .string(subject), "name": name]
                ).metadata
                return (token["token"] ?? .null, token["id"] ?? .null)
            }
            let own = try await issued("shop/a")
            let stored = try await issued("shop/b", name: "b")
            let foreign = try await issued("billing", name: "c")
            let key: JSON = try await served.operate("GET", "/1.0/keys").arrayValue?.first?["id"] ?? .null
            let index: LogIndex = served.member.view.state.lastCommandIndex
            let refused: [JSON] = [
                ["subject": "billing"], ["token": foreign.token], ["token_id": foreign.id], ["token_id": own.id],
                ["token_ids": [stored.id, foreign.id]], ["key_id": key], ["issuer": "corp"], ["before": 1],
                ["certificate": .string(String(repeating: "a", count: 64))],
            ]
            for body in refused {
                #expect(try await served.send("POST", "/1.0/revocations", body, token: holder).status == 403, "\(body)")
            }
            #expect(
                try await served.send("DELETE", "/1.0/tokens/\(foreign.id.stringValue ?? "")", token: holder).status
                    == 403)
            let client: String = try await kit.client(scopes: ["role:shop"])
            #expect(
                try await kit.post("/oauth2/revoke", form: "\(client)&token=\(foreign.token.stringValue ?? "")").status
                    == 403)
            let changes: [JSON] =
                try await served.operate("GET", "/1.0/audit?after=\(index)&actor=shop-team")["entries"]?.arrayValue
                ?? []
            #expect(changes.isEmpty && served.member.view.state.revokedTokens.count == 0)

            let bySubject = try await issued("shop/c")
            let deleted = try await issued("shop/d", name: "d")
            let byClient = try await issued("shop/e")
            for body in [
                ["token": own.token, "wait": "everywhere"], ["token_ids": [stored.id]], ["subject": "shop/c"],
            ] as [JSON] {
                #expect(try await served.send("POST", "/1.0/revocations", body, token: holder).status == 201, "\(body)")
            }
            #expect(
                try await served.send("DELETE", "/1.0/tokens/\(deleted.id.stringValue ?? "")", token: holder).status
                    == 200)
            #expect(
                try await kit.post("/oauth2/revoke", form: "\(client)&token=\(byClient.token.stringValue ?? "")").status
                    == 200)
            for token in [own, stored, bySubject, deleted, byClient] {
                #expect(try await kit.reason(token.token.stringValue ?? "")?.hasSuffix("_revoked") == true)
            }
            #expect(try await kit.reason(foreign.token.stringValue ?? "") == nil)
        }
    }

    // MARK: Certificates

    @Test("a role issues, lists, revokes and removes only restricted certificates within its limits")
    func certificates() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.plant)
            let refused: [JSONObject] = [
                ["restricted": false, "projects": .null], ["projects": ["plant", "office"]], ["name": "laptop"],
                ["days": 11], ["days": 11, "renewable": true],
            ]
            for changes in refused {
                #expect(try await kit.issueCertificate(by: holder, changes).status == 403, "\(changes)")
            }
            let existing: JSON = [
                "type": "client", "name": "sensor9", "restricted": true,
                "certificate": .string(try TestClient().certificate.pem),
            ]
            #expect(try await served.send("POST", "/1.0/certificates", existing, token: holder).status == 403)

            let issued: Reception = try await kit.issueCertificate(by: holder, ["restricted": .null])
            let own = try Certificate(
                pem: #require(issued.metadata["certificate"]?.stringValue, "\(issued)"))
            #expect(own.notAfterAt <= WallClock.nowSeconds() + 10 * Self.day + 5)
            let other: String =
                try await kit.issueCertificate(by: served.adminToken, ["name": "laptop"]).metadata["fingerprint"]?
                .stringValue ?? ""
            let listed: [JSON] =
                try await served.send("GET", "/1.0/certificates?recursion=1", token: holder).metadata.arrayValue ?? []
            #expect(listed.map { $0["name"] } == ["sensor1"] && listed.first?["role"] == "plant")
            #expect(listed.first?["restricted"] == true)
            #expect(try await served.send("GET", "/1.0/certificates/\(other)", token: holder).status == 404)
            #expect(try await served.send("DELETE", "/1.0/certificates/\(other)", token: holder).status == 403)
            #expect(
                try await served.send("POST", "/1.0/revocations", ["certificate": .string(other)], token: holder).status
                    == 403)
            #expect(
                try await served.send(
                    "PATCH", "/1.0/certificates/\(own.fingerprint)", ["restricted": false], token: holder
                ).status == 403)
            #expect(
                try await served.send(
                    "POST", "/1.0/revocations", ["certificate": .string(own.fingerprint)], token: holder
                ).status == 201)
            #expect(
                try await served.send("DELETE", "/1.0/certificates/\(own.fingerprint)", token: holder).status == 200)

            let kept: JSON = try await kit.issueCertificate(by: holder, ["name": "sensor2"]).metadata
            let removed: JSON = try await served.operate("DELETE", "/1.0/roles/plant")
            #expect(removed["certificates"] == [["fingerprint": kept["fingerprint"] ?? .null, "name": "sensor2"]])
            let certificate = try Certificate(pem: kept["certificate"]?.stringValue ?? "")
            #expect(try await served.send("GET", "/1.0/cluster", over: .tlsWith(certificate)).status == 200)
        }
    }

    @Test("an enrollment token of a role cannot add a certificate that outlives the role's limit, even by renewal")
    func enrollment() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.plant)
            let usual: JSONObject = ["type": "client", "token": true, "name": "sensor1", "restricted": true]
            for changes in [["restricted": false], ["name": "laptop"], ["projects": ["office"]], ["type": "metrics"]]
                as [JSONObject]
            {
                #expect(
                    try await served.send(
                        "POST", "/1.0/certificates", MockTokenIssuer.merged(usual, changes), token: holder
                    ).status == 403)
            }
            let created: JSON = try await served.send("POST", "/1.0/certificates", .object(usual), token: holder)
                .metadata
            let others: [JSON] = [
                try await served.operate(
                    "POST", "/1.0/certificates",
                    ["type": "client", "token": true, "name": "sensor-admin", "restricted": false]),
                try await served.operate("POST", "/1.0/cluster/members", ["server_name": "n4"]),
            ]
            let listed: JSON? = try await served.send("GET", "/1.0/operations?recursion=1", token: holder).metadata[
                "running"]
            #expect(listed?.arrayValue?.map { $0["id"] } == [created["id"]])
            for other in others {
                for method in ["GET", "DELETE"] {
                    #expect(
                        try await served.send(
                            method, "/1.0/operations/\(other["id"]?.stringValue ?? "")", token: holder
                        ).status == 404)
                }
            }

            let token: JSON = [
                "client_name": "sensor1", "fingerprint": "ab", "addresses": ["127.0.0.1:1"],
                "secret": created["metadata"]?["secret"] ?? .null, "expires_at": "0001-01-01T00:00:00Z",
            ]
            let body: JSON = ["type": "client", "trust_token": .string(Base64.encode(token.encoded()))]
            let long: Reception = try await served.send(
                "POST", "/1.0/certificates", body, over: .tlsWith(TestClient(through: 11 * Self.day).certificate))
            #expect(long.status == 403 && long.error.contains("lifetime"), "\(long)")
            // A self-signed certificate can usually be renewed for its whole span, and this one claims a long past.
            let backdated = try TestClient(from: -365 * Self.day, through: Self.day)
            #expect(
                try await served.send("POST", "/1.0/certificates", body, over: .tlsWith(backdated.certificate)).status
                    == 201)
            let renewal: Reception = try await served.send(
                "PATCH", "/1.0/certificates/\(backdated.fingerprint)",
                TestClient(through: 100 * Self.day).renewal(of: backdated.fingerprint),
                over: .tlsWith(backdated.certificate))
            #expect(renewal.status == 403 && renewal.error.contains("expires later"), "\(renewal)")
        }
    }

    @Test("a holder does not get the result of an administrator's request by repeating its Idempotency-Key")
    func idempotency() async throws {
        try await withKit { kit, served in
            let holder = try await kit.holder(of: RoleKit.plant)
            let admin = try await served.mint("plant-team", ["admin"])
            let body: JSON = [
                "name": "sensor1", "restricted": true, "certificate_request": try TestClient().proof(renewing: "x"),
            ]
            var fingerprints: [String] = []
            for token in [admin, holder, holder] {
                let response: Reception = try await served.send(
                    "POST", "/1.0/certificates/issue", body: body.encodedString, token: token,
                    fields: ["Idempotency-Key: k"])
                fingerprints.append(try #require(response.metadata["fingerprint"]?.stringValue, "\(response)"))
            }
            #expect(fingerprints[0] != fingerprints[1] && fingerprints[1] == fingerprints[2])
        }
    }

    @Test("with the roles' half of a table full, a role gets 409, the doctor warns, and an administrator succeeds")
    func quota() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: RoleKit.plant)
            let body: JSON = ["type": "client", "token": true, "name": "sensor1", "restricted": true]
            try await withThrowingTaskGroup(of: Int.self) { group in
                for _ in 0..<StateLimits.addTokensMax / 2 + 8 {
                    group.addTask {
                        try await served.send(
                            "POST", "/1.0/certificates", body: body.encodedString, token: holder,
                            fields: ["Credence-Timeout: 60"]
                        ).status
                    }
                }
                let statuses: [Int: Int] = try await group.reduce(into: [:]) { $0[$1, default: 0] += 1 }
                #expect(statuses == [202: StateLimits.addTokensMax / 2, 409: 8])
            }
            #expect(
                try await served.operate("GET", "/1.0/doctor").encodedString.contains(
                    "enrollment tokens (limit for roles): 512 of 512"))
            _ = try await served.operate("POST", "/1.0/certificates", body)
            _ = try await served.operate("POST", "/1.0/access/revoke", ["of": "plant-team"])
            #expect(try await kit.reason(holder) == "subject_revoked")
        }
    }

    // MARK: Audit and backups

    @Test("the audit permission streams only lifecycle events, and the stream ends when the role loses it")
    func events() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: ["name": "collector", "allow": ["audit"]])
            for type in ["logging", "cluster", "lifecycle,logging"] {
                #expect(
                    try await served.send("GET", "/1.0/events?type=\(type)", token: holder).status == 403, "\(type)")
            }
            let stream: ContentStream = try #require(try await served.send("GET", "/1.0/events", token: holder).content)
            func read(until words: String) async throws -> String {
                var text: String = ""
                while !text.contains(words) {
                    let piece: [UInt8]? = await Task(executorPreference: served.loop) { await stream.next() }.value
                    text += String(decoding: try #require(piece, "\(text)"), as: UTF8.self)
                }
                return text
            }
            _ = try await served.mint("a", ["read"], ["name": "seen"])
            #expect(try await !read(until: "seen").contains("event: logging"))
            _ = try await served.operate("PATCH", "/1.0/roles/collector", ["allow": ["backup"]])
            _ = try await served.mint("a", ["read"], ["name": "unseen"])
            #expect(try await !read(until: "event: end").contains("unseen"))
        }
    }

    @Test("a role gets no backup whose keys it could read")
    func backups() async throws {
        try await withKit { kit, served in
            let holder: String = try await kit.holder(of: ["name": "backup", "allow": ["backup"]])
            #expect(try await served.send("GET", "/1.0/snapshot?data_key=clear", token: holder).status == 403)
            #expect(try await served.send("POST", "/1.0/snapshot", ["passphrase": "mine"], token: holder).status == 403)
            let response: Reception = try await served.send("GET", "/1.0/snapshot", token: holder)
            #expect(response.status == 409 && response.error.contains("keystore has none"), "\(response)")
        }
    }
}
