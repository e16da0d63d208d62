import Foundation
import JOSE
import Raft
import Testing

@testable import TrustStore

/// Compares log entries and rows with a golden file. Members of different versions compare hashes of these exact bytes,
/// and stored data must stay readable permanently. A changed line is a format change. A new line is an addition.
@Suite("The format of the log and of the rows")
struct FormatTests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent().appending(
        path: "Formats/formats.txt")

    /// Hashes all rows that a random history stores, in order.
    private static func digest(seed: UInt64, kinds: Int = 31) -> String {
        var log = Log()
        var hash: UInt64 = 0xCBF2_9CE4_8422_2325
        func add(_ bytes: some Sequence<UInt8>) {
            for byte in bytes { hash = (hash ^ UInt64(byte)) &* 0x0000_0100_0000_01B3 }
        }
        for (command, gap) in ReplayTests.commands(seed: seed, count: 300, kinds: kinds) {
            log.index += gap
            for change in log.apply(command).changes {
                add(change.collection.rawValue.utf8)
                add(change.key.utf8)
                add(change.value ?? [0])
            }
        }
        return String(hash, radix: 16)
    }

    private static func lines() -> [String] {
        var lines = Fixtures.allBodies.flatMap { body in
            let proposal = TrustStore.Proposal(
                requestID: RequestID(high: 1, low: 2), proposedAfter: LogIndex(3), actor: Fixtures.actor, change: body)
            return [
                "command " + String(decoding: Command(proposal, stampedAtMilliseconds: 12).encode(), as: UTF8.self),
                "shown   " + String(decoding: JSON.object(body.summary).encoded(), as: UTF8.self),
            ] + (body.featureLevel > TrustState.featureLevelMin ? ["level   \(body.featureLevel)"] : [])
        }
        for row in LoadingTests.rows.sorted(by: { ($0.collection, $0.key) < ($1.collection, $1.key) }) {
            lines.append("row     \(row.collection) \(row.key) \(String(decoding: row.value, as: UTF8.self))")
        }
        return lines + (0..<UInt64(24)).map { "history \($0) \(digest(seed: $0))" }
            + (0..<UInt64(8)).map { "history with issuers \($0) \(digest(seed: $0, kinds: 33))" }
    }

    @Test("commands, their summaries and rows match the golden file")
    func formats() throws {
        let lines = Self.lines()
        if ProcessInfo.processInfo.environment["CREDENCE_WRITE_FORMATS"] != nil {
            try Data((lines.joined(separator: "\n") + "\n").utf8).write(to: Self.file)
        }
        let known = try String(contentsOf: Self.file, encoding: .utf8).split(separator: "\n").map(String.init)
        for (now, then) in zip(lines, known) { #expect(now == then) }
        #expect(lines.count == known.count)
    }
}
