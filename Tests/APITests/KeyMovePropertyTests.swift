import Cluster
import Crypto
import JOSE
import Notation
import Raft
import Testing
import Tokens
import TrustStore

@Suite("Moving API keys in every state", .timeLimit(.minutes(10)))
struct KeyMovePropertyTests {
    /// One key, with every secret that it has had.
    private struct Key {
        let id: String
        let subject: String
        var secrets: [String]
        /// False once it is disabled, suspended, expired, revoked or deleted.
        var works = true

        var path: String { "/1.0/tokens/\(id)" }
    }

    private enum Change: CaseIterable { case rotate, rotateWithOverlap, endOverlap, setExpiry, edit }
    private enum Ending: CaseIterable { case disable, suspend, expire, revoke, revokeSubject, delete }

    private static let hour: Int64 = 3_600
    private static let texts = [
        "plain", "caf\u{FFFD}", #"CORP\\ann"#, #"M\u00fcller "x""#, "[a, b]", " NULL ", "🔑\u{2028}",
    ]
    private static let metadata: [JSON] = [
        [:], ["plan": "pro"], ["path": #"C:\data"#, "share": .double(0.1), "none": .null, "text": "\u{FFFD}\n"],
        // A page wraps the metadata in four levels, and `Reception` reads fewer levels than the CLI.
        (1..<APIKeyMetadata.depthMax).reduce(JSON.integer(1)) { inner, _ in ["a": inner] },
    ]

    @Test("IDs and verdicts agree after each import, deletion and expiry", arguments: 0..<UInt64(6))
    func move(seed: UInt64) async throws {
        try await KeyKit.withTwo { source, target in
            var random = SplitMix64(seed: seed)
            var keys: [Key] = []
            for number in 0..<18 {
                var key = try await create(number, in: source, &random)
                for _ in 0..<Int.random(in: 0...4, using: &random) { try await change(&key, in: source, &random) }
                if number < Ending.allCases.count { try await end(&key, by: Ending.allCases[number], in: source) }
                keys.append(key)
            }
            var lines = try await source.export().shuffled(using: &random)
            #expect(try await target.importLines(lines, dryRun: true) == ["imported": Int64(lines.count)])
            if seed.isMultiple(of: 2) {
                #expect(try await target.importLines(lines) == ["imported": Int64(lines.count)])
            } else {
                try await target.importDivided(lines)
            }
            expectAgreement(on: keys, source, target, "first import")

            var olderExports = [lines]
            for round in 1...3 {
                for _ in 0..<2 {
                    olderExports.append(try await source.export())
                    for position in keys.indices where keys[position].works && Int.random(in: 0..<3, using: &random) > 0
                    {
                        try await change(&keys[position], in: source, &random)
                    }
                }
                lines = try await source.export().shuffled(using: &random)
                try await target.importLines(lines, latest: true)
                expectAgreement(on: keys, source, target, "update \(round)")

                for older in olderExports.shuffled(using: &random) {
                    try await attempt(older, update: false, in: target)
                }
                expectAgreement(on: keys, source, target, "older exports in round \(round)")
                // An update from an older export reverts edits, but does nothing that the latest one cannot correct.
                try await attempt(olderExports[olderExports.count - 1], update: true, in: target)
                try await target.importLines(lines, latest: true)
                expectAgreement(on: keys, source, target, "older update in round \(round)")
            }
            for kit in [source, target] {
                #expect(try await kit.importLines(lines, update: true) == ["already_stored": Int64(lines.count)])
            }
            #expect(try await target.export().sorted() == lines.sorted())

            for position in keys.indices where keys[position].works {
                let ending = Ending.allCases[position % Ending.allCases.count]
                for kit in [source, target] { try await end(&keys[position], by: ending, in: kit) }
            }
            try await target.importLines(lines)
            expectAgreement(on: keys, source, target, "endings")
        }
    }

    /// Imports each key separately, so that the refusal of one does not protect the others.
    private func attempt(_ lines: [String], update: Bool, in kit: KeyKit) async throws {
        let entries = try lines.map { try JSON(parsing: Array($0.utf8)) }
        for key in Dictionary(grouping: entries, by: { $0["subject"]?.stringValue ?? "" }).sorted(by: {
            $0.key < $1.key
        }) {
            let response = try await kit.send(
                "POST", "/1.0/tokens/import", ["keys": .array(key.value), "update": .bool(update)])
            #expect(response.status == 200 || response.error.contains("pass --latest"), "\(response)")
        }
    }

    /// Compares the verdicts now, and after each overlap or key has expired.
    private func expectAgreement(on keys: [Key], _ source: KeyKit, _ target: KeyKit, _ step: String) {
        let now = source.served.member.time.roughSeconds
        for key in keys {
            let current = verdict(on: key.secrets[key.secrets.count - 1], in: target, at: now)
            #expect(current?.first == (key.works ? .string(key.id) : nil), "\(step): \(key.subject)")
            for secret in key.secrets {
                for time in (0...5).map({ now + $0 * Self.hour + Self.hour / 2 }) + [now] {
                    let expected = verdict(on: secret, in: source, at: time)
                    #expect(verdict(on: secret, in: target, at: time) == expected, "\(step): \(key.subject)")
                }
            }
        }
    }

    /// The ID and the claims of an accepted secret.
    private func verdict(on secret: String, in kit: KeyKit, at time: Int64) -> [JSON?]? {
        let bytes = Array(secret.utf8)
        guard case .accepted(let token) = TokenVerifier.verify(bytes.span, in: kit.served.member.view.tokens, now: time)
        else { return nil }
        return ["jti", "sub", "aud", "scope", "exp", "metadata"].map { token.claims[$0] }
    }

    private func create(_ number: Int, in kit: KeyKit, _ random: inout SplitMix64) async throws -> Key {
        func text() -> String { Self.texts[Int.random(in: Self.texts.indices, using: &random)] }
        let subject = "\(number)/\(text())"
        var fields: JSONObject = [
            "subject": .string(subject), "name": .string(text()), "audience": [.string(text())],
            "metadata": Self.metadata[Int.random(in: Self.metadata.indices, using: &random)],
        ]
        guard let algorithm = [nil, "sha256", "sha512"][Int.random(in: 0..<3, using: &random)] else {
            let created = try await kit.create(fields)
            return Key(id: created.id, subject: subject, secrets: [created.secret])
        }
        let secret = "a-key-of-another-system-\(number)"
        let bytes = Array(secret.utf8)
        fields[algorithm] = .string(Hex.encode(algorithm == "sha256" ? SHA256.hash(bytes) : SHA512.hash(bytes.span)))
        _ = try await kit.served.operate("POST", "/1.0/tokens/import", ["keys": [.object(fields)]])
        let id = try #require(kit.served.member.view.tokens.apiKey(withSecret: secret)?.id)
        return Key(id: id, subject: subject, secrets: [secret])
    }

    private func change(_ key: inout Key, in kit: KeyKit, _ random: inout SplitMix64) async throws {
        let seconds = Int64.random(in: 1...5, using: &random) * Self.hour
        let change = (Change.allCases + [.rotateWithOverlap]).randomElement(using: &random) ?? .rotate
        switch change {
        case .rotate, .rotateWithOverlap:
            let overlap = change == .rotate ? 0 : seconds
            key.secrets.append(try await kit.rotate(KeyKit.Key(secret: "", id: key.id), overlap: overlap).secret)
        case .endOverlap:
            _ = try await kit.served.operate("PATCH", key.path, ["end_overlap": true])
        case .setExpiry:
            // An export cuts an overlap at the key's expiry, so an extension of the key would not extend it.
            let expiry = try #require(kit.served.member.view.state.namedTokens[key.id]?.expiresAt)
            let earlier = min(expiry, kit.served.member.time.roughSeconds + seconds)
            _ = try await kit.served.operate("PATCH", key.path, ["expires_at": .integer(earlier)])
        case .edit:
            _ = try await kit.served.operate("PATCH", key.path, ["scopes": [.string("orders:\(seconds)")]])
        }
    }

    private func end(_ key: inout Key, by ending: Ending, in kit: KeyKit) async throws {
        let subject: JSON = ["subject": .string(key.subject)]
        let (method, path, body): (String, String, JSON?) =
            switch ending {
            case .disable: ("PATCH", key.path, ["disabled": true])
            case .suspend: ("POST", "/1.0/subjects/suspend", subject)
            case .expire: ("PATCH", key.path, ["expires_at": "2020-01-01"])
            case .revoke: ("POST", "/1.0/revocations", ["token_id": .string(key.id)])
            case .revokeSubject: ("POST", "/1.0/revocations", subject)
            case .delete: ("DELETE", key.path, nil)
            }
        _ = try await kit.served.operate(method, path, body)
        key.works = false
    }
}
