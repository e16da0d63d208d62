import Cluster
import Console
import Crypto
import FoundationEssentials
import HTTP
import JOSE
import Notation
import Testing
import TrustStore

@testable import API

@Suite("Console files", .timeLimit(.minutes(30)))
struct ConsoleTests {
    @Test("the page is always revalidated, links to immutable files, and has a strict content security policy")
    func page() async throws {
        try await ServedMember.with { served async throws in
            let page = try await served.send("GET", "/ui/")
            #expect(
                page.status == 200 && page.fields["content-type"] == "text/html; charset=utf-8"
                    && page.fields["cache-control"] == "no-cache")
            let policy = page.fields["content-security-policy"] ?? ""
            #expect(
                policy.hasPrefix("default-src 'none'; script-src 'self';") && policy.contains("frame-ancestors 'none'"))
            let styles = try #require(page.text.firstMatch(of: /(?s)<style>(.*)<\/style>/)).1
            #expect(
                !styles.isEmpty
                    && policy.contains("style-src 'sha256-\(Base64.encode(SHA256.hash(Array(styles.utf8))))';"))
            #expect(
                page.fields["x-content-type-options"] == "nosniff" && page.fields["referrer-policy"] == "no-referrer")
            let tag = try #require(page.fields["etag"])
            #expect(try await served.send("GET", "/ui/", fields: ["If-None-Match: \(tag)"]).status == 304)
            let named = page.text.matches(of: /(?:src|href)="([^"#]+)"/).map { String($0.1) }
            #expect(named.count >= 2)
            for name in named {
                let file = try await served.send("GET", "/ui/\(name)")
                #expect(
                    file.status == 200 && file.fields["cache-control"] == "public, max-age=31536000, immutable",
                    "\(name)")
            }
        }
    }

    @Test("every file is served, with gzip if the client accepts it; URLs of other versions are not cached")
    func files() async throws {
        try await ServedMember.with { served async throws in
            #expect(!ConsoleFile.all.isEmpty)
            for file in ConsoleFile.all where file.name != "index.html" {
                let path = "/ui/\(ConsoleFile.version)/\(file.name)"
                let plain = try await served.send("GET", path, fields: ["Accept-Encoding: gzip;q=0, br"])
                let compressed = try await served.send("GET", path, fields: ["Accept-Encoding: deflate, gzip"])
                #expect(plain.text == file.text && plain.fields["content-encoding"] == nil)
                #expect(compressed.body.starts(with: [0x1F, 0x8B]) && compressed.fields["content-encoding"] == "gzip")
                #expect(
                    try await served.send("GET", "/ui/0000000000000000/\(file.name)").fields["cache-control"]
                        == "no-cache")
            }
            #expect(try await served.send("GET", "/ui/\(ConsoleFile.version)/nothing.js").status == 404)
            let moved = try await served.send("GET", "/ui")
            #expect(moved.status == 308 && moved.fields["location"] == "ui/")
        }
    }

    @Test("a member with the console disabled serves no console routes")
    func off() async throws {
        try await ServedMember.with { served async throws in
            var settings = APISettings(ownUserID: ServedMember.ownUserID)
            settings.console = .off
            let quiet = ServedMember(
                serving: served.member, adminToken: served.adminToken, on: served.loop, settings: settings)
            let files = ["/ui", "/ui/", "/ui/\(ConsoleFile.version)/main.js"].map { ("GET", $0) }
            for (method, path) in files + ["GET", "POST", "DELETE"].map({ ($0, "/ui/sign-in") }) {
                let answer = try await quiet.send(
                    method, path, token: served.adminToken, fields: ["Sec-Fetch-Site: same-origin"])
                #expect(answer.status == 404, "\(method) \(path): \(answer)")
            }
        }
    }
}

@Suite("Signing in to the console", .timeLimit(.minutes(30)))
struct ConsoleSignInTests {
    private static let path = "/ui/sign-in"
    private static let fromPage = "Sec-Fetch-Site: same-origin"

    /// A minimal browser that stores the session cookie.
    private struct Browser {
        let served: ServedMember
        var channel = ServedMember.Channel.tls
        var cookie: String?

        mutating func ask(_ method: String, token: String? = nil) async throws -> Reception {
            let answer = try await served.send(
                method, ConsoleSignInTests.path, token: token,
                fields: [ConsoleSignInTests.fromPage] + [cookie.map { "Cookie: other=1; \($0)" }].compactMap(\.self),
                over: channel)
            if let set = answer.fields["set-cookie"] {
                let parts = set.split(separator: "; ").map(String.init)
                #expect(
                    parts[0].hasPrefix("__Secure-credence-") && parts.contains("HttpOnly") && parts.contains("Secure")
                        && parts.contains("SameSite=Strict"))
                cookie = parts.contains("Max-Age=0") ? nil : parts[0]
            }
            return answer
        }

        /// Fetches the access token that the console page uses.
        mutating func token() async throws -> String { try #require(try await ask("GET").json["token"]?.stringValue) }

        func status(_ method: String, _ target: String, _ body: String? = nil, token: String) async throws -> Int {
            try await served.send(
                method, target, body: body, token: token, fields: [ConsoleSignInTests.fromPage], over: channel
            ).status
        }
    }

    @Test("signing in with a token returns a page token with its scope, and sets a session cookie")
    func byToken() async throws {
        try await ServedMember.with { served async throws in
            for (scopes, shown, mayChange) in [
                (["admin"], "admin", true), (["reports", "read"], "read", false), (["sign", "read"], "sign", false),
            ] {
                let given = try await served.mint("alice", scopes)
                var browser = Browser(served: served)
                let answer = try await browser.ask("POST", token: given)
                #expect(
                    answer.status == 200 && answer.json["user"] == "alice" && answer.json["scopes"] == [.string(shown)]
                        && answer.json["expires_in"] == 600, "\(answer)")
                #expect(answer.fields["cache-control"] == "no-store" && browser.cookie != nil)
                let token = try await browser.token()
                #expect(try await browser.status("GET", "/1.0/keys", token: token) == 200)
                #expect(
                    try await browser.status(
                        "POST", "/1.0/tokens", #"{"subject":"b","scopes":["read"],"audience":"@cluster","name":"b"}"#,
                        token: token)
                        == (mayChange ? 201 : 403))
                // The cookie's value grants no API access, either as a bearer token or as a cookie.
                let held = try #require(browser.cookie?.split(separator: "=").last.map(String.init))
                #expect(try await browser.status("GET", "/1.0/keys", token: held) == 403)
                #expect(
                    try await served.send("GET", "/1.0/keys", fields: ["Cookie: \(browser.cookie ?? "")"]).status == 403
                )
            }
        }
    }

    @Test("a session expires no later than the sign-in token, and ends immediately when that is revoked")
    func ends() async throws {
        try await ServedMember.with { served async throws in
            let given = try await served.mint("alice", ["admin"], ["expires_in": 100])
            var browser = Browser(served: served)
            #expect(try await browser.ask("POST", token: given).json["expires_in"]?.integerValue ?? 600 <= 100)
            let token = try await browser.token()
            try await served.revoke(given)
            #expect(try await browser.status("GET", "/1.0/keys", token: token) == 403)
            let after = try await browser.ask("GET")
            #expect(after.status == 200 && after.json["token"] == .null && browser.cookie == nil, "\(after)")
        }
    }

    @Test("an administrator's session is in the token list until sign-out, which revokes the page token")
    func signOut() async throws {
        try await ServedMember.with { served async throws in
            func listed() async throws -> Int {
                try await served.operate("GET", "/1.0/tokens").arrayValue?.count { $0["name"] == "console" } ?? 0
            }
            var browser = Browser(served: served)
            _ = try await browser.ask("POST", token: served.adminToken)
            let token = try await browser.token()
            #expect(try await listed() == 1)
            #expect(try await browser.ask("DELETE").json["revoked"] == true)
            #expect(browser.cookie == nil)
            #expect(try await listed() == 0)
            #expect(try await browser.status("GET", "/1.0/keys", token: token) == 403)
            #expect(try await browser.ask("DELETE").status == 401)
        }
    }

    @Test("a trusted browser certificate signs in only on request; restricted and unknown certificates cannot")
    func byCertificate() async throws {
        try await ServedMember.with { served async throws in
            func browser(_ more: JSONObject?) async throws -> Browser {
                let client = try TestClient()
                if var body = more {
                    body["type"] = "client"
                    body["name"] = "laptop"
                    body["certificate"] = .string(client.certificate.pem)
                    _ = try await served.operate("POST", "/1.0/certificates", .object(body))
                }
                return Browser(served: served, channel: .tlsWith(client.certificate))
            }
            var owner = try await browser(["restricted": false])
            let offered = try await owner.ask("GET")
            #expect(
                offered.json["token"] == .null
                    && offered.json["certificate"] == ["name": "laptop", "scopes": ["admin"]], "\(offered)")
            let answer = try await owner.ask("POST")
            #expect(answer.json["user"] == "laptop" && answer.json["scopes"] == ["admin"], "\(answer)")
            let token = try await owner.token()
            #expect(try await owner.status("GET", "/1.0/audit", token: token) == 200)
            guard case .tlsWith(let certificate) = owner.channel else {
                Issue.record("the browser has no certificate")
                return
            }
            _ = try await served.operate("POST", "/1.0/revocations", ["certificate": .string(certificate.fingerprint)])
            #expect(try await served.send("GET", "/1.0/audit", token: token).status == 403)
            for more in [["restricted": true], nil] as [JSONObject?] {
                var other = try await browser(more)
                #expect(try await other.ask("GET").json["certificate"] == .null)
                #expect(try await other.ask("POST").status >= 400)
                #expect(other.cookie == nil)
            }
        }
    }

    @Test(
        "a browser with a rejected token does not fall back to its client certificate, unlike other clients")
    func refusedStaysRefused() async throws {
        try await ServedMember.with { served async throws in
            let client = try TestClient()
            _ = try await served.operate(
                "POST", "/1.0/certificates",
                ["type": "client", "certificate": .string(client.certificate.pem), "restricted": false])
            let browser = Browser(served: served, channel: .tlsWith(client.certificate))
            #expect(try await browser.status("GET", "/1.0/keys", token: "nonsense") == 403)
            #expect(
                try await served.send("GET", "/1.0/keys", token: "nonsense", over: .tlsWith(client.certificate)).status
                    == 200)
        }
    }

    @Test("without a quorum, new and existing sessions can read only this member's diagnostics")
    func withoutMajority() async throws {
        try await ThreeMembers.with { members async throws in
            let served = members.served[0]
            var before = Browser(served: served)
            #expect(try await before.ask("POST", token: served.adminToken).status == 200)
            for position in [1, 2] { await members.end(position) }
            try await served.untilStale()
            var browser = Browser(served: served)
            let answer = try await browser.ask("POST", token: served.adminToken)
            #expect(
                answer.status == 200 && answer.json["scopes"] == ["read"]
                    && answer.fields["warning"]?.hasPrefix("110 ") == true, "\(answer)")
            for token in [try await browser.token(), try await before.token()] {
                for path in ["/1.0/cluster/status", "/1.0/doctor", "/1.0/history", "/metrics"] {
                    let answer = try await served.send("GET", path, token: token, fields: [Self.fromPage])
                    #expect(
                        answer.status == 200 && answer.fields["warning"]?.hasPrefix("110 ") == true,
                        "\(path): \(answer.status) \(answer.error)")
                }
                #expect(try await browser.status("GET", "/1.0/keys", token: token) == 503)
            }
        }
    }

    @Test("sign-in routes accept only same-origin requests")
    func otherPages() async throws {
        try await ServedMember.with { served async throws in
            for site in [nil, "none", "same-site", "cross-site", "same-origin\r\nSec-Fetch-Site: same-origin"] {
                for method in ["GET", "POST", "DELETE"] {
                    let answer = try await served.send(
                        method, Self.path, token: served.adminToken,
                        fields: site.map { ["Sec-Fetch-Site: \($0)"] } ?? [])
                    #expect(
                        answer.status == 403 && answer.fields["set-cookie"] == nil,
                        "\(method) \(site ?? "-"): \(answer)")
                }
            }
        }
    }

    @Test("provider sign-in must start from the console page, and finish in the browser that started it")
    func providerAnswers() async throws {
        try await ServedMember.with { served async throws in
            func post(_ route: String, _ body: String, _ more: [String] = [Self.fromPage]) async throws -> Reception {
                try await served.send("POST", "/ui/sign-in-\(route)", body: body, fields: more)
            }
            let id = served.member.view.state.cluster?.id ?? ""
            for cookie in [
                "", "Cookie: __Secure-credence-provider-\(id)=e30", "Cookie: __Secure-credence-provider-\(id)=!",
            ] {
                for body in [#"{"answer":"code=c&state=s"}"#, "{}"] {
                    let answer = try await post("answer", body, [Self.fromPage, cookie].filter { !$0.isEmpty })
                    #expect(
                        answer.status == 400 && answer.error.contains("sign in again")
                            && answer.fields["set-cookie"] == nil, "\(answer)")
                }
            }
            for (redirect, words) in [
                ("https://a.example/", "redirect"), ("http://a.example/ui/", "redirect"),
                ("https://a.example/ui/", "no identity provider"),
            ] {
                let answer = try await post("provider", #"{"provider":"corp","redirect":"\#(redirect)"}"#)
                #expect(answer.status == 400 && answer.error.contains(words), "\(answer)")
            }
            #expect(
                try await post("provider", #"{"provider":"corp","redirect":"https://a.example/ui/"}"#, []).status == 403
            )
        }
    }

    @Test("the page token cannot issue unnamed tokens, through either the REST API or JSON-RPC")
    func namedTokensOnly() async throws {
        try await ServedMember.with { served async throws in
            var browser = Browser(served: served)
            _ = try await browser.ask("POST", token: served.adminToken)
            let token = try await browser.token()
            #expect(
                try await browser.status(
                    "POST", "/1.0/tokens", #"{"subject":"b","scopes":["read"],"audience":"@cluster"}"#, token: token)
                    == 400)
            let call = try await served.send(
                "POST", "/rpc/v1", body: #"{"jsonrpc":"2.0","id":1,"method":"Filecoin.AuthNew","params":[["read"]]}"#,
                token: token)
            #expect(call.json["result"] == nil && call.json["error"] != nil, "\(call)")
        }
    }
}
