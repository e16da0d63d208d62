import Cluster
import HTTPTypes
import HashTreeCollections
import JOSE
import Testing
import TrustStore

@testable import API

/// A thief uses a lost credential at random, and the operator responds with one identifier of that credential.
/// Set `CREDENCE_MODEL_SEEDS` to run more seeds.
@Suite("The revocation model")
struct RevocationModelTests {
    private static let seedsCount = ModelCaller.seedsCount(default: 60)

    @Test("every route that can change something is in the model, or is excluded with a reason")
    func routes() {
        let routes = EndpointTable.all.endpoints.filter { $0.method != .get && !$0.path.template.hasPrefix("/auth/") }
            .map { "\($0.method.rawValue) \($0.path.template)" }
        let known = ModelOperations.all.keys.filter { !$0.hasPrefix("GET") } + ModelOperations.excluded.values.joined()
        #expect(Set(routes).symmetricDifference(known) == [])
    }

    @Test("every secret that the thief kept is rejected or reported, and the plan names everything else that stops")
    func model() async throws {
        var productive: Set<String> = []
        for seed in 0..<Self.seedsCount {
            try await ServedMember.with(strangers: .init(perSecond: 1_000_000, burst: 1_000_000, sourcesMax: 16)) {
                served in
                productive.formUnion(try await Self.run(ModelCaller(served, seed: seed), seed: seed))
            }
        }
        let issuing = ModelOperations.all.keys.filter { $0.hasPrefix("POST") || $0.hasPrefix("GET") }
        #expect(Set(issuing).subtracting(productive) == [], "these operations never revealed a secret")
    }

    @Test("revoking a node's secret or its subject reports the join tokens that its tokens could read")
    func nodeSecret() async throws {
        try await ServedMember.with { served async throws in
            let caller = try ModelCaller(served, seed: 0)
            let subject = try #require(try await caller.importedSecret().first).owner
            let join = try #require(try await caller.join().first)
            for text in [subject, String(subject.dropFirst("imported:".count))] {
                let plan = try await served.operate(
                    "POST", "/1.0/revoke", ["text": .string(text), "with_descendants": true, "dry_run": true])
                #expect(join.isListed(in: plan["still_works"]), "\(plan.encodedString)")
            }
        }
    }

    /// Returns the operations that revealed a secret.
    private static func run(_ caller: ModelCaller, seed: UInt64) async throws -> Set<String> {
        let served = caller.served
        var credentials = try await setUp(caller)
        if seed.isMultiple(of: 5) { try await checkIdentifiers(of: credentials, served, seed: seed) }
        let isBackupStolen = seed % 8 == 7
        var lost = credentials.remove(at: caller.pick(Array(credentials.indices)))
        caller.kept = [lost]
        if isBackupStolen {
            // Its keys can sign every token, and it contains the open enrollment and join tokens.
            caller.kept = try await caller.describe(token: served.adminToken) + caller.importedSecret()
            for route in ["POST /rpc/v1", "GET /1.0/operations"] {
                caller.kept += try await ModelOperations.all[route]?(caller) ?? []
            }
        } else if case .certificate = lost.secret, caller.pick([true, false]) {
            // The holder renews first, so that the operator knows only an earlier fingerprint.
            caller.credential = lost
            caller.kept += try await caller.replacement("PATCH")
        }
        // The thief also gives names that look like the identifiers that the operator will use.
        caller.pool += [lost.id, String(lost.id.prefix(12))]
        let history = try await misuse(caller, canAct: isBackupStolen || lost.canAct)
        var unrelated: [ModelCredential] = []
        for credential in credentials where try await credential.works(at: served) { unrelated.append(credential) }

        let result: JSON
        if isBackupStolen {
            result = try await served.operate("POST", "/1.0/cluster/rotate-secrets", ["since": 0])
            #expect(result["outcome"] == "rotated", "seed \(seed)")
            #expect(
                try await served.send("GET", "/1.0/audit", token: result["token"]?.stringValue).status == 200,
                "seed \(seed)")
        } else {
            lost.identifiers = [caller.pick(lost.identifiers)]
            result = try await revoke(lost, caller, seed: seed)
        }
        let context =
            "seed \(seed), lost \(lost.id) of \(lost.owner), after \(history.map(\.route)): \(result.encodedString)"
        for secret in caller.kept
        where try await secret.works(at: served) && !secret.isListed(in: result["still_works"]) {
            if isBackupStolen, try await isEndedByRotation(secret, served) { continue }
            Issue.record("\(secret.id) of \(secret.owner) still works and is not reported; \(context)")
        }
        for credential in unrelated
        where try await !credential.works(at: served) && !credential.isListed(in: result["stops"]) {
            #expect(
                isInListedClass(credential, result["stops"]),
                "\(credential.id) of \(credential.owner) stopped working; \(context)")
        }
        return Set(history.filter(\.isProductive).map(\.route))
    }

    static func setUp(_ caller: ModelCaller) async throws -> [ModelCredential] {
        _ = try await RoleKit(served: caller.served).holder(
            of: RoleKit.shop, ["allow": ["tokens", "certificates", "revoke"]])
        try await caller.issuer.add(
            to: caller.served, ["client_id": "credence.example"], match: ["sub": "alice"], scopes: ["admin"])
        var external = try await caller.describe(token: caller.issuer.token(["sub": "alice"]))
        external[0].identifiers.append("corp")
        var imported = try await caller.importedSecret()
        imported[0].identifiers += imported[0].sources
        imported[0].sources = []
        var credentials = external + imported
        for _ in 0..<4 { credentials += try await caller.token() }
        credentials += try await caller.importedKey()
        for _ in 0..<2 { credentials += try await caller.certificate() + caller.client() }
        return try await credentials + caller.enrollment() + caller.join()
    }

    private static func misuse(_ caller: ModelCaller, canAct: Bool) async throws -> [(
        route: String, isProductive: Bool
    )] {
        var history: [(route: String, isProductive: Bool)] = []
        for _ in 0..<caller.pick([0, 6, 20, 30]) where canAct {
            let credential = caller.pick(caller.kept.filter { $0.owner != "" || $0.canAct })
            let route =
                switch credential.secret {
                case .client: "POST /oauth2/token"
                case .enrollment: "POST /1.0/certificates"
                default:
                    caller.pick(
                        ModelOperations.all.keys.sorted() + ["POST /1.0/tokens", "POST /1.0/certificates/issue"])
                }
            caller.credential = credential
            let revealed = try await ModelOperations.all[route]?(caller) ?? []
            for var secret in revealed {
                secret.sources.formUnion(credential.sources)
                caller.kept.append(secret)
            }
            history.append((route, !revealed.isEmpty))
        }
        return history
    }

    /// A seed revokes by only one identifier, so this checks all of them before the theft.
    private static func checkIdentifiers(of credentials: [ModelCredential], _ served: ServedMember, seed: UInt64)
        async throws
    {
        for credential in credentials {
            for text in credential.identifiers
            where credential.isStored || ![credential.id, credential.owner].contains(text) {
                let plan = try await served.operate("POST", "/1.0/revoke", ["text": .string(text), "dry_run": true])
                #expect(
                    match(for: credential, text: text, among: plan["matches"]?.arrayValue ?? []) != nil,
                    "seed \(seed): \(text)")
            }
        }
    }

    /// The match that an operator who is looking for this credential would choose.
    private static func match(for lost: ModelCredential, text: String, among matches: [JSON]) -> JSON? {
        matches.first { match in
            let id = match["id"]?.stringValue ?? ""
            return switch match["kind"]?.stringValue {
            case "owner": id == lost.owner && !lost.isJoinToken
            case "issuer": !lost.isStored && text == "corp" && lost.owner == "corp:alice"
            case "key": lost.owner == "imported:" + id
            case "certificate": lost.id.hasPrefix(text)
            default: id == lost.id
            }
        }
    }

    /// The operator reads the plan, and follows its advice if the text is ambiguous or is not stored.
    private static func revoke(_ lost: ModelCredential, _ caller: ModelCaller, seed: UInt64) async throws -> JSON {
        var text = lost.identifiers[0]
        func request(_ fields: JSONObject) async throws -> JSON {
            try await caller.served.operate(
                "POST", "/1.0/revoke",
                MockTokenIssuer.merged(["text": .string(text), "with_descendants": true], fields))
        }
        let state = caller.served.member.view.state
        let isDeleted =
            state.namedTokens[lost.id] == nil && state.oauthClients[lost.id] == nil
            && state.certificates[lost.id] == nil && lost.canAct
        if text.hasPrefix("+"), text == lost.owner, !isDeleted {
            let copied = try await request(["text": .string("'" + text), "dry_run": true])
            #expect(
                copied["outcome"] == "no_match" && copied["near_matches"] == [.string(text)], "seed \(seed): a CSV cell"
            )
        }
        // A secret that the thief has replaced or deleted identifies nothing.
        if case .client = lost.secret, text.count == 64, try await !lost.works(at: caller.served) { text = lost.id }
        if case .token(let key) = lost.secret, text == key,
            try await MockTokenIssuer.verdict(key, caller.served)["token_id"] == nil, !key.hasPrefix("eyJ")
        {
            text = lost.id
        }
        if lost.owner.hasPrefix("imported:"), try await !lost.works(at: caller.served) { text = lost.owner }
        let matches = try await request(["dry_run": true])["matches"]?.arrayValue ?? []
        let intended = match(for: lost, text: text, among: matches)
        var choice: JSONObject = [:]
        if let intended {
            if matches.count > 1 {
                choice = ["kind": intended["kind"] ?? .null, "text": intended["id"] ?? .null, "unseen": true]
            }
        } else {
            let isUnknown = !lost.isStored && (text == lost.id || text == lost.owner)
            #expect(
                isUnknown,
                "seed \(seed): \(text) does not identify \(lost.id) of \(lost.owner): \(matches.map(\.encodedString))")
            choice = ["kind": text == lost.id ? "token" : "owner", "unseen": true]
        }
        let result = try await request(choice)
        #expect(result["outcome"] == "revoked" && result["effective_everywhere"] == true, "seed \(seed)")
        #expect(try await !lost.works(at: caller.served), "seed \(seed): \(text): \(result.encodedString)")
        guard result["still_works"]?.arrayValue?.contains(where: { $0["kind"] == "unknown_descendants" }) == true else {
            return result
        }
        let second = try await request(["text": .string(lost.owner), "kind": "owner", "unseen": true])
        return MockTokenIssuer.merged(
            second.objectValue ?? [:], ["stops": .array([result, second].flatMap { $0["stops"]?.arrayValue ?? [] })])
    }

    /// Backups, signing keys and removed certificates depend on the old secrets, which `SecretRotationAPITests` compares.
    private static func isEndedByRotation(_ secret: ModelCredential, _ served: ServedMember) async throws -> Bool {
        let state = served.member.view.state
        if case .certificate = secret.secret {
            return state.issuedCertificates[secret.id] != nil && state.certificates[secret.id] == nil
        }
        return secret.id == "backup"
            || secret.id.count == 43 && secret.owner == ""
                && state.signingKeys[secret.id]?.state ?? .retired == .retired
    }

    private static func isInListedClass(_ credential: ModelCredential, _ stops: JSON?) -> Bool {
        guard case .token = credential.secret else { return false }
        return (stops?.arrayValue ?? []).contains { entry in
            entry["kind"] == "signing_key"
                || !credential.isStored && entry["kind"] == "subject_tokens" && entry["id"] == .string(credential.owner)
        }
    }
}

extension ModelCredential {
    fileprivate var isJoinToken: Bool { if case .join = secret { true } else { false } }

    fileprivate var canAct: Bool {
        switch secret {
        case .token, .certificate, .client: true
        case .enrollment, .join, .lasting: false
        }
    }
}
