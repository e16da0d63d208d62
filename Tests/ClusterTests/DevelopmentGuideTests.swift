import FoundationEssentials
import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("serve --dev for other programs")
    struct DevelopmentGuideTests {
        @Test("it serves TLS at the given address, and saves the token instead of printing it")
        func savedToken() async throws {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            let file = "\(folder)/admin.token"
            let server = try await Server.start(
                [
                    "serve", "--dev", "--listen=127.0.0.2:0", "--save-token=\(file)", "--format=json",
                    "--log-level=error",
                ],
                log: "\(folder)/output", environment: ["TMPDIR": folder])
            defer { server.send(.kill) }
            let facts = try await eventually("it is ready") { try? JSON(parsing: Files.text("\(folder)/output")) }
            let url = try #require(facts["url"]?.stringValue)
            let token = String(Files.text(file).dropLast())
            #expect(url.hasPrefix("https://127.0.0.2:"))
            #expect(!facts.encodedString.contains(token))
            #expect(try await Command.run("stat", ["--format=%a", file]).line == "600")
            let response = try await Member.curl([
                url + "/1.0/audit", "--cacert", file + ".ca.crt", "--header", "Authorization: Bearer \(token)",
            ])
            #expect(response.status == 200)
            let guide = Files.text("\(DocumentationPage.root)/docs/guides/development.md")
            #expect(facts.objectValue?.names.filter { !guide.contains("`\($0)`") } == [])
            #expect(try await server.end(by: .terminate).isSuccess)
            #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == ["output"])
        }

        @Test("it does not replace a token file that it has not written")
        func existingFile() async throws {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            try Files.write("real", to: "\(folder)/admin.token")
            for name in ["admin.token", "missing/dev.token"] {
                let arguments = ["serve", "--dev", "--listen=127.0.0.1:0", "--save-token=\(folder)/\(name)"]
                #expect(try await Command.run(Binary.path, arguments, secondsMax: 60).exitCode == 2)
            }
            #expect(Files.text("\(folder)/admin.token") == "real")
        }

        @Test(
            "the guide's pytest example passes", .ci,
            .enabled("no pytest: see cluster/test") { await PythonTool.has("pytest, requests") })
        func pytest() async throws {
            let output = try await run(
                "PYTEST_DISABLE_PLUGIN_AUTOLOAD=1 \(PythonTool.python) -m pytest", on: "test_orders.py")
            #expect(output.contains("1 passed"))
        }

        @Test(
            "the guide's Compose service serves another network namespace, and only over TLS", .ci,
            .enabled("no Compose, or no permission to create namespaces") {
                let probe = try await Command.run("unshare", ["--net", "ip", "link", "add", "type", "veth"])
                return probe.exitCode == 0 && GuardProgram.path("docker-compose") != nil
            })
        func compose() async throws {
            let compose = try #require(GuardProgram.path("docker-compose"))
            let script = "\(PythonTool.repository)/Tests/InteropTools/compose_in_namespaces.sh"
            let output = try await run("ln -s \(compose) . && \(script)", on: "compose.yaml")
            #expect(output == String(repeating: "created a key for customer/42\nreachable at 0.0.0.0:8443\n", count: 2))
        }

        /// Runs a shell command in a directory that has this file of the guide, and the binary under test.
        private func run(_ command: String, on file: String) async throws -> String {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            try Files.write(try DocumentationPage("docs/guides/development.md").file(file), to: "\(folder)/\(file)")
            let done = try await Command.run(
                "sh", ["-c", "cd \(folder) && ln -s \(Binary.path) credence && PATH=$PWD:$PATH && \(command)"])
            try #require(done.exitCode == 0, "\(done.transcript)")
            return done.output
        }
    }
}
