import Raft
import Testing
import TrustStore

@testable import Cluster

@Suite("The log's limit in bytes")
struct LogLimitTests {
    @Test("a few large entries are compacted long before the limit in entries")
    func largeEntries() async throws {
        let home = try TestDirectory()
        let member = try await home.start(logKeptBytes: 1 << 20).member
        // The change is rejected, because it belongs to no upload. It is in the log nevertheless.
        let chunk = RevokedSerialsRecord(list: "0", sequence: 0, length: 1, bytes: Array(repeating: 1, count: 90_000))
        for _ in 0..<40 { _ = try? await member.propose(chunk, by: .system) }
        var archived = LogIndex.zero
        for _ in 0..<2_000 where archived <= LogIndex(10) {
            archived = try await member.auditHead().archivedThrough
            try await Task.sleep(for: .milliseconds(10))
        }
        #expect(archived > LogIndex(10))
        #expect(archived.distance(to: member.view.index) > 5, "the newest entries stay")
        await member.stop()
    }
}
