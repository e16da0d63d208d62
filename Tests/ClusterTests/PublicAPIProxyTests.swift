import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Proxies in front of a public API", .ci)
    struct PublicAPIProxyTests {
        private struct Scenario {
            var method = "GET"
            var target = "/page"
            var headers: [String] = []
            var body: String?
            var statuses = [200]
            /// The identity that the application must see.
            var subject = ""
        }

        private static func scenarios(key: String) -> KeyValuePairs<String, Scenario> {
            let bearer = "Authorization: Bearer \(key)"
            let header = "X-API-Key: \(key)"
            let preflight = ["Origin: https://app.example", "Access-Control-Request-Method: PUT"]
            return [
                "a key as a bearer token": Scenario(headers: [bearer], subject: "customer/42"),
                "a key in X-API-Key": Scenario(headers: [header], subject: "customer/42"),
                "the same key in both headers": Scenario(headers: [bearer, header], subject: "customer/42"),
                "two credentials": Scenario(headers: [bearer, header + "x"], statuses: [401]),
                "a wrong key": Scenario(headers: [header + "x"], statuses: [401]),
                "a public path": Scenario(target: "/healthz"),
                "a public path with a key": Scenario(target: "/healthz", headers: [bearer, header]),
                "a path that leaves the public path": Scenario(target: "/healthz/../page", statuses: [401]),
                "a path that enters the public path": Scenario(target: "/page/../healthz", statuses: [200, 401]),
                "a preflight": Scenario(method: "OPTIONS", headers: preflight, statuses: [200, 204]),
                "a GET with the headers of a preflight": Scenario(headers: preflight, statuses: [401]),
                "an OPTIONS that is no preflight": Scenario(method: "OPTIONS", statuses: [401]),
                "an upload": Scenario(
                    method: "POST", headers: [bearer, "Expect:"], body: String(repeating: "x", count: 1_100_000),
                    subject: "customer/42"),
            ]
        }

        @Test(
            "each example passes the same scenarios, outlasts a restart of its verifier, and shows rejections to a browser",
            arguments: Guard.installed.filter(\.asks) + (GuardProgram.path("envoy") == nil ? [] : [.envoy]))
        func scenarios(_ kind: Guard) async throws {
            try await withGuardedPages(kind, byVerifier: true) { pages in
                let key = try await pages.goodToken(["api_key": true, "name": "key"])
                _ = try await eventually("the verifier has the key") {
                    try await pages.ask(key).status == 200 ? true : nil
                }
                for (name, scenario) in Self.scenarios(key: key) {
                    let options =
                        ["--request", scenario.method, "--request-target", scenario.target]
                        + scenario.headers.flatMap { ["--header", $0] }
                    let answer = try await pages.ask(nil, body: scenario.body, options: options)
                    #expect(scenario.statuses.contains(answer.status), "\(name): \(Files.tail(pages.log))")
                    guard answer.status < 300 else { continue }
                    let seen = SeenRequest(answer)
                    if scenario.method == "OPTIONS" {
                        #expect(
                            answer.fields["access-control-allow-origin"] == "https://app.example" && seen.method == nil,
                            "\(name)")
                        continue
                    }
                    #expect(seen["x-auth-subject"].joined() == scenario.subject, "\(name)")
                    #expect(seen.target == (scenario.subject.isEmpty ? "/healthz" : "/page"), "\(name)")
                    #expect(seen["authorization"] + seen["x-api-key"] == [], "\(name)")
                    #expect(seen.body?.utf8.count == scenario.body?.utf8.count ?? 0, "\(name)")
                }

                let verifier = try #require(pages.verifier)
                _ = try await eventually("a request outlasts a restart") {
                    _ = try await pages.cluster.end(verifier, by: .terminate)
                    async let answer = pages.ask(key)
                    try await Task.sleep(for: .milliseconds(500))
                    try await pages.cluster.start(verifier, arguments: ["--listen-loopback", "\(verifier.port)"])
                    return try await answer.status == 200 ? true : nil
                }

                try await expectBrowserReadsDecisions(of: pages, key: key)
                try await expectBrowserReadsOutage(of: pages, kind, key: key)
            }
        }
    }
}
