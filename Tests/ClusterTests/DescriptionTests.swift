import JOSE
import TestTraits
import Testing

extension ClusterTests {
    /// Runs a client generator and an API fuzzer against docs/openapi.yaml.
    @Suite("Conformance to the OpenAPI document", .long)
    struct DescriptionTests {
        private static let description = "\(PythonTool.repository)/docs/openapi.yaml"
        /// Longer than the longest `wait` of `GET /1.0/audit`.
        private static let requestTimeoutSeconds = "90"

        /// Writes a copy of the document for the fuzzer, and returns its path. The copy lacks the headers that control
        /// waiting, because the correct response to a future index or to a timeout of zero is 503. It also lacks the
        /// header that names a cluster, because no request with a generated ID would reach its endpoint.
        private static func fuzzedDescription(in directory: String) throws -> String {
            let headers = /\ +-\n +"\$ref": "#\/components\/parameters\/Credence-(?:Min-Index|Timeout|Cluster)"\n/
            try Files.write(Files.text(description).replacing(headers, with: ""), to: "\(directory)/openapi.yaml")
            return "\(directory)/openapi.yaml"
        }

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
                _ = try await member.operate("client", "create", "app", "--scope", "read", "--audience", "@cluster")
                _ = try await member.operate("trust", "add", "laptop", "--admin")
                _ = try await member.operate("cluster", "add", "m2")
                _ = try await member.operate("revoke", "--kind", "owner", "--unseen", "mallory")
                let arguments: [String] = [
                    "run", try Self.fuzzedDescription(in: member.directory), "--url", "https://\(member.address)",
                    "--tls-verify", "false", "--header",
                    "Authorization: Bearer \(await cluster.adminToken)", "--include-name-regex", "^GET /1[.]0",
                    // A renewal needs a client certificate, so it rejects the administrator's token.
                    "--exclude-path-regex", "events|certificates/renew",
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

        /// Some checks are excluded. A request that matches the schema may be rejected, because the schema cannot
        /// express rules such as that a name must exist. A missing credential returns 403 under /1.0, not 401.
        ///
        /// Some paths are excluded too. Event streams never end, JSON-RPC has its own document, and /auth accepts
        /// methods that OpenAPI cannot describe. All other checks run, including `response_schema_conformance`.
        @Test(
            "a minute of generated requests causes no failure and no undocumented response",
            .enabled("no schemathesis: see cluster/test") { await PythonTool.has("schemathesis") })
        func generatedRequests() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let arguments = [
                    "run", try Self.fuzzedDescription(in: member.directory), "--url", "https://\(member.address)",
                    "--tls-verify", "false", "--header",
                    "Authorization: Bearer \(await cluster.adminToken)",
                    "--exclude-path-regex", "events|/rpc/|/crl$|^/auth/", "--checks", "all", "--exclude-checks",
                    "positive_data_acceptance,missing_required_header,ignored_auth",
                    "--phases", "coverage,fuzzing", "--max-examples", "20", "--max-time", "60", "--seed", "1",
                    "--continue-on-failure", "--no-shrink", "--request-timeout", Self.requestTimeoutSeconds,
                    // With more workers, the Python 3.11 parser fails intermittently.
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
