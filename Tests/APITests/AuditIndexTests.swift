import Foundation
import JOSE
import Raft
import Testing
import TrustStore

@testable import API
@testable import Cluster

extension ServedMember {
    /// Commits many changes, a few hundred at a time.
    func commit(_ count: Int, by actor: TrustStore.Actor = .system, _ change: @escaping @Sendable (Int) -> any Change)
        async throws
    {
        try await withThrowingTaskGroup(of: Void.self) { [member] group in
            for number in 0..<count {
                if number >= 200 { try await group.next() }
                group.addTask { _ = try await member.propose(change(number), by: actor, timeout: .seconds(120)) }
            }
            try await group.waitForAll()
        }
    }

    fileprivate func buildIndex() async throws { while try await member.extendAuditIndex() {} }

    /// Follows the cursor to the end, in the direction of the parameter `after` or `before`.
    fileprivate func history(_ query: String, _ cursor: String = "after") async throws -> (entries: [JSON], pages: Int)
    {
        var entries: [JSON] = []
        var pages = 0
        var next: String? = cursor == "after" ? "0" : ""
        while let position = next {
            let page = try await operate("GET", "/1.0/audit?\(query)&\(cursor)=\(position)")
            entries += page["entries"]?.arrayValue ?? []
            next = page["next_\(cursor)"]?.integerValue.map(String.init)
            pages += 1
        }
        return (entries, pages)
    }
}

@Suite("The index of the audit log by subject", .timeLimit(.minutes(30)))
struct AuditIndexTests {
    @Test("a search returns what a scan returns, while the index is built, and then needs one request")
    func sameAsScan() async throws {
        try await ServedMember.with(logKeptEntries: 500) { served async throws in
            let kit = KeyKit(served: served)
            let key = try await kit.create()
            _ = try await kit.rotate(key, overlap: 0)
            try await served.commit(AuditQuery.scannedMax + 1_100) {
                SuspendSubject($0 % 1_000 < 2 ? "customer/42" : "other/\($0)", reason: "\($0)")
            }
            _ = try await served.operate("POST", "/1.0/revocations", ["token_ids": [.string(key.id)]])
            let scanned = try await served.history("subject=customer/42")
            #expect(scanned.entries.count == 17 && scanned.pages > 1)
            for steps in [2, 9] {
                for _ in 0..<steps { _ = try await served.member.extendAuditIndex() }
                for query in ["subject=customer/42", "subject=customer/42&limit=3"] {
                    #expect(try await served.history(query).entries == scanned.entries)
                    #expect(try await served.history(query, "before").entries == scanned.entries.reversed())
                }
            }
            #expect(try await served.history("subject=customer/42&kind=revoke&limit=1").entries.count == 1)
            // This entry is not indexed yet.
            _ = try await served.operate("DELETE", key.path)
            #expect(
                try await served.history("subject=customer/42&kind=revoke").entries.count == 1, "it outlives the key")
            for cursor in ["after", "before"] {
                let found = try await served.history("subject=customer/42&kind=remove", cursor)
                #expect(found.entries.count == 1 && found.pages == 1)
            }

            try await served.member.updateDiskForecast(retention: .everything)
            #expect((1e6..<1e7).contains(served.member.diskForecast?.bytesPerDay ?? 0))
            #expect(try await kit.send("GET", "/metrics").text.contains("\ncredence_disk_full_in_seconds "))
            #expect(try await kit.send("GET", "/1.0/doctor").text.contains("disk space"))
        }
    }

    @Test("an index that is damaged or from another history is built again", arguments: [true, false])
    func replaced(isDamaged: Bool) async throws {
        var file = Data(repeating: 7, count: 8_192)
        if !isDamaged {
            try await ServedMember.with { other async throws in
                try await other.commit(20) { SuspendSubject("bob", reason: "\($0)") }
                try await other.buildIndex()
                other.member.subjectIndex.close()
                file = try Data(contentsOf: URL(filePath: other.member.directory.auditIndexPath))
            }
        }
        try await ServedMember.with { served async throws in
            try await served.commit(40) { SuspendSubject("ann", reason: "\($0)") }
            try file.write(to: URL(filePath: served.member.directory.auditIndexPath))
            #expect(try await served.history("subject=ann").entries.count == 40)
            if isDamaged { await #expect(throws: (any Error).self) { try await served.buildIndex() } }
            try await served.buildIndex()
            let found = await served.member.auditEntries(
                about: ["ann"], in: LogIndex(1)...LogIndex(99), newestFirst: false, countMax: 99)
            #expect(found?.indexes.count == 40)
        }
    }
}
