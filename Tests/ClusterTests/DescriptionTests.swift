import JOSE
import Testing

extension ClusterTests {
    /// What generators and testers of APIs make of docs/openapi.yaml.
    @Suite("The interface as its description has it")
    struct DescriptionTests {
        private static let description = "\(PythonTool.repository)/docs/openapi.yaml"
        /// Longer than the longest `wait` of `GET /1.0/audit`.
        private static let requestTimeoutSeconds = "90"

        @Test(
            "a generated client issues, verifies and revokes a token, with typed results",
            .enabled("no openapi-python-client: see cluster/test") { await PythonTool.has("openapi_python_client") })
        func generatedClient() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                try Files.write(
                    try await member.operate("cluster", "certificate", "--authority").output,
                    to: "\(member.directory)/ca.crt")
                let given: JSON = [
                    "issuer": .string("https://\(member.address)"), "ca": .string("\(member.directory)/ca.crt"),
                    "token": .string(await cluster.adminToken),
                    "description": .string(Self.description),
                ]
                let run = try await PythonTool.run("with_generated_client.py", input: given)
                #expect(run.exitCode == 0 && !run.line.isEmpty, "\(run.transcript)")
            }
        }

        /// Generated writes soon invalidate the administrator's token, so reads have their own run, against a member that has data.
        @Test(
            "the results of generated read requests match their schemas",
            .enabled("no schemathesis: see cluster/test") { await PythonTool.has("schemathesis") })
        func generatedReads() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                _ = try await member.operate("client", "create", "app", "--scope", "read")
                _ = try await member.operate("trust", "add", "laptop")
                _ = try await member.operate("cluster", "add", "m2")
                _ = try await member.operate("revoke", "subject", "mallory")
                let arguments: [String] = [
                    "run", Self.description, "--url", "https://\(member.address)", "--tls-verify", "false", "--header",
                    "Authorization: Bearer \(await cluster.adminToken)", "--include-name-regex", "^GET /1[.]0",
                    "--exclude-path-regex", "events",
                    "--checks",
                    "not_a_server_error,status_code_conformance,content_type_conformance,response_schema_conformance",
                    "--phases", "coverage,fuzzing", "--max-examples", "5", "--seed", "1", "--continue-on-failure",
                    "--no-shrink",
                    "--request-timeout", Self.requestTimeoutSeconds, "--workers", "1",
                ]
                let run = try await PythonTool.runProgram(
                    "schemathesis", arguments, in: member.directory, secondsMax: 300)
                #expect(
                    run.exitCode == 0 && !run.output.contains("Authentication failed"), "\(run.output.suffix(8_000))")
            }
        }

        /// Not asked: whether each request that fits the schema is taken, since rules such as that a name must exist are no part of
        /// it; and 401 for a missing credential, which is 403 under /1.0. Events never end, JSON-RPC has a description of its own,
        /// and /auth answers methods that no description can name. The other checks run, including `response_schema_conformance`.
        @Test(
            "a minute of generated requests finds no failure, and no answer that is not described",
            .enabled("no schemathesis: see cluster/test") { await PythonTool.has("schemathesis") })
        func generatedRequests() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let arguments = [
                    "run", Self.description, "--url", "https://\(member.address)", "--tls-verify", "false", "--header",
                    "Authorization: Bearer \(await cluster.adminToken)",
                    "--exclude-path-regex", "events|/rpc/|/crl$|^/auth/", "--checks", "all", "--exclude-checks",
                    "positive_data_acceptance,missing_required_header,ignored_auth",
                    "--phases", "coverage,fuzzing", "--max-examples", "20", "--max-time", "60", "--seed", "1",
                    "--continue-on-failure", "--no-shrink", "--request-timeout", Self.requestTimeoutSeconds,
                    // With more, the parser of Python 3.11 fails now and then.
                    "--workers", "1",
                ]
                let run = try await PythonTool.runProgram(
                    "schemathesis", arguments, in: member.directory, secondsMax: 300)
                #expect(run.exitCode == 0, "\(run.output.suffix(8_000))")
                #expect(try await member.isReady(), "\(Files.tail(member.log))")
            }
        }
    }
}
