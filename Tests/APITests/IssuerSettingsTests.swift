import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Notation
import Raft
import Testing
import TrustStore

@testable import API
@testable import Health

@Suite("Issuer settings, rule tests and limits", .timeLimit(.minutes(30)))
struct IssuerSettingsTests {
    private static let unlimited: RequestRateLimit.Settings = .init(
        perSecond: 1_000_000, burst: 1_000_000, sourcesMax: 16)

    private static func authorities(_ count: Int) throws -> [String] {
        let key: PrivateKey = try PrivateKey.generate(.p256)
        return try (0..<count).map { number in
            let template = CertificateTemplate(
                commonName: "CA \(number)", notBeforeAt: 1_700_000_000, notAfterAt: 4_000_000_000, isAuthority: true,
                usages: [])
            return try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key).pem
        }
    }

    @Test("Substitute claims count only when the standard claim is missing, and removing one ends derived tokens")
    func substituteClaims() async throws {
        let issuer = try MockTokenIssuer()
        try await ServedMember.with { served async throws in
            func reason(_ claims: JSONObject) async throws -> String? {
                try await MockTokenIssuer.verdict(try issuer.token(claims), served)["reason"]?.stringValue
            }
            let claims: JSONObject = ["aud": .null, "sub": "", "client_id": "credence.example", "common_name": "robot"]
            try await issuer.add(to: served, ["client_id": "credence.example"], match: ["iss": "**"])
            #expect(try await reason(claims) == "missing_claim")
            #expect(try await reason(["aud": .null, "client_id": "credence.example"]) == "audience_mismatch")

            _ = try await served.operate(
                "PATCH", "/1.0/issuers/corp", ["audience_claim": "client_id", "subject_claim": "common_name"])
            #expect(try await MockTokenIssuer.verdict(try issuer.token(claims), served)["subject"] == "corp:robot")
            #expect(
                try await MockTokenIssuer.verdict(try issuer.token(["common_name": "robot"]), served)["subject"]
                    == "corp:app")
            #expect(try await reason(["aud": "other", "client_id": "credence.example"]) == "audience_mismatch")
            #expect(try await reason(["aud": .null, "client_id": "other"]) == "audience_mismatch")
            #expect(try await reason(["aud": .null]) == "audience_mismatch")
            #expect(try await reason(["sub": .null, "common_name": ""]) == "missing_claim")

            let derived: String = try #require(
                try await MockTokenIssuer.exchange(try issuer.token(claims), served).json["access_token"]?.stringValue)
            #expect(try await MockTokenIssuer.verdict(derived, served)["valid"] == true)
            _ = try await served.operate("PATCH", "/1.0/issuers/corp", ["audience_claim": ""])
            #expect(try await reason(claims) == "audience_mismatch")
            #expect(try await MockTokenIssuer.verdict(derived, served)["valid"] == false)
            #expect(
                try await served.send("PATCH", "/1.0/issuers/corp", ["audience_claim": "iss"], over: ServedMember.root)
                    .status == 400)
        }
    }

    @Test("Skipped keys are listed with a reason, and the doctor warns only about unusable ones")
    func skippedKeys() async throws {
        let issuer = try MockTokenIssuer()
        try await ServedMember.with { served async throws in
            func finding(with others: [JSONObject]) async throws -> (Finding, [JSON]) {
                let keys: [JSON] = try others.map(issuer.jwk) + [try issuer.jwk()]
                let shown: JSON = try await served.operate(
                    "PATCH", "/1.0/issuers/corp", ["keys": ["keys": .array(keys)]])
                return (try #require(Diagnosis(now: 0).issuers([shown]).first), shown["skipped_keys"]?.arrayValue ?? [])
            }
            try await issuer.add(to: served, match: ["sub": "app"])
            let (normal, _) = try await finding(with: [["kid": "e", "use": "enc"]])
            #expect(normal.outcome == .good && normal.detail.contains("encryption"))
            let (broken, listed) = try await finding(with: [["kid": "coin", "crv": "secp256k1"], ["kid": "a\nb"]])
            #expect(broken.outcome == .warning && broken.detail.contains("coin") && listed.count == 2)
            let (_, many) = try await finding(with: (0..<20).map { ["kid": .string("x\($0)"), "x": "AQ"] })
            #expect(many.count == StateLimits.issuerSkippedKeysMax && many.last?["reason"] == "5 more keys")
            #expect(try await finding(with: []).1.isEmpty)
        }
    }

    @Test("A rule is tested against an expired token without being saved")
    func ruleTest() async throws {
        let issuer = try MockTokenIssuer()
        try await ServedMember.with { served async throws in
            try await issuer.add(to: served, match: ["sub": "other"])
            let token: JSON = .string(try issuer.token(["exp": 1, "ci.example/project": "p1"]))
            let rule: JSON = ["match": ["ci.example/project": "p*"], "scopes": ["read"], "audiences": ["@cluster"]]
            let result: JSON = try await served.operate(
                "POST", "/1.0/issuers/corp/test", ["token": token, "rule": rule])
            let rules: [JSON] = result["rules"]?.arrayValue ?? []
            #expect(rules.map { $0["matches"]?.boolValue } == [false, true])
            #expect(rules.first?["conditions"]?.arrayValue?.first?["values"] == ["app"])
            #expect(
                result["scopes"] == ["read"] && result["subject"] == "corp:app" && result["audience_matches"] == true)
            #expect(served.member.view.state.issuers["corp"]?.rules.count == 1)
            for body: JSON in [["token": "text"], ["token": token, "rule": ["match": [:], "scopes": []]]] {
                #expect(
                    try await served.send("POST", "/1.0/issuers/corp/test", body, over: ServedMember.root).status == 400
                )
            }
        }
    }

    @Test("expires_in only shortens a token, and a bad subject_token is an invalid request")
    func tokenEndpoint() async throws {
        let issuer = try MockTokenIssuer()
        try await ServedMember.with(strangers: Self.unlimited) { served async throws in
            try await issuer.add(to: served, ["client_id": "credence.example"], match: ["sub": "app"])
            let token: String = try issuer.token()
            #expect(try await MockTokenIssuer.exchange(token, served, "&expires_in=30").json["expires_in"] == 30)
            #expect(
                try await MockTokenIssuer.exchange(token, served, "&expires_in=9999").json["expires_in"]?.integerValue
                    ?? .max <= 600)
            let requests: [(String, String)] = [
                (token, "&expires_in=0"), (token, "&expires_in=soon"), (try issuer.token(["exp": 1]), ""),
                (try issuer.token(["sub": "other"]), ""), ("text", ""),
            ]
            for (subjectToken, more) in requests {
                let answer: Reception = try await MockTokenIssuer.exchange(subjectToken, served, more)
                #expect(answer.status == 400 && answer.json["error"] == "invalid_request", "\(answer)")
            }
        }
    }

    @Test("A change that cannot be decoded is rejected immediately")
    func undecodableProposal() async throws {
        try await ServedMember.with { served async throws in
            let change = NewIssuer(
                name: "corp", issuer: MockTokenIssuer.url, audiences: ["a"],
                authorities: Array(repeating: [1], count: StateLimits.issuerAuthoritiesMax + 1))
            let error: ProposeError? = await #expect(throws: ProposeError.self) {
                try await served.member.propose(change, by: TrustStore.Actor(id: "test", method: "unix", address: nil))
            }
            #expect(
                error == .refused(CommandRefusal(.invalid, "field \"authorities\" must contain at most 8 certificates"))
            )
        }
    }

    @Test("Every issuer and rule near the limits is either stored or rejected for one of its fields")
    func acceptedChangesDecode() async throws {
        let issuer = try MockTokenIssuer()
        let authorities: [String] = try Self.authorities(StateLimits.issuerAuthoritiesMax + 1)
        try await ServedMember.with { served async throws in
            func isStored(_ path: String, _ body: JSON, _ seed: UInt64) async throws -> Bool {
                let answer: Reception = try await served.send("POST", path, body, over: ServedMember.root)
                #expect(
                    answer.status == 201 || answer.status == 400 && !answer.error.contains("cannot be stored"),
                    "seed \(seed): \(answer)")
                return answer.status == 201
            }
            var bundles = Set<Int>()
            var rules = 0
            for seed in UInt64(0)..<72 {
                var random = SplitMix64(seed: seed)
                let bundle = Int(seed) % authorities.count + 1
                let keys: [JSON] = try (0..<random.count(near: StateLimits.issuerKeysMax)).map {
                    try issuer.jwk(["kid": .string("k\($0)")])
                }
                let settings: JSON = try issuer.settings([
                    "ca": .string(authorities.prefix(bundle).joined()), "keys": ["keys": .array(keys)],
                    "audiences": random.list(near: StateLimits.audiencesMax, of: StateLimits.textBytesMax),
                    "audience_claim": random.text(near: ClaimPath.bytesMax),
                ])
                guard try await isStored("/1.0/issuers", settings, seed) else { continue }
                bundles.insert(bundle)
                var match: JSONObject = [:]
                let patterns: JSON = random.list(near: StateLimits.claimPatternsMax, of: ClaimPattern.bytesMax)
                for number in 0..<random.count(near: StateLimits.claimMatchesMax) { match["claim\(number)"] = patterns }
                let rule: JSON = [
                    "match": .object(match),
                    "scopes": random.list(near: StateLimits.scopesMax, of: StateLimits.scopeBytesMax),
                    "projects": random.list(near: StateLimits.projectsMax, of: StateLimits.projectBytesMax),
                ]
                if try await isStored("/1.0/issuers/corp/rules", rule, seed) { rules += 1 }
                _ = try await served.operate("DELETE", "/1.0/issuers/corp")
            }
            #expect(bundles.sorted() == Array(1...StateLimits.issuerAuthoritiesMax))
            #expect(rules > 0)
        }
    }

    @Test("Every subject that verifies can be exchanged")
    func verifiedTokensExchange() async throws {
        let issuer = try MockTokenIssuer()
        let pieces: [String] = ["a", "b", "/", ":", " ", "é", "\u{301}", "\u{85}", "😀", "\"", "\\"]
        try await ServedMember.with(strangers: Self.unlimited) { served async throws in
            // A token with the admin scope is also stored, so the limits of the log apply too.
            try await issuer.add(to: served, ["client_id": "credence.example"], match: ["sub": "**"], scopes: ["admin"])
            var verified: Int = 0
            for seed in UInt64(0)..<40 {
                var random = SplitMix64(seed: seed)
                let length: Int = [1, 252, 600, 1_019, 1_020].randomElement(using: &random) ?? 1
                var subject: String = ""
                while subject.utf8.count + 4 < length { subject += pieces.randomElement(using: &random) ?? "a" }
                subject += String(repeating: "a", count: length - subject.utf8.count)
                let token: String = try issuer.token([
                    "sub": .string(subject), "name": random.text(near: 256), "sid": random.text(near: 256),
                ])
                guard try await MockTokenIssuer.verdict(token, served)["valid"] == true else { continue }
                verified += 1
                let answer: Reception = try await MockTokenIssuer.exchange(token, served)
                let derived: String = try #require(answer.json["access_token"]?.stringValue, "seed \(seed): \(answer)")
                #expect(
                    try await MockTokenIssuer.verdict(derived, served)["subject"] == .string("corp:" + subject),
                    "seed \(seed)")
            }
            #expect(verified > 20)
        }
    }
}

extension SplitMix64 {
    /// Mostly 1, and otherwise at or just beyond the limit.
    fileprivate mutating func count(near limit: Int) -> Int {
        [1, 1, 1, 1, limit, limit, limit + 1].randomElement(using: &self) ?? 1
    }

    fileprivate mutating func text(near limit: Int) -> JSON {
        .string(String(repeating: "a", count: count(near: limit)))
    }

    fileprivate mutating func list(near limit: Int, of bytesMax: Int) -> JSON {
        .array([text(near: bytesMax)] + (1..<count(near: limit)).map { .string("item\($0)") })
    }
}
