import JOSE
import Testing

/// What a client with a good token, or with none, may try to get more than he was given.
extension ClusterTests.ProxyTests {
    @Test(
        "whatever fields a client sends, the application is told whose request it is, and by nobody but the proxy",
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
                    seen["x-auth-subject"] == ["alice"] && seen["x-auth-scopes"] == ["reports"],
                    "\(connection): \(answer.body)")
                #expect(seen["x-auth-token-id"].count == 1, "\(connection): \(answer.body)")
                // Or the next proxy on the way would take them out.
                #expect(
                    !seen["connection"].contains { $0.lowercased().contains("x-auth") }, "\(connection): \(answer.body)"
                )
            }
        }
    }

    @Test(
        "a page is guarded whatever host a client names, and at no address but the one in the configuration",
        .enabled("no proxy: see cluster/test") { !Guard.installed.isEmpty }, arguments: Guard.installed)
    func everyHost(_ kind: Guard) async throws {
        try await withGuardedPages(kind) { pages in
            let token = try await pages.goodToken()
            for options in [["--header", "Host: other.example"], ["--http1.0", "--header", "Host:"]] {
                let refused = try await pages.ask(nil, options: options)
                #expect(refused.status == 401, "\(options): \(refused.summary)")
                let answer = try await pages.ask(token, options: options)
                #expect(
                    answer.status == 200 && SeenRequest(answer)["x-auth-subject"] == ["alice"],
                    "\(options): \(answer.summary)")
            }
            // HAProxy refuses a host in the request line that is not the one in Host.
            let absolute = try await pages.ask(nil, options: ["--request-target", "http://other.example/page"])
            #expect([400, 401].contains(absolute.status), "\(absolute.summary)")

            let elsewhere = try await pages.ask(token, at: "127.0.0.2")
            #expect(elsewhere.status == 0, "it listens on 127.0.0.1 and not on every address: \(elsewhere.summary)")
        }
    }

    @Test(
        "no client gets a connection of his own to the application, on which he could be anybody",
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
        "a WebSocket opens for whom a member vouches, under his name, where the proxy passes WebSockets",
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
            ] {
                let answer = try await RawClient.webSocket(
                    port: pages.port, fields: fields + [authorization], message: "hello")
                // Traefik opens none for a client that asks for h2c as well.
                guard kind.passesWebSockets, kind != .traefik || !fields.contains("Upgrade: h2c") else {
                    #expect(answer == .null, "\(fields): \(answer.encodedString)")
                    continue
                }
                let seen = SeenRequest(answer)
                #expect(seen.body == "hello" && seen["upgrade"] == ["websocket"], "\(fields): \(answer.encodedString)")
                #expect(
                    seen["x-auth-subject"] == ["alice"] && seen["x-auth-scopes"] == ["reports"],
                    "\(fields): \(answer.encodedString)")
                #expect(seen["authorization"] == [], "\(fields): \(answer.encodedString)")
            }
            let stranger = try await RawClient.webSocket(
                port: pages.port, fields: ["Connection: Upgrade", "Upgrade: websocket"], message: "hello")
            #expect(stranger == .null, "without a token: \(stranger.encodedString)")
        }
    }
}
