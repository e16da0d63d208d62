import Testing

extension ClusterTests {
    @Suite("The routes of a stale member")
    struct StaleRouteTests {
        /// The methods and paths that take a bearer token, except for the event stream, which does not end.
        private var routes: [(method: String, path: String)] {
            var path = ""
            return Files.text("\(PythonTool.repository)/docs/openapi.yaml").split(separator: "\n").compactMap { line in
                if let match = line.wholeMatch(of: /\s\s"?([^" ]+)"?:/) { path = String(match.1) }
                guard let method = line.wholeMatch(of: /\s{4}(get|post|put|patch|delete):/)?.1,
                    path.contains(/^\/(1\.0|auth\/verify|rpc|metrics)/), !path.contains(/events|renew/)
                else { return nil }
                return (method.uppercased(), path.replacing(/\{\w+\}/, with: "x"))
            }
        }

        @Test("no route blames a valid token for the member's staleness")
        func everyRoute() async throws {
            try await withCluster { cluster in
                let members = await cluster.members
                let admin = await cluster.adminToken
                for member in members[1...] { try await cluster.kill(member) }
                _ = try await eventually("the member is stale") {
                    try await members[0].call("GET", "/auth/verify", token: admin).status == 503 ? true : nil
                }
                #expect(routes.count > 80)
                for (method, path) in routes {
                    let response = try await members[0].call(method, path, token: admin)
                    #expect(![0, 401, 403].contains(response.status), "\(method) \(path): \(response.summary)")
                }
            }
        }
    }
}
