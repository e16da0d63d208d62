import Raft
import Testing

@testable import API

@Suite("Searching the audit log by time")
struct AuditTimeSearchTests {
    private typealias Probe = AuditTimeSearch.Probe

    /// Follows the search through the log as the endpoint does, and returns the entries that it reads and that pass the filter.
    private func found(in log: [Probe?], _ times: ClosedRange<Int64>, orderedAfter: UInt64, backwards: Bool)
        async throws -> [Int]
    {
        var found: [Int] = []
        var next: Int = backwards ? log.count : 1
        while (1...log.count).contains(next) {
            var search = AuditTimeSearch(
                since: times.lowerBound, until: times.upperBound, orderedAfter: LogIndex(orderedAfter))
            let last = LogIndex(backwards ? 1 : UInt64(log.count))
            next = Int(
                try await search.skip(from: LogIndex(UInt64(next)), to: last) { log[Int($0.rawValue) - 1] }.rawValue)
            if log[next - 1]?.seconds.map(times.contains) == true { found.append(next) }
            next += backwards ? -1 : 1
        }
        return found.sorted()
    }

    @Test("no entry is missed when a new leader's clock is behind, the time was set back, or the log has a gap")
    func equivalence() async throws {
        func entries(_ term: UInt64, _ times: Range<Int64>) -> [Probe?] {
            [Probe(term: Term(term), seconds: nil)]
                + times.flatMap { Array(repeating: Probe(term: Term(term), seconds: $0), count: 3) }
        }
        let beforeSetting: [Probe?] = entries(1, 0..<10) + entries(1, 50..<60)
        var log: [Probe?] = beforeSetting + entries(1, 5..<30) + entries(2, 20..<40)
        log +=
            Array(repeating: nil, count: 9) + entries(2, 45..<50) + entries(3, 0..<0) + entries(5, 42..<70)
            + entries(6, 10..<65)
        for start in Int64(0)..<72 {
            for times in [start...start, start...start + 9, start...Int64.max] {
                let expected: [Int] = (1...log.count).filter { log[$0 - 1]?.seconds.map(times.contains) == true }
                for backwards in [false, true] {
                    let found: [Int] = try await found(
                        in: log, times, orderedAfter: UInt64(beforeSetting.count), backwards: backwards)
                    #expect(found == expected, "\(times), backwards: \(backwards)")
                }
            }
        }
    }

    @Test(
        "a search reads a logarithmic number of entries per term, up to its limit",
        arguments: [
            (UInt64(10_000_000), 30, true), (UInt64(2_000_000), 130, true),
            (UInt64(100), AuditTimeSearch.probesMax, false),
        ])
    func work(termLength: UInt64, readsMax: Int, arrives: Bool) async throws {
        var readsCount: Int = 0
        var search = AuditTimeSearch(since: 9_999_990, until: nil, orderedAfter: .zero)
        let first: LogIndex = try await search.skip(from: LogIndex(1), to: LogIndex(9_999_999)) { index in
            readsCount += 1
            return Probe(term: Term(index.rawValue / termLength), seconds: Int64(index.rawValue))
        }
        #expect(readsCount <= readsMax)
        #expect(arrives ? first == LogIndex(9_999_990) : first > LogIndex(1) && first < LogIndex(9_999_990))
    }
}
