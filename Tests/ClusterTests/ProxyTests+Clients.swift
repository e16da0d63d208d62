import JOSE
import Testing

/// Attempts by a client, with or without a valid token, to get more access than it was granted.
extension ClusterTests.ProxyTests {
    @Test(
        "the application receives the proxy's identity headers, whatever Connection header the client sends",
        .enabled("no proxy: see cluster/test") { !Guard.installed.isEmpty }, arguments: Guard.installed)
    func alwaysTold(_ kind: Guard) async throws {
        try await withGuardedPages(kind) { pages in
            let token = try await pages.goodToken()
            let connections = [
                ["X-Auth-Subject, X-Auth-Scopes, X-Auth-Method, X-Auth-Token-Id"], ["keep-alive", "x-auth-subject"],
                ["X-Auth-Scopes", "close"],
                ["TE, X-Auth-Token-Id"], ["Upgrade, X-Auth-Subject"],
            ]
            for connection in connections {
                let fields = connection.map { "Connection: \($0)" } + ["TE: trailers"]
                let answer = try await pages.ask(token, options: fields.flatMap { ["--header", $0] })
                let seen = SeenRequest(answer)
                #expect(answer.status == 200, "\(connection): \(answer.summary)\n\(Files.tail(pages.log))")
                #expect(
                    seen["x-auth-subject"] == ["customer/42"] && seen["x-auth-scopes"] == ["orders:read"],
                    "\(connection): \(answer.body)")
                #expect(seen["x-auth-token-id"].count == 1, "\(connection): \(answer.body)")
                // Otherwise the next proxy would strip the identity headers as hop-by-hop headers.
                #expect(
                    !seen["connection"].contains { $0.lowercased().contains("x-auth") }, "\(connection): \(answer.body)"
                )
            }
        }
    }

    @Test(
        "a page is protected for every Host value, and is served only on the configured address",
        .enabled("no proxy: see cluster/test") { !Guard.installed.isEmpty }, arguments: Guard.installed)
    func everyHost(_ kind: Guard) async throws {
        try await withGuardedPages(kind) { pages in
            let token = try await pages.goodToken()
            for options in [["--header", "Host: other.example"], ["--http1.0", "--header", "Host:"]] {
                let refused = try await pages.ask(nil, options: options)
                #expect(refused.status == 401, "\(options): \(refused.summary)")
                let answer = try await pages.ask(token, options: options)
                #expect(
                    answer.status == 200 && SeenRequest(answer)["x-auth-subject"] == ["customer/42"],
                    "\(options): \(answer.summary)")
            }
            // HAProxy rejects a request line whose host differs from the Host header.
            let absolute = try await pages.ask(nil, options: ["--request-target", "http://other.example/page"])
            #expect([400, 401].contains(absolute.status), "\(absolute.summary)")

            let elsewhere = try await pages.ask(token, at: "127.0.0.2")
            #expect(elsewhere.status == 0, "it listens on 127.0.0.1 and not on every address: \(elsewhere.summary)")
        }
    }

    @Test(
        "a client cannot tunnel to the application and bypass authentication",
        .enabled("no proxy: see cluster/test") { !Guard.installed.isEmpty }, arguments: Guard.installed)
    func noWayAround(_ kind: Guard) async throws {
        try await withGuardedPages(kind) { pages in
            let host = "Host: 127.0.0.1:\(pages.port)"
            let authorization = "Authorization: Bearer \(try await pages.goodToken())"
            let asMallory = ["GET /page HTTP/1.1", host, "X-Auth-Subject: mallory"]
            for opening in [
                ["CONNECT 127.0.0.1:\(pages.port) HTTP/1.1", host, authorization],
                [
                    "GET /page HTTP/1.1", host, authorization, "Connection: Upgrade, HTTP2-Settings", "Upgrade: h2c",
                    "HTTP2-Settings: AAMAAABk",
                ],
                ["GET /page HTTP/1.1", host, authorization, "Connection: Upgrade", "Upgrade: TLS/1.0"],
            ] {
                let answers = try await RawClient.converse(port: pages.port, [opening, asMallory])
                #expect(
                    answers.first.map { $0.status != 101 } == true, "\(opening[0]), \(opening.last ?? ""): \(answers)")
                #expect(
                    answers.dropFirst().allSatisfy { $0.status == 401 },
                    "\(opening[0]), \(opening.last ?? ""): \(answers)")
            }
        }
    }

    @Test(
        "a proxy opens a WebSocket only for a valid token, and passes on its subject",
        .enabled("no proxy: see cluster/test") { !Guard.installed.isEmpty }, arguments: Guard.installed)
    func webSockets(_ kind: Guard) async throws {
        try await withGuardedPages(kind) { pages in
            let authorization = "Authorization: Bearer \(try await pages.goodToken())"
            for fields in [
                ["Connection: Upgrade", "Upgrade: websocket"],
                ["Connection: keep-alive, Upgrade", "Upgrade: WebSocket"],
                [
                    "Connection: Upgrade, X-Auth-Subject", "Connection: X-Auth-Scopes", "Upgrade: websocket",
                    "X-Auth-Subject: mallory",
                ],
                ["Connection: Upgrade", "Upgrade: h2c", "Upgrade: websocket"],
                ["Connection: Upgrade", "Upgrade: websocket, h2c"],
            ] {
                let answer = try await RawClient.webSocket(
                    port: pages.port, fields: fields + [authorization], message: "hello")
                // A proxy may decline the upgrade if the client also requests h2c.
                let requestsH2C: Bool = fields.contains { $0.hasSuffix("h2c") }
                if requestsH2C, answer == .null { continue }
                let seen = SeenRequest(answer)
                #expect(seen.body == "hello" && seen["upgrade"] == ["websocket"], "\(fields): \(answer.encodedString)")
                #expect(
                    seen["x-auth-subject"] == ["customer/42"] && seen["x-auth-scopes"] == ["orders:read"],
                    "\(fields): \(answer.encodedString)")
                #expect(seen["authorization"] == [], "\(fields): \(answer.encodedString)")
            }
            for path in ["/page", "/healthz"] {
                let answer = try await RawClient.webSocket(
                    port: pages.port, path: path, fields: ["Connection: Upgrade", "Upgrade: websocket"],
                    message: "hello")
                #expect(answer == .null, "\(path) without a token: \(answer.encodedString)")
            }
        }
    }
}
