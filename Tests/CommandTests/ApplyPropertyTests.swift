import Crypto
import EventLoop
import JOSE
import Notation
import TestTraits
import Testing

@testable import Commands

/// Applies random files to random states of a real member, as every kind of caller.
@Suite("Properties of apply", .timeLimit(.minutes(30)))
struct ApplyPropertyTests {
    enum CallerKind: UInt64, CaseIterable {
        case socket, certificate, authorityClient, issuerToken, exchangedToken, clientToken
    }

    /// For each kind of caller.
    private static let rounds: UInt64 = SuiteSize.current == .long ? 6 : 2

    @Test("the dry run agrees with the real run, a second run changes nothing, and the caller stays an administrator")
    func properties() async throws {
        var results: [Bool] = []
        for kind in CallerKind.allCases {
            try await ApplyBench.with { bench in
                for round in 0..<Self.rounds {
                    let seed: UInt64 = kind.rawValue * 1_000 + round
                    var world = try RandomConfiguration(seed: seed)
                    let caller: Remote = try await world.prepare(bench, for: kind)
                    let file: JSON = world.file()
                    let prunes: Bool = world.chance(70)
                    results.append(try await Self.check(file, prunes: prunes, as: caller, on: bench, "seed \(seed)"))
                }
            }
        }
        let applied: Int = results.count { $0 }
        #expect(applied >= Self.rounds * 5 / 3 && results.count - applied >= Self.rounds / 2, "both results must occur")
    }

    /// Returns whether the dry run passed.
    private static func check(_ file: JSON, prunes: Bool, as caller: Remote, on bench: ApplyBench, _ seed: Comment)
        async throws -> Bool
    {
        try #require(await bench.isAdministrator(caller), seed)
        let before: JSON = try await bench.exported()
        let plan: ConfigurationPlan?
        do { plan = try await bench.plan(file, as: caller, prunes: prunes) } catch is CommandFailure { plan = nil }
        #expect(try await bench.exported() == before, seed)
        guard let plan else {
            try await confirmRefusal(of: file, prunes: prunes, as: caller, on: bench, seed)
            return false
        }
        await #expect(throws: Never.self, seed) { try await bench.send(plan, as: caller) }
        try #require(await bench.isAdministrator(caller), seed)
        #expect(try await bench.plan(file, as: caller, prunes: prunes).changes.map(\.text) == [], seed)
        return true
    }

    /// A plan that the rehearsal rejects must really fail, or lock the caller out.
    private static func confirmRefusal(
        of file: JSON, prunes: Bool, as caller: Remote, on bench: ApplyBench, _ seed: Comment
    ) async throws {
        let wanted: TrustConfiguration = try ConfigurationReader.read(file.encodedString)
        let cluster: ClusterConfiguration = try await bench.cluster(as: caller)
        let now: Int64 = WallClock.nowSeconds()
        guard let unchecked = try? ConfigurationPlan(wanted, for: cluster, prunes: prunes, now: now) else { return }
        var failures: Int = 0
        for change in unchecked.changes {
            do throws(CommandFailure) {
                _ = try await ChangeSender(remote: caller, now: now).send(change)
            } catch {
                if !error.message.contains("certificate is revoked") { failures += 1 }
            }
        }
        let isAdministrator: Bool = await bench.isAdministrator(caller)
        #expect(failures > 0 || !isAdministrator, seed)
    }
}

/// Draws files from a small set of resources, so that a file often collides with the state and with the caller's own access.
private struct RandomConfiguration {
    private typealias Holder = ApplyBench.Holder

    private var random: SplitMix64
    private let authority: Holder
    private let otherAuthority: Holder
    private let own: Holder
    private let others: [Holder]
    private let keys: [ApplyBench.IssuerKey]

    init(seed: UInt64) throws {
        random = SplitMix64(seed: seed)
        authority = try Holder("CA \(seed)", isAuthority: true)
        otherAuthority = try Holder("Other CA \(seed)", isAuthority: true)
        own = try Holder("own", issuedBy: authority)
        others = [try Holder("a"), try Holder("b", issuedBy: otherAuthority)]
        keys = try ["k", "k", "next"].map { try ApplyBench.IssuerKey(id: $0) }
    }

    mutating func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &random) < percent }

    private mutating func one(of values: [JSON]) -> JSON { values[Int.random(in: values.indices, using: &random)] }

    private mutating func subset(of values: [JSON]) -> [JSON] {
        var chosen: [JSON] = []
        for value in values where chance(60) { chosen.append(value) }
        return chosen.shuffled(using: &random)
    }

    mutating func file() -> JSON {
        let sections: [(String, JSON)] = [
            ("settings", settings()), ("roles", roles()), ("issuers", issuers()),
            ("certificates", entries(of: [own] + others)), ("authorities", entries(of: [authority, otherAuthority])),
            ("clients", clients()),
        ]
        var file: JSONObject = ["version": 1]
        for (name, section) in sections where chance(80) { file[name] = section }
        return .object(file)
    }

    private mutating func settings() -> JSON {
        [
            "token_seconds_default": one(of: [600, "1h"]), "audit_tokens": one(of: ["all", "Stored"]),
            "api_audience": one(of: ["optional", "optional", "REQUIRED"]),
        ]
    }

    private mutating func roles() -> JSON {
        let shop: JSON = ["name": "shop", "allow": one(of: [["audit"], ["backup", "audit"]])]
        let bank: JSON = ["name": "bank", "allow": ["audit"], "expires_in_max": one(of: [0, "30d"])]
        return .array(subset(of: [shop, bank]))
    }

    private mutating func issuers() -> JSON {
        let limit: JSON = [
            "name": "limit", "match": ["sub": one(of: ["x", "**"])], "scopes": ["read"], "projects": ["p"],
            "audiences": ["@cluster"],
        ]
        let team: JSON = [
            "name": "team", "match": ["groups": ["b", "a"]], "scopes": one(of: [["read"], ["role:bank"]]),
            "audiences": ["@cluster"],
        ]
        let rules: [JSON] = subset(of: [ApplyBench.adminRule, limit, team])
        let choices: [[Int]] = [[0], [0], [0, 2], [2, 0], [1], [2]]
        let chosen: [ApplyBench.IssuerKey] = choices[Int.random(in: choices.indices, using: &random)].map { keys[$0] }
        let ci: JSON = ApplyBench.issuer(keys: chosen, rules: rules, audience: chance(90) ? "credence" : "other")
        var corp: JSONObject = [
            "name": "corp", "issuer": "https://corp.example", "audiences": ["a"], "keys": ["keys": [keys[1].jwk]],
        ]
        if chance(50) { corp["client_id"] = one(of: ["console", "cli"]) }
        if chance(50) { corp["login_scopes"] = ["groups", "email"] }
        if chance(50) { corp["subject_claim"] = "email" }
        return .array(subset(of: [ci, .object(corp)]))
    }

    private mutating func entries(of holders: [Holder]) -> JSON {
        var entries: [JSON] = []
        for (position, holder) in holders.enumerated() {
            entries.append(holder.entry(chance(50) ? "entry \(position)" : "same", restricted: chance(35)))
        }
        return .array(subset(of: entries))
    }

    private mutating func clients() -> JSON {
        let pipeline: JSON = [
            "name": "pipeline", "scopes": one(of: [["admin"], ["admin", "deploy"], ["read"]]),
            "audiences": ["@cluster"],
        ]
        let portal: JSON = ["name": "portal", "scopes": one(of: [["read"], ["role:shop"]]), "audiences": ["@cluster"]]
        let till: JSON = [
            "name": one(of: ["till", "checkout"]), "client_id": "shop/till", "scopes": ["a"],
            "audiences": ["shop.example"],
        ]
        return .array(subset(of: [pipeline, portal, till]))
    }

    /// Brings the member into a random state in which the returned caller is an administrator.
    mutating func prepare(_ bench: ApplyBench, for kind: ApplyPropertyTests.CallerKind) async throws -> Remote {
        let empty: JSON = ["roles": [], "issuers": [], "certificates": [], "authorities": [], "clients": []]
        try await bench.apply(empty, prunes: true)
        // The other sections of a random file can name these roles.
        try await bench.apply(["roles": [["name": "shop", "allow": ["audit"]], ["name": "bank", "allow": ["audit"]]]])
        try await bench.apply(file())
        _ = try? await bench.apply(["roles": roles()], prunes: true)
        try await bench.apply(["settings": ["api_audience": "optional"]])
        if chance(40) { try await issueThroughRole(on: bench) }
        if chance(40) {
            let fingerprint: String = others[0].certificate.fingerprint
            _ = try await bench.root.post("/1.0/revocations", ["certificate": .string(fingerprint)])
            if chance(70) { _ = try? await bench.root.delete("/1.0/certificates/\(fingerprint)") }
        }
        // The role with this name can no longer be created.
        if chance(35) { _ = try await bench.root.post("/1.0/clients", ["name": "early", "scopes": ["role:shop"]]) }
        return try await caller(kind, on: bench)
    }

    private func issueThroughRole(on bench: ApplyBench) async throws {
        try await bench.apply(["roles": [["name": "team", "allow": ["certificates"], "subjects": ["team/*"]]]])
        let issued: JSON = try await bench.root.post("/1.0/tokens", ["subject": "lead", "scopes": ["role:team"]])
        let der: [UInt8] = try CertificateRequest.make(commonName: "sensor", uriNames: [], key: try .generate(.p256))
        let request: String = PEM.encode(label: "CERTIFICATE REQUEST", der)
        _ = try await bench.remote(token: issued["token"]?.stringValue).post(
            "/1.0/certificates/issue",
            ["name": "team/sensor", "restricted": true, "certificate_request": .string(request)])
    }

    private func caller(_ kind: ApplyPropertyTests.CallerKind, on bench: ApplyBench) async throws -> Remote {
        switch kind {
        case .socket: return bench.root
        case .certificate:
            try await bench.apply(["certificates": [own.entry("own")]])
            return try bench.remote(identity: own.identity)
        case .authorityClient:
            // An entry takes precedence over the CA, and its removal would bar the certificate.
            let hasEntry: Bool = try await bench.cluster().configuration[.certificates].contains {
                $0.id == own.certificate.fingerprint
            }
            try await bench.apply([
                "authorities": [authority.entry("CA")], "certificates": hasEntry ? [own.entry("own")] : [],
            ])
            return try bench.remote(identity: own.identity)
        case .issuerToken, .exchangedToken:
            try await bench.apply(["issuers": [ApplyBench.issuer(keys: [keys[0]])]], prunes: true)
            let token: String = try keys[0].token()
            return try bench.remote(token: kind == .issuerToken ? token : try await bench.exchange(token))
        case .clientToken:
            for other in try await bench.cluster().configuration[.clients] where other.name == "pipeline" {
                _ = try await bench.root.delete(other.path)
            }
            let client: JSON = try await bench.root.post(
                "/1.0/clients", ["name": "pipeline", "scopes": ["admin", "deploy"]])
            let id = client["client_id"]?.stringValue ?? ""
            let secret = client["client_secret"]?.stringValue ?? ""
            return try bench.remote(
                token: try await bench.grant(
                    "grant_type=client_credentials&scope=admin+deploy&client_id=\(id)&client_secret=\(secret)"))
        }
    }
}
