import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Testing
import Tokens
import TrustStore

@testable import API

@Suite("Importing an export of API keys", .timeLimit(.minutes(10)))
struct KeyMoveTests {
    private static let hour: Int64 = 3_600
    private static let unapplied: [String: Int64] = ["already_stored": 1, "different": 1, "unapplied_secrets": 1]

    @Test("a second import applies a rotation without an update, and keeps the end of its overlap")
    func secondImport() async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            try await target.importLines(source.export())
            let second = try await source.rotate(first, overlap: Self.hour)
            #expect(try await target.importLines(source.export()) == ["imported": 1, "already_stored": 1])
            let expected = try await source.served.operate("GET", first.path)["previous_secrets"]
            #expect(try await target.served.operate("GET", first.path)["previous_secrets"] == expected)
            #expect(try await target.working([first, second]) == [true, true])

            _ = try await target.served.operate("DELETE", first.path)
            #expect(try await target.importLines(source.export(), update: true) == ["revoked": 2])
            #expect(try await target.working([first, second]) == [false, false])
        }
    }

    @Test("an older export brings back no secret, and one of unknown age needs a confirmation")
    func olderExports() async throws {
        try await KeyKit.withTwo { source, target in
            var keys = [try await source.create()]
            var exports = [try await source.export()]
            for _ in 1...3 {
                keys.append(try await source.rotate(keys[0], overlap: 0))
                exports.append(try await source.export())
            }
            try await target.importLines(exports[1])
            #expect(try await target.importLines(exports[3], dryRun: true) == Self.unapplied)
            let entry = try JSON(parsing: Array(exports[3][0].utf8))
            let other = KeyKit.entry("another secret", subject: "a")
            let refusal = try await target.send(
                "POST", "/1.0/tokens/import", ["keys": [other, entry], "update": true])
            #expect(refusal.status == 409 && refusal.error.contains("--latest"), "\(refusal)")
            #expect(try await !target.works("another secret"))
            #expect(try await target.working(keys) == [false, true, false, false])
            #expect(try await target.importLines(exports[3], latest: true) == ["imported": 1])

            try await target.importLines(exports[0], update: true)
            #expect(try await target.importLines(exports[1], update: true) == ["revoked": 1])
            let unused = try await target.served.operate(
                "POST", "/1.0/tokens/import", ["keys": [try JSON(parsing: Array(exports[1][0].utf8))]])
            #expect(unused["differences"]?.encodedString.contains("the stored one keeps working") == true)
            #expect(try await target.importLines(exports[2], update: true, dryRun: true) == Self.unapplied)
            for lines in exports { try await source.importLines(lines, latest: true) }
            for kit in [source, target] { #expect(try await kit.working(keys) == [false, false, false, true]) }
        }
    }

    @Test("no line restores an overlap that has ended", arguments: [false, true])
    func endedOverlapLines(isEndedByRotation: Bool) async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            try await target.importLines(source.export())
            _ = try await source.rotate(first, overlap: Self.hour)
            let lines = try await source.export()
            try await target.importLines(lines)
            #expect(try await target.export() == lines)

            if isEndedByRotation {
                _ = try await source.rotate(first, overlap: 0)
                try await target.importLines(source.export(), latest: true)
                #expect(try await source.importLines([lines[1]]) == ["revoked": 1])
            } else {
                _ = try await target.served.operate("PATCH", first.path, ["end_overlap": true])
            }
            #expect(try await target.refusesLine(lines[1]))
            let whole: JSON = ["keys": .array(try lines.map { try JSON(parsing: Array($0.utf8)) })]
            let differences = try await target.served.operate("POST", "/1.0/tokens/import", whole)["differences"]
            #expect(differences?.encodedString.contains(first.id) == true)
            #expect(try await target.working([first]) == [false])
        }
    }

    @Test("the lines of a rotated key work if batches divide them anywhere", arguments: 1...3)
    func batches(size: Int) async throws {
        try await KeyKit.withTwo { source, target in
            var keys = [try await source.create()]
            for _ in 1...2 { keys.append(try await source.rotate(keys[0], overlap: Self.hour)) }
            keys.append(try await source.create(["subject": "other"]))
            let lines = try await source.export()
            for _ in 1...2 {
                for start in stride(from: 0, to: lines.count, by: size) {
                    let counts = try await target.importLines(Array(lines[start...].prefix(size)))
                    #expect(counts["revoked"] == nil)
                }
                #expect(try await target.working(keys) == [true, true, true, true])
            }
            #expect(try await target.export().sorted() == lines.sorted())
        }
    }

    @Test("a later batch continues a key only if its current line names the overlap", arguments: [false, true])
    func continuedKey(namesOverlaps: Bool) async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            _ = try await source.rotate(first, overlap: Self.hour)
            let lines = try await source.export()
            try await target.importLines([namesOverlaps ? lines[0] : lines[0].replacing(/,"overlaps":\[.*\]/, with: "")]
            )
            #expect(try await target.refusesLine(lines[1]) != namesOverlaps)
            #expect(try await target.working([first]) == [namesOverlaps])
        }
    }

    @Test("a key that awaits its current secret does not take an older one", arguments: [false, true])
    func awaitedSecret(namesOverlaps: Bool) async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            let second = try await source.rotate(first, overlap: 0)
            let exported = try await source.export()[0]
            let old = namesOverlaps ? exported : exported.replacing(/,"overlaps":\[.*\]/, with: "")
            let third = try await source.rotate(first, overlap: 0)
            try await target.importLines(source.export())
            let fourth = try await source.rotate(first, overlap: Self.hour)
            let lines = try await source.export()
            try await target.importLines([lines[1]])
            #expect(try await target.refusesLine(old))
            try await target.importLines([lines[0]])
            #expect(try await target.working([first, second, third, fourth]) == [false, false, true, true])
        }
    }

    @Test("an ended secret does not outlast the current line, in whichever order the lines arrive", arguments: 0..<3)
    func endedSecret(order: Int) async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            _ = try await source.rotate(first, overlap: Self.hour)
            let ended = try await source.export()[1]
            let second = try await source.rotate(first, overlap: 0)
            let current = try await source.export()[0]
            let requests = [[[ended], [current]], [[ended, current]], [[current, ended]]]
            for lines in requests[order] { try await target.importLines(lines) }
            #expect(try await target.working([first, second]) == [false, true])
        }
    }

    @Test("a current line without overlaps ends an imported overlap only after a confirmation")
    func unnamedOverlap() async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            let second = try await source.rotate(first, overlap: Self.hour)
            let lines = try await source.export().map { $0.replacing(/,"overlaps":\[.*\]/, with: "") }
            try await target.importLines([lines[1]])
            #expect(try await target.refusesLine(lines[0]))
            try await target.importLines([lines[0]], latest: true)
            #expect(try await target.working([first, second]) == [false, true])
        }
    }

    @Test("an older line brings back no secret that ended before the key's first import")
    func olderLine() async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            _ = try await source.rotate(first, overlap: 24 * Self.hour)
            let older = try await source.export()
            _ = try await source.rotate(first, overlap: 0)
            try await target.importDivided(source.export())
            #expect(try await target.refusesLine(older[1]))
            #expect(try await target.importLines(older, dryRun: true)["revoked"] == 1)
            #expect(try await target.working([first]) == [false])
        }
    }

    @Test("an import names the key under which version 0.6.0 stored a secret that has since been replaced")
    func earlierImport() async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            let second = try await source.rotate(first, overlap: 0)
            try await target.importLines(source.export().map { $0.replacing(/,"rotated_from":"[^"]*"/, with: "") })
            let separateID = try #require(target.served.member.view.tokens.apiKey(withSecret: second.secret)?.id)
            try #require(separateID != first.id)

            _ = try await source.served.operate("PATCH", first.path, ["name": "renamed"])
            // The first import creates the key, the second one rotates it, and the third one changes nothing.
            for rotates in [true, true, false] {
                if rotates { _ = try await source.rotate(first, overlap: 0) }
                let keys = try await source.served.operate("POST", "/1.0/tokens/export")["keys"] ?? .null
                let result = try await target.served.operate(
                    "POST", "/1.0/tokens/import", ["keys": keys, "latest": true])
                #expect(result["possibly_replaced"] == [.string(separateID)])
            }
        }
    }

    @Test("entries that do not form one key are rejected")
    func inconsistentEntries() async throws {
        try await KeyKit.withTwo { source, target in
            let key = try await source.create()
            var exports: [[JSON]] = []
            for _ in 0..<2 {
                _ = try await source.rotate(key, overlap: Self.hour)
                exports.append(try await source.export().map { try JSON(parsing: Array($0.utf8)) })
            }
            let surplus = (0..<StateLimits.previousSecretsMax).map { number in
                MockTokenIssuer.merged(
                    KeyKit.entry("secret \(number)", subject: "a").objectValue ?? [:],
                    ["replaced": true, "rotated_from": .string(key.id)])
            }
            for (entries, hint) in [
                ([exports[0][0], exports[1][0]], "different exports"),
                (exports[0] + surplus, "replaced secrets"),
            ] {
                let response = try await target.send("POST", "/1.0/tokens/import", ["keys": .array(entries)])
                #expect(response.status == 400 && response.error.contains(hint), "\(response)")
            }
            #expect(try await target.listed("subject=customer/42") == [])
            // Version 0.6.0 accepted a replaced secret without the current one.
            #expect(try await target.send("POST", "/1.0/tokens/import", ["keys": [exports[0][1]]]).status == 200)
            #expect(try await target.working([key]) == [true])
        }
    }

    @Test("if a rotated key is stored as separate keys, as by version 0.6.0, an update ends the old one")
    func separateKeys() async throws {
        try await KeyKit.withTwo { source, target in
            let first = try await source.create()
            try await target.importLines(source.export())
            let second = try await source.rotate(first, overlap: Self.hour)
            let page = try await source.served.operate("POST", "/1.0/tokens/export")
            var current = try #require(page["keys"]?.arrayValue?.first { $0["replaced"] != true }?.objectValue)
            current["rotated_from"] = nil
            current["name"] = "separate"
            _ = try await target.served.operate("POST", "/1.0/tokens/import", ["keys": [.object(current)]])

            #expect(try await target.importLines(source.export(), update: true)["updated"] != nil)
            let overlapEnd = try await source.served.operate("GET", first.path)["previous_expires_at"]
            #expect(try await target.served.operate("GET", first.path)["expires_at"] == overlapEnd)
            #expect(try await target.working([first, second]) == [true, true])
            _ = try await source.served.operate("PATCH", first.path, ["end_overlap": true])
            try await target.importLines(source.export(), update: true)
            #expect(try await target.working([first, second]) == [false, true])
        }
    }

    @Test("a new secret does not silently get the expiry of the stored key")
    func removedExpiry() async throws {
        try await KeyKit.withTwo { source, target in
            let key = try await source.create(["expires_at": "2099-01-01"])
            try await target.importLines(source.export())
            _ = try await source.served.operate("PATCH", key.path, ["expires_at": .null])
            _ = try await source.rotate(key, overlap: 0)
            #expect(try await target.importLines(source.export(), dryRun: true) == Self.unapplied)
            try await target.importLines(source.export(), latest: true)
            #expect(try await target.export() == source.export())
        }
    }

    @Test("a later limit on the lifetime applies only to keys that are not stored")
    func laterLimit() async throws {
        try await KeyKit.withTwo { source, target in
            _ = try await source.create(["expires_at": "2099-01-01"])
            let page = try await source.served.operate("POST", "/1.0/tokens/export")
            for (kit, status) in [(source, 200), (target, 400)] {
                _ = try await kit.served.operate("PATCH", "/1.0/cluster/settings", ["api_key_seconds_max": 86_400])
                #expect(
                    try await kit.send("POST", "/1.0/tokens/import", ["keys": page["keys"] ?? .null]).status == status)
            }
        }
    }

    @Test("an export omits a name that is the key itself")
    func secretAsName() async throws {
        try await KeyKit.withTwo { source, target in
            let key = try await source.create()
            _ = try await source.served.operate("PATCH", key.path, ["name": .string(key.secret)])
            let lines = try await source.export()
            #expect(!lines.joined().contains(key.secret))
            #expect(try await target.importLines(lines) == ["imported": 1])
        }
    }
}
