import Cluster
import JOSE
import Testing
import Tokens

extension KeyKit {
    /// The lines that `credence token export` prints.
    func export() async throws -> [String] {
        let page = try await served.operate("POST", "/1.0/tokens/export")
        return try #require(page["keys"]?.arrayValue).map(APIKeyExport.line)
    }

    /// Reads and sends a file as `credence token import` does, but in small batches. Returns the sums of the counts.
    @discardableResult
    func importLines(_ lines: [String], update: Bool = false, latest: Bool = false, dryRun: Bool = false) async throws
        -> [String: Int64]
    {
        var file = APIKeyFile(secondsMax: 0, now: served.member.time.roughSeconds)
        try file.read(Array(lines.joined(separator: "\n").utf8))
        var batches = try file.finish()
        var counts: [String: Int64] = [:]
        while case let batch = batches.next(countMax: 5, bytesMax: 100_000), !batch.isEmpty {
            let body: JSON = [
                "keys": .array(batch), "update": .bool(update), "latest": .bool(latest), "dry_run": .bool(dryRun),
            ]
            for field in try await served.operate("POST", "/1.0/tokens/import", body).objectValue?.members ?? [] {
                if let count = field.value.integerValue, count != 0 { counts[field.name, default: 0] += count }
            }
        }
        return counts
    }

    /// Sends each line in a request of its own, as at the end of a batch.
    func importDivided(_ lines: [String]) async throws {
        for line in lines {
            let body: JSON = ["keys": [try JSON(parsing: Array(line.utf8))]]
            let response = try await send("POST", "/1.0/tokens/import", body)
            #expect(response.status == 200 && response.metadata["revoked"] == 0, "\(response)")
        }
    }

    func refusesLine(_ line: String) async throws -> Bool {
        try await send("POST", "/1.0/tokens/import", ["keys": [try JSON(parsing: Array(line.utf8))]]).status == 409
    }

    func working(_ keys: [Key]) async throws -> [Bool] {
        var results: [Bool] = []
        for key in keys { results.append(try await works(key.secret)) }
        return results
    }

    /// Runs the body with two separate clusters.
    static func withTwo(_ body: (_ source: KeyKit, _ target: KeyKit) async throws -> Void) async throws {
        try await ServedMember.with { source async throws in
            try await ServedMember.with { target async throws in
                try await body(KeyKit(served: source), KeyKit(served: target))
            }
        }
    }
}
