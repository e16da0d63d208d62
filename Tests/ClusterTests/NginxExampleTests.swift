import TestTraits
import Testing

extension ClusterTests {
    @Suite("The nginx examples")
    struct NginxExampleTests {
        private static func identityHeaders(setBy configuration: String) -> Set<String> {
            let directives = configuration.lowercased().matches(of: /\n *(?:proxy|grpc)_set_header +(x-auth-\S+)/)
            return Set(directives.map { String($0.output.1) })
        }

        /// nginx cannot remove headers by prefix, so it forwards each one that an example does not name.
        @Test("every example replaces or clears the same identity headers")
        func identityHeaders() throws {
            let expected = Self.identityHeaders(setBy: try GuardExample("nginx.conf").text)
            #expect(expected.isSuperset(of: GuardedPages.certificateHeaders + ["x-auth-subject"]))
            for name in ["nginx-tls.conf", "nginx-mtls.conf", "nginx-grpc.conf"] {
                #expect(Self.identityHeaders(setBy: try GuardExample(name).text) == expected, "\(name)")
            }
            let walkthrough = try DocumentationPage("docs/examples/mtls.md").file("mtls.conf")
            #expect(Self.identityHeaders(setBy: walkthrough) == expected)
        }

        @Test(
            "an origin can have the longest host name", .ci,
            .enabled("no nginx: see cluster/test") { GuardProgram.path("nginx") != nil },
            arguments: ["nginx.conf", "nginx-tls.conf"])
        func longOrigin(name: String) async throws {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            let host = String(repeating: "shop.", count: 49) + "examples"
            var example = try GuardExample(name)
            try example.replace("https://app.example", by: "https://\(host):8443")
            try example.replace(":8080", by: ":\(try await FreePorts.take())")
            let text = example.text.replacing(
                "/etc/nginx/credence-authority.crt", with: "/etc/ssl/certs/ca-certificates.crt")
            try Files.write(text, to: "\(folder)/\(name)")

            let nginx = try #require(GuardProgram.path("nginx"))
            let check = try await Command.run(nginx, ["-t", "-e", "stderr", "-p", folder, "-c", name])
            #expect(check.exitCode == 0, "\(check.transcript)")
        }
    }
}
