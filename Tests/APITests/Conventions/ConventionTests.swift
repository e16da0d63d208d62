import Cluster
import JOSE
import Raft
import Testing

/// Walks the route table, and checks each convention of docs/reference/api.md with real requests. A new change needs a
/// sample in `SampleRequests`, or a declared exception.
@Suite("The conventions of the API", .timeLimit(.minutes(30)))
struct ConventionTests {
    /// The routes outside `/1.0` follow the protocols of their clients, such as OAuth 2.0, JSON-RPC and forward auth.
    private static let otherProtocols: Set<Substring> = [
        "", ".well-known", "auth", "crl", "healthz", "kubernetes", "metrics", "oauth2", "oidc", "openapi.json",
        "readyz", "rpc",
        "statuslists", "ui",
    ]
    /// This list is repeated here on purpose, so that a change that takes access away cannot be exempted unnoticed.
    private static let withoutEffect: Set<String> = [
        "createJoinToken", "createCertificate", "createIssuer", "createIssuerRule",
        "issueCertificate",
        "createClient", "createRole", "createKey", "joinCluster", "bootstrapCluster", "findSuccessor",
        "rehearseChanges", "downloadBackupWithPassphrase", "transferLeadership", "healMember", "declareMembersGone",
        "renameMember",
        "renewCertificate", "previewRoleChange", "exportAPIKeys", "explainCertificate",
    ]
    /// Repeated here for the same reason.
    private static let withoutRetry: Set<String> = [
        "joinCluster", "bootstrapCluster", "findSuccessor", "transferLeadership", "healMember", "renewCertificate",
        "explainCertificate", "exportAPIKeys", "downloadBackupWithPassphrase", "fetchCRL", "deleteRole",
        "deletePreviousClusterAuthority",
    ]
    /// Their responses have a secret that the cluster does not store, so a retry gets 409.
    private static let withSecret: Set<String> = [
        "createToken", "rotateAPIKey", "createClient", "rotateClientSecret", "createJoinToken", "rotateSecrets",
    ]
    private static let incusQuery = "project=default&filter=&target=&all-projects=false"
    private static let operations = PublishedOperation.all.filter(\.isUnderAPI)

    @Test("every operation keeps every convention, unless its route declares an exception")
    func everyOperation() async throws {
        for operation in PublishedOperation.all where !operation.isUnderAPI {
            #expect(Self.otherProtocols.contains(operation.path.split(separator: "/").first ?? ""), "\(operation.path)")
        }
        #expect(Set(Self.operations.filter { $0.exception("effect") != nil }.map(\.id)) == Self.withoutEffect)
        try await ServedMember.with { served async throws in
            let samples = SampleRequests(served: served)
            try await samples.fillLists()
            for operation in Self.operations where operation.isList { try await checkList(operation, served) }
            for operation in Self.operations where operation.method != "GET" {
                try await checkIgnoredParts(operation, samples)
                if operation.method == "PATCH" { try await checkNull(operation, samples) }
                if operation.isChange { try await checkChange(operation, samples) }
            }
        }
    }

    @Test("a retry of any change writes nothing and succeeds, unless its route declares an exception")
    func retries() async throws {
        #expect(Set(Self.operations.filter { $0.exception("retry") != nil }.map(\.id)) == Self.withoutRetry)
        try await ServedMember.with { served async throws in
            for operation in Self.operations where operation.isChange && operation.exception("retry") == nil {
                try await checkRetry(operation, SampleRequests(served: served))
            }
        }
    }

    // MARK: - Retries

    private func checkRetry(_ operation: PublishedOperation, _ samples: SampleRequests) async throws {
        guard let sample = try await samples.sample(of: operation.id) else {
            Issue.record("\(operation.id) has neither a sample nor an exception")
            return
        }
        guard sample.canSucceed else { return }
        var fields = ["Idempotency-Key: \(operation.id)"]
        if operation.declares(header: "If-Match") {
            let record = try await samples.served.send("GET", try #require(sample.record), over: ServedMember.root)
            fields.append("If-Match: \(try #require(record.fields["etag"]))")
        }
        let first = try await samples.send(operation.method, sample, fields: fields)
        #expect((200...202).contains(first.status), "\(operation.id): \(first)")
        let index = samples.served.member.view.index.rawValue
        let retry = try await samples.send(operation.method, sample, fields: fields)
        let expected = Self.withSecret.contains(operation.id) ? 409 : first.status
        #expect(retry.status == expected, "\(operation.id): \(retry)")
        #expect(try await changes(after: index, samples.served) == [], "\(operation.id) repeats its change")
    }

    /// The kinds of the log entries that users have caused. The leader's duties can add others at any time.
    private func changes(after index: UInt64, _ served: ServedMember) async throws -> [JSON?] {
        let page = try await served.operate("GET", "/1.0/audit?after=\(index)")
        return try #require(page["entries"]?.arrayValue).filter { $0["actor"]?["method"] == "unix" }.map { $0["kind"] }
    }

    // MARK: - Lists

    private func checkList(_ operation: PublishedOperation, _ served: ServedMember) async throws {
        // The audit log is not shared with Incus, and rejects every unknown parameter.
        let isAudit = operation.id == "listAuditEntries"
        let required =
            operation.id == "listAccess"
            ? "of=listed&" : operation.queryNames.contains("recursion") ? "recursion=1&" : ""
        func list(_ query: String) async throws -> (status: Int, rows: [JSON]) {
            let response = try await served.send(
                "GET", "\(operation.path)?\(required)\(query)", over: ServedMember.root)
            let nested = response.metadata.objectValue?.members.flatMap { $0.value.arrayValue ?? [] } ?? []
            return (response.status, (response.metadata.arrayValue ?? nested).filter { $0.objectValue != nil })
        }
        let all = try await list(isAudit ? "consistency=local" : Self.incusQuery)
        #expect(all.status == 200, "\(operation.id) rejects the parameters of Incus clients")
        #expect(!operation.resultFields.isEmpty, "\(operation.id) has no rows")

        let selecting =
            operation.resultFields + ["order", "after"] + (operation.exception("filter") == nil ? ["filter"] : [])
        for name in selecting {
            let result = try await list("\(name)=zzzz")
            // Without any rows, only a declaration shows that the parameter is applied.
            let isApplied = result.rows.isEmpty && operation.queryNames.contains(name)
            #expect(result.status >= 400 || isApplied, "\(operation.id) ignores ?\(name)=")
        }
        guard operation.exception("paging") == nil else { return }
        #expect(operation.queryNames.contains("limit"), "\(operation.id) does not declare limit")
        let first = try await list("limit=1")
        #expect(first.status == 200 && first.rows.count == min(all.rows.count, 1), "\(operation.id) ignores ?limit=")
    }

    // MARK: - Changes

    /// These requests must be rejected before the handler runs, so they need no valid sample.
    private func checkIgnoredParts(_ operation: PublishedOperation, _ samples: SampleRequests) async throws {
        // The other operations are internal, and reject the administrator before they look at the request.
        guard !["joinCluster", "bootstrapCluster", "findSuccessor", "renewCertificate"].contains(operation.id) else {
            return
        }
        let sample = SampleRequests.Sample(
            target: operation.path.replacing(/\{\w+\}/, with: "x"), body: ["unknown": []])
        let names = operation.bodyFields.names + (operation.isChange ? ["dry_run"] : [])
        for name in names where !operation.queryNames.contains(name) && name != "reason" {
            // A handler that ignored the parameter could otherwise change the cluster.
            let response = try await samples.send(
                operation.method, sample, query: "\(name)=1", fields: [Self.invalidKey])
            #expect(response.error.hasPrefix("unknown query parameter"), "\(operation.id) ignores ?\(name)=")
        }
        guard operation.isChange, !operation.declares(header: "If-Match") else { return }
        #expect(!operation.namesRecord || operation.exception("if_match") != nil, "\(operation.id) must honor If-Match")
        let response = try await samples.send(operation.method, sample, fields: [Self.staleTag, Self.invalidKey])
        #expect(response.status == 400 && response.error.contains("If-Match"), "\(operation.id) ignores If-Match")
    }

    private static let staleTag = #"If-Match: "0""#
    private static let invalidKey = "Idempotency-Key: " + String(repeating: "x", count: 256)

    private func checkNull(_ operation: PublishedOperation, _ samples: SampleRequests) async throws {
        for name in operation.bodyFields.names {
            var sample = try #require(try await samples.sample(of: operation.id), "\(operation.id) has no sample")
            let before = try await samples.served.operate("GET", sample.target)[name]
            var body = sample.body?.objectValue ?? [:]
            // These operations reject a request that changes nothing.
            if operation.id == "updateAPIKey" { body["audience"] = "other.example" }
            if operation.id == "updateSettings" { body["use_report_seconds"] = 600 }
            body[name] = .null
            sample.body = .object(body)
            let response = try await samples.send("PATCH", sample)
            #expect(response.status == 200, "\(operation.id) rejects null in \(name): \(response)")
            let after = try await samples.served.operate("GET", sample.target)[name]
            let clears = operation.id == "updateAPIKey" && ["metadata", "expires_at"].contains(name)
            let isOption = ["wait", "reason", "end_overlap"].contains(name)
            let isReported = response.fields["warning"]?.contains(name) == true
            #expect((after != before) == clears, "\(operation.id): \(name)")
            #expect(isReported == !(clears || isOption), "\(operation.id): \(name)")
        }
    }

    private func checkChange(_ operation: PublishedOperation, _ samples: SampleRequests) async throws {
        let reportsEffect = operation.exception("effect") == nil
        let isConditional = operation.declares(header: "If-Match")
        guard reportsEffect || isConditional else { return }
        if reportsEffect {
            #expect(operation.queryNames.contains("wait"), "\(operation.id) does not declare wait")
            #expect(
                operation.resultFields.contains("effective_everywhere"), "\(operation.id) does not declare its effect")
        }
        guard let sample = try await samples.sample(of: operation.id) else {
            Issue.record("\(operation.id) has neither a sample nor an exception")
            return
        }
        var fields: [String] = []
        if isConditional {
            let stale = try await samples.send(operation.method, sample, fields: [Self.staleTag])
            #expect(stale.status == 412, "\(operation.id) ignores If-Match: \(stale)")
            let record = try await samples.served.send("GET", try #require(sample.record), over: ServedMember.root)
            fields = ["If-Match: \(try #require(record.fields["etag"], "\(operation.id) has no ETag"))"]
        }
        guard sample.canSucceed else { return }
        let response = try await samples.send(operation.method, sample, query: "wait=everywhere", fields: fields)
        #expect((200...202).contains(response.status), "\(operation.id): \(response)")
        guard reportsEffect else { return }
        #expect(response.metadata["effective_everywhere"] == true, "\(operation.id) does not report its effect")
        #expect(response.metadata["members"]?.arrayValue?.count == 1, "\(operation.id) does not wait")
    }
}
