import Cluster
import Crypto
import HTTP
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("The last use of credentials in the API", .timeLimit(.minutes(30)))
struct LastUseAPITests {
    private func withMember(_ body: (ServedMember) async throws -> Void) async throws {
        try await ServedMember.with { served in
            while !served.member.view.state.tracksUse { try await served.betweenQuestions() }
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["use_report_seconds": 1])
            try await body(served)
        }
    }

    private func names(_ served: ServedMember, _ target: String, having field: String = "name") async throws -> Set<
        String
    > {
        let items: [JSON] = try await served.operate("GET", target).arrayValue ?? []
        return Set(items.filter { $0[field]?.stringValue != nil }.compactMap { $0["name"]?.stringValue })
    }

    /// Uses a new token and waits until that is recorded, which shows that all earlier uses are.
    private func waitUntilRecorded(_ served: ServedMember) async throws {
        let name: String = "marker-\(served.member.view.index)"
        let token: String = try await served.mint("marker", ["read"], ["name": .string(name)])
        #expect(try await served.send("GET", "/auth/verify", token: token).status == 200)
        while try await !names(served, "/1.0/tokens", having: "last_used_on").contains(name) {
            try await served.betweenQuestions()
        }
    }

    private func notes(_ served: ServedMember) async throws -> [JSON] {
        try await served.operate("GET", "/1.0/audit?kind=note_use")["entries"]?.arrayValue ?? []
    }

    private func today(_ served: ServedMember, adding days: Int64 = 0) -> UTCDay {
        UTCDay(containing: served.member.time.roughSeconds + days * UTCDay.seconds)
    }

    @Test("every accepted verification is a use, and rejections, explanations and revocations are not")
    func whatCounts() async throws {
        try await withMember { served in
            let used: [String] = ["proxy", "api", "verify", "introspect", "review", "rpc"]
            var tokens: [String: String] = [:]
            for name in used + ["rejected", "explained", "revoked", "idle"] {
                tokens[name] = try await served.mint("ann", ["read"], ["name": .string(name)])
            }
            func text(_ name: String) -> JSON { .string(tokens[name] ?? "") }
            #expect(try await served.send("GET", "/auth/verify", token: tokens["proxy"]).status == 200)
            #expect(try await served.send("GET", "/1.0/keys", token: tokens["api"]).status == 200)
            _ = try await served.operate("POST", "/1.0/tokens/verify", ["token": text("verify")])
            _ = try await served.send(
                "POST", "/oauth2/introspect", body: "token=\(tokens["introspect"] ?? "")",
                fields: ["Content-Type: application/x-www-form-urlencoded"], over: ServedMember.root)
            _ = try await served.operate("POST", "/kubernetes/tokenreview", ["spec": ["token": text("review")]])
            _ = try await served.operate(
                "POST", "/rpc/v1",
                ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthVerify", "params": [text("rpc")]])
            #expect(try await served.send("GET", "/auth/verify?scope=admin", token: tokens["rejected"]).status == 403)
            _ = try await served.operate("POST", "/1.0/tokens/explain", ["token": text("explained")])
            try await served.revoke(tokens["revoked"] ?? "")
            try await waitUntilRecorded(served)
            #expect(try await names(served, "/1.0/tokens?subject=ann", having: "last_used_on") == Set(used))
            let access: [JSON] = try await served.operate("GET", "/1.0/access?of=ann")["items"]?.arrayValue ?? []
            #expect(access.count { $0["last_used_on"]?.stringValue != nil } == used.count)
        }
    }

    @Test("a token enters the log once, and its entry is listed only on request")
    func auditLog() async throws {
        try await withMember { served in
            let made: JSON = try await served.operate(
                "POST", "/1.0/tokens", ["subject": "ann", "scopes": ["read"], "name": "busy", "audience": "@cluster"])
            let unnamed: String = try await served.mint("bob", ["read"])
            for _ in 0..<2 {
                for _ in 0..<20 {
                    for token in [made["token"]?.stringValue, unnamed] {
                        _ = try await served.send("GET", "/auth/verify", token: token)
                    }
                }
                try await waitUntilRecorded(served)
            }
            let ids: [JSON] = try await notes(served).flatMap { $0["summary"]?["tokens"]?.arrayValue ?? [] }
            // The others are the two markers.
            #expect(ids.count == 3 && ids.count { $0 == made["id"] } == 1)
            for (query, isListed) in [("", false), ("?before=", false), ("?raw=1", true)] {
                let entries: [JSON] = try await served.operate("GET", "/1.0/audit\(query)")["entries"]?.arrayValue ?? []
                #expect(entries.contains { $0["kind"] == "note_use" } == isListed, "\(query)")
            }
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["voters_max": 5])
            for (query, isSent) in [("", false), ("&type=lifecycle,usage", true)] {
                let stream: Reception = try await served.send(
                    "GET", "/1.0/events?after=0\(query)", over: ServedMember.root)
                #expect(await text(of: stream, on: served, until: "voters_max").contains("credentials-used") == isSent)
            }
        }
    }

    private func text(of stream: Reception, on served: ServedMember, until end: String) async -> String {
        await Task(executorPreference: served.loop) {
            var text: String = ""
            while !text.contains(end), let piece: [UInt8] = await stream.content?.next() {
                text += String(decoding: piece, as: UTF8.self)
            }
            return text
        }.value
    }

    @Test("the uses of a certificate and of both secrets of a client are recorded, and their ETags stay valid")
    func certificatesAndClients() async throws {
        try await withMember { served in
            let holder = try TestClient("laptop")
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                ["type": "client", "certificate": .string(holder.certificate.pem), "restricted": false])
            let client: JSON = try await served.operate(
                "POST", "/1.0/clients", ["name": "app", "scopes": ["read"], "audiences": ["@cluster"]])
            let id: String = try #require(client["client_id"]?.stringValue)
            _ = try await served.operate("POST", "/1.0/clients/\(id)/secret", ["overlap_seconds": 600])
            let targets: [String] = ["/1.0/certificates/\(holder.certificate.fingerprint)", "/1.0/clients/\(id)"]
            var tags: [String] = []
            for target in targets {
                tags.append(try #require(try await served.send("GET", target, over: ServedMember.root).fields["etag"]))
            }

            #expect(try await served.send("GET", "/1.0/keys", over: .tlsWith(holder.certificate)).status == 200)
            let form: String =
                "grant_type=client_credentials&client_id=\(id)&client_secret=\(client["client_secret"]?.stringValue ?? "")"
            let grant: Reception = try await served.send(
                "POST", "/oauth2/token", body: form, fields: ["Content-Type: application/x-www-form-urlencoded"])
            #expect(grant.status == 200)
            try await waitUntilRecorded(served)

            #expect(try await served.operate("GET", targets[0])["last_used_on"]?.stringValue != nil)
            let expiries: JSON = try await served.operate("GET", "/1.0/expiries?kind=certificate")
            #expect(expiries["items"]?.arrayValue?.first?["last_used_on"]?.stringValue != nil)
            let shown: JSON = try await served.operate("GET", targets[1])
            #expect(shown["last_used_on"] == .null && shown["previous_secret_last_used_on"]?.stringValue != nil)
            for (target, tag) in zip(targets, tags) {
                let changed: Reception = try await served.send(
                    "PATCH", target, body: #"{"name":"renamed"}"#, fields: ["If-Match: \(tag)"], over: ServedMember.root
                )
                #expect(changed.status == 200, "\(changed)")
            }
        }
    }

    @Test("a certificate is in use when a token that is bound to it is accepted")
    func boundCertificates() async throws {
        try await withMember { served in
            for name in ["direct", "proxied", "rejected"] {
                let certificate: Certificate = try TestClient(name).certificate
                _ = try await served.operate(
                    "POST", "/1.0/certificates",
                    [
                        "type": "client", "name": .string(name), "certificate": .string(certificate.pem),
                        "restricted": false,
                    ])
                let token: String = try await served.mint(
                    "device", ["read"], ["certificate_fingerprint": .string(certificate.fingerprint)])
                let answer: Reception =
                    switch name {
                    case "direct": try await served.send("GET", "/1.0/keys", token: token, over: .tlsWith(certificate))
                    case "proxied":
                        try await served.send(
                            "GET", "/auth/bound/client-cert", token: token,
                            fields: ["Client-Cert: :\(Base64.encode(certificate.der)):"])
                    default: try await served.send("GET", "/auth/verify", token: token)
                    }
                #expect(answer.status == (name == "rejected" ? 401 : 200), "\(name)")
            }
            try await waitUntilRecorded(served)
            #expect(
                try await names(served, "/1.0/certificates?recursion=1", having: "last_used_on") == [
                    "direct", "proxied",
                ])
        }
    }

    @Test("a client is in use while its token is, and the token does not count for the wrong one of two secrets")
    func tokensOfClients() async throws {
        try await withMember { served in
            for (name, overlap) in [("replaced", 0), ("overlapping", 600)] as [(String, Int64)] {
                let client: JSON = try await served.operate(
                    "POST", "/1.0/clients", ["name": .string(name), "scopes": ["read"], "audiences": ["@cluster"]])
                let id: String = try #require(client["client_id"]?.stringValue)
                let secret: String = try #require(client["client_secret"]?.stringValue)
                let grant: Reception = try await served.send(
                    "POST", "/oauth2/token",
                    body: "grant_type=client_credentials&client_id=\(id)&client_secret=\(secret)",
                    fields: ["Content-Type: application/x-www-form-urlencoded"])
                let token: String = try #require(grant.json["access_token"]?.stringValue)
                _ = try await served.operate(
                    "POST", "/1.0/clients/\(id)/secret", ["overlap_seconds": .integer(overlap)])
                #expect(try await served.send("GET", "/auth/verify", token: token).status == 200)
            }
            try await waitUntilRecorded(served)
            #expect(try await names(served, "/1.0/clients", having: "last_used_on") == ["replaced"])
            #expect(try await names(served, "/1.0/clients", having: "previous_secret_last_used_on") == ["overlapping"])
        }
    }

    @Test("lists are filtered by subject, name, scope, expiry and use, before they are paged")
    func filters() async throws {
        try await withMember { served in
            let used: String = try await served.mint("ann", ["write"], ["name": "used", "expires_in": 600])
            _ = try await served.mint("ann", ["orders"], ["name": "idle", "expires_in": 864_000])
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                ["type": "client", "certificate": .string(try TestClient("laptop").certificate.pem)])
            for (name, scope) in [("app", "admin"), ("shop", "orders")] {
                _ = try await served.operate(
                    "POST", "/1.0/clients",
                    ["name": .string(name), "scopes": [.string(scope)], "audiences": ["@cluster"]])
            }
            _ = try await served.send("GET", "/auth/verify", token: used)
            try await waitUntilRecorded(served)
            let day: String = try #require(
                try await served.operate("GET", "/1.0/tokens?name_or_id=used").arrayValue?.first?["last_used_on"]?
                    .stringValue)
            let cases: [(String, Set<String>)] = [
                ("tokens?subject=ann", ["used", "idle"]), ("tokens?subject=an", []),
                ("tokens?subject=ann&scope=read", ["used"]),
                ("tokens?scope=orders&limit=1", ["idle"]), ("tokens?subject=ann&expires_before=1d", ["used"]),
                ("tokens?subject=ann&unused_since=\(day)", ["idle"]),
                ("tokens?unused_since=\(today(served, adding: -2))", []),
                ("tokens?subject=ann&unused_since=\(today(served, adding: 1))", ["used", "idle"]),
                ("certificates?recursion=1&unused_since=\(day)", ["laptop"]),
                ("certificates?recursion=1&expires_before=2020-01-01", []),
                ("certificates?recursion=1&expires_before=2999-01-01", ["laptop"]),
                ("clients?name=shop", ["shop"]), ("clients?scope=read", ["app"]),
                ("clients?unused_since=\(day)", ["app", "shop"]),
            ]
            for (target, expected) in cases {
                #expect(try await names(served, "/1.0/\(target)") == expected, "\(target)")
            }
            for target in [
                "tokens?unused_since=90d", "tokens?unused_since=", "tokens?expires_before=soon", "clients?subject=ann",
            ] {
                #expect(
                    try await served.send("GET", "/1.0/\(target)", over: ServedMember.root).status == 400, "\(target)")
            }
        }
    }

    @Test("with track_use=false, no credential is reported as unused")
    func turnedOff() async throws {
        try await withMember { served in
            #expect(
                try await served.operate("PATCH", "/1.0/cluster/settings", ["track_use": false])["track_use"] == false)
            let token: JSON? = try await served.operate("GET", "/1.0/tokens").arrayValue?.first
            #expect(token?["last_used_on"] == .null && token?["use_tracked_since"] == .null)
            let answer: Reception = try await served.send(
                "GET", "/1.0/tokens?unused_since=\(today(served))", over: ServedMember.root)
            #expect(answer.status == 409 && answer.error.contains("track_use=true"))
        }
    }
}
