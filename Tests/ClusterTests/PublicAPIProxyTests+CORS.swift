import JOSE
import Testing

/// The head of the response to a page's request. Unlike `Answer`, it keeps repeated headers.
private struct CrossOriginResponse {
    let lines: [Substring]

    init(_ pages: GuardedPages, path: String, origin: String, options: [String]) async throws {
        let request = ["http://127.0.0.1:\(pages.port)\(path)", "--header", "Origin: \(origin)"] + options
        let curl = try await Command.run(
            "curl", ["--silent", "--noproxy", "*", "--output", "/dev/null", "--dump-header", "-"] + request)
        lines = curl.output.lowercased().split(whereSeparator: \.isNewline)
    }

    var status: Int? { lines.first?.split(separator: " ").dropFirst().first.flatMap { Int($0) } }

    func values(_ name: String) -> [Substring] {
        lines.filter { $0.hasPrefix("\(name): ") }.map { $0.trimmingPrefix("\(name): ") }
    }

    func list(_ name: String) -> [Substring] {
        values(name).flatMap { value in value.split { ", ".contains($0) } }
    }
}

extension ClusterTests.PublicAPIProxyTests {
    private static let otherOrigin = "https://app.example.org"

    func expectBrowserReadsDecisions(of pages: GuardedPages, key: String) async throws {
        try await expectReadable(200, from: pages, key: key)
        try await expectReadable(200, from: pages, path: "/healthz", key: key)
        try await expectApplicationKeepsHeaders(behind: pages, key: key)

        let misdirected = try await pages.goodToken(["audience": "billing.example"])
        for (token, status, reason) in [(key + "x", 401, "invalid_token"), (misdirected, 403, "insufficient_scope")] {
            let challenges = try await expectReadable(status, from: pages, key: token).values("www-authenticate")
            #expect(challenges.count == 1 && challenges[0].contains(reason), "\(challenges)")
        }

        let preflight = try await CrossOriginResponse(
            pages, path: "/page", origin: Self.otherOrigin,
            options: ["--request", "OPTIONS", "--header", "Access-Control-Request-Method: PUT"])
        #expect(preflight.status != nil && preflight.values("access-control-allow-origin") == [])
    }

    private func expectApplicationKeepsHeaders(behind pages: GuardedPages, key: String) async throws {
        let response = try await expectReadable(200, from: pages, path: "/own-cors", key: key)
        let vary = response.list("vary")
        #expect(vary.contains("accept-language") && vary.contains("x-api-key"), "\(response.lines)")
        let exposed = response.list("access-control-expose-headers")
        #expect(exposed.contains("x-total-count") || exposed.contains("*"), "\(response.lines)")
        #expect(response.values("set-cookie") == ["a=1", "b=2"], "\(response.lines)")
    }

    /// Stops the cluster.
    func expectBrowserReadsOutage(of pages: GuardedPages, _ kind: Guard, key: String) async throws {
        try await pages.cluster.kill(#require(pages.verifier))
        try await pages.cluster.kill(pages.cluster[0])
        let status = kind == .traefik ? 502 : kind.statusWhenNobodyVouches
        try await expectReadable(status, from: pages, key: key)
    }

    /// Checks that only a page on the example's origin can read the response, and returns what that page receives.
    @discardableResult
    private func expectReadable(_ status: Int, from pages: GuardedPages, path: String = "/page", key: String)
        async throws -> CrossOriginResponse
    {
        let options = ["--oauth2-bearer", key]
        async let pending = CrossOriginResponse(pages, path: path, origin: Self.otherOrigin, options: options)
        let allowed = try await CrossOriginResponse(pages, path: path, origin: "https://app.example", options: options)
        let other = try await pending

        #expect(allowed.values("access-control-allow-origin") == ["https://app.example"], "\(allowed.lines)")
        // A browser rejects a response that names another origin. A constant value needs no `Vary: Origin`.
        let isOriginConstant = other.values("access-control-allow-origin") == ["https://app.example"]
        #expect(isOriginConstant || other.values("access-control-allow-origin").isEmpty, "\(other.lines)")
        let exposed = allowed.list("access-control-expose-headers")
        #expect(exposed.contains("www-authenticate") && exposed.contains("retry-after"), "\(allowed.lines)")
        for response in [allowed, other] {
            #expect(response.status == status, "\(response.lines)")
            #expect(isOriginConstant || response.list("vary").contains("origin"), "\(response.lines)")
        }
        return allowed
    }
}
