import FoundationEssentials
import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite("serve --dev")
    struct DevelopmentServerTests {
        private struct Running {
            let server: Server
            let folder: String
            let facts: JSON

            subscript(name: String) -> String { facts[name]?.stringValue ?? "" }

            func run(_ arguments: String...) async throws -> String {
                let done = try await Command.run(
                    Binary.path, arguments, environment: ["CREDENCE_ADDRESS": self["address"]])
                try #require(done.exitCode == 0, "\(done.transcript)")
                return String(done.output.prefix { $0 != "\n" })
            }
        }

        private func withServer(_ body: (Running) async throws -> Void) async throws {
            let folder = try await GuardProgram.makeFolder()
            defer { try? Files.remove(folder) }
            let server = try await Server.start(
                ["serve", "--dev", "--listen", "127.0.0.1:0", "--format", "json", "--log-level", "error"],
                log: "\(folder)/output",
                environment: ["TMPDIR": folder, "CREDENCE_DATA": "\(folder)/real", "CREDENCE_JOIN": "x"])
            defer { server.send(.kill) }
            let facts = try await eventually("it prints its facts") {
                try? JSON(parsing: Files.text("\(folder)/output"))
            }
            try await body(Running(server: server, folder: folder, facts: facts))
        }

        private func ask(_ url: String, _ token: String, _ options: String...) async throws -> Answer {
            try await Member.curl([url, "--header", "Authorization: Bearer \(token)"] + options)
        }

        @Test("its credentials work at once, and it leaves no file")
        func lifetime() async throws {
            try await withServer { (running) async throws in
                let url: String = running["verify_url"] + "?audience=" + running["audience"]
                #expect(
                    try await ask(url, running["api_key"]).fields["x-auth-subject"]
                        == running["subject"])
                #expect(
                    try await ask(running["url"] + "/1.0/audit", running["admin_token"], "--cacert", running["ca_file"])
                        .status == 200)
                #expect(try await running.run("member", "ready") == "ready")
                #expect(try await running.server.end(by: .terminate).isSuccess)
                #expect(try FileManager.default.contentsOfDirectory(atPath: running.folder) == ["output"])
            }
        }

        @Test("it gives up on a port that stays in use, and leaves no file of any attempt")
        func portInUse() async throws {
            try await withServer { (running) async throws in
                let folder = "\(running.folder)/second"
                try Files.makeDirectory(folder)
                let address = running["url"].trimmingPrefix("https://")
                let second = try await Command.run(
                    Binary.path, ["serve", "--dev", "--listen=\(address)", "--save-token=\(folder)/token"],
                    environment: ["TMPDIR": folder])
                #expect(second.exitCode == 1, "\(second.transcript)")
                #expect(second.errorOutput.contains("--listen 127.0.0.1:0"))
                #expect(try FileManager.default.contentsOfDirectory(atPath: folder) == [])
            }
        }

        @Test(
            "it rejects a data directory and the options that join a cluster",
            arguments: ["--data=x", "--peer=x", "--join=x"])
        func conflicts(option: String) async throws {
            #expect(try await Command.run(Binary.path, ["serve", "--dev", option]).exitCode == 2)
        }

        @Test(
            "the manual's short services accept only a valid key, pass on the challenge, decode the subject, and fail closed",
            .ci,
            .enabled("no FastAPI, Node.js or Go: see cluster/test") {
                await PythonTool.has("fastapi, httpx, uvicorn") && GuardProgram.path("node") != nil
                    && GuardProgram.path("go") != nil
            }, arguments: ["app.py", "app.mjs", "app.go"])
        func snippets(file: String) async throws {
            try await withServer { running in
                let port = try await FreePorts.take()
                let box = try #require(
                    try DocumentationPage("docs/guides/protect-your-service.md").boxes.first {
                        $0.value("file") == file
                    })
                let text = box.text.replacing("9000", with: "\(port)").replacing(
                    "http://127.0.0.1:8451/auth/verify", with: running["verify_url"])
                try Files.write(text, to: "\(running.folder)/\(file)")
                let commands = [
                    "app.py": "exec \(PythonTool.python) -m uvicorn app:app --port \(port)",
                    "app.mjs": "exec node app.mjs", "app.go": "go build app.go && exec ./app",
                ]
                let log = "\(running.folder)/log"
                let service = try await Server.start(
                    ["-c", "cd \(running.folder) && \(commands[file] ?? "")"], log: log, binary: "sh")
                defer { service.send(.kill) }
                let url = "http://127.0.0.1:\(port)/orders"
                _ = try await eventually("the service accepts the key") {
                    guard service.isRunning else { throw TestFailure(Files.tail(log)) }
                    return try await ask(url, running["api_key"]).body.contains("Hello, alice") ? true : nil
                }
                #expect(try await Member.curl([url]).status == 401)
                for (token, status) in [("", 401), (running["api_key"] + "x", 401), (running["admin_token"], 403)] {
                    let direct = try await ask(running["verify_url"] + "?scope=orders:read&audience=api.example", token)
                    let challenge = try #require(direct.fields["www-authenticate"])
                    let rejection = try await ask(url, token)
                    #expect(rejection.status == status && rejection.fields["www-authenticate"] == challenge)
                }
                let subject = "José+1 100%"
                let token = try await running.run(
                    "token", "create", "--subject", subject, "--scope", "orders:read", "--audience", "api.example")
                #expect(try await ask(url, token).body.contains("Hello, \(subject)"))
                _ = try await running.server.end(by: .terminate)
                #expect(try await ask(url, running["api_key"]).status == 503)
            }
        }

        @Test(
            "pylxd redeems an enrollment token", .long,
            .enabled("no pylxd: see cluster/test") { await PythonTool.has("pylxd") })
        func pylxd() async throws {
            try await withServer { running in
                let token = try await running.run("trust", "add", "script", "--admin")
                let done = try await Command.run(
                    PythonTool.python,
                    [
                        "\(PythonTool.repository)/Tests/InteropTools/enroll_with_pylxd.py", running["url"],
                        running["ca_file"], token,
                    ],
                    environment: ["REQUESTS_CA_BUNDLE": nil, "CURL_CA_BUNDLE": nil])
                #expect(done.exitCode == 0, "\(done.transcript)")
            }
        }
    }
}
