import Testing

extension ClusterTests {
    @Suite("A member that is not ready")
    struct UnreadyMemberTests {
        /// Prints the status of the response that closes its one connection.
        private static let pooledClient = """
            import http.client, ssl, sys, time
            connection = http.client.HTTPSConnection(sys.argv[1], context=ssl._create_unverified_context())
            for _ in range(600):
                connection.request("GET", "/readyz")
                response = connection.getresponse()
                response.read()
                if response.will_close:
                    sys.exit(print(response.status))
                time.sleep(0.1)
            """

        @Test("closes a connection that is in use, but only after it has lost its quorum")
        func pooledConnection() async throws {
            try await withCluster(["m1", "m2", "m3"]) { cluster in
                let members = await cluster.members
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let script = "python3 - \(members[0].address) <<'END'\n\(Self.pooledClient)\nEND"
                async let status = shell.run(script)
                for member in members.dropFirst() { try await cluster.kill(member) }
                #expect(try await status == "503")
            }
        }
    }
}
