import Raft
import Testing

@testable import Storage

@Suite("The file that indexes the audit log by subject")
struct SubjectIndexTests {
    private let scratch = Scratch()

    @Test("the ranges that 0.6.0 indexed do not count, because they lack the certificates")
    func earlierVersion() throws {
        try SubjectIndex(path: scratch.file("index")).close()
        let file = try SQLiteFile.open(path: scratch.file("index"), durability: .normal)
        try file.write { try $0.executeScript("DROP TABLE coverage_2; INSERT INTO coverage VALUES (1, 9, x'01');") }
        try file.close()
        let index = try SubjectIndex(path: scratch.file("index"))
        #expect(index.coverage.isEmpty)
        try index.add([("ann", LogIndex(2))], covering: .init(LogIndex(1)...LogIndex(9), chain: [1]))
        #expect(index.coverage.count == 1)
    }

    @Test("ranges merge in any order, a search crosses segments, and old segments are deleted")
    func segments() throws {
        let edge = SubjectIndex.segmentEntries
        var index = try SubjectIndex(path: scratch.file("index"))
        func add(_ first: UInt64, _ last: UInt64, chain: UInt8) throws {
            let rows = [("ann", first), ("bob", first + 1), ("ann", last)].map { ($0.0, LogIndex($0.1)) }
            try index.add(rows, covering: .init(LogIndex(first)...LogIndex(last), chain: [chain]))
        }
        func found(from first: UInt64 = 1, newestFirst: Bool = false, count: Int = 9) throws -> [UInt64] {
            try index.entries(
                about: "ann", in: LogIndex(first)...LogIndex(3 * edge), newestFirst: newestFirst, countMax: count
            ).map(\.rawValue)
        }
        try add(edge, 3 * edge, chain: 3)
        try add(1, 9, chain: 1)
        #expect(index.coverage.count == 2)
        try add(10, edge - 1, chain: 2)
        index.close()
        index = try SubjectIndex(path: scratch.file("index"))
        #expect(index.coverage == [.init(LogIndex(1)...LogIndex(3 * edge), chain: [3])])
        #expect(try found(from: 9) == [9, 10, edge - 1, edge, 3 * edge])
        #expect(try found(newestFirst: true, count: 3) == [3 * edge, edge, edge - 1])

        try index.forget(before: LogIndex(edge + 5))
        #expect(try found() == [edge, 3 * edge])
        #expect(index.coverage.map(\.range.lowerBound) == [LogIndex(edge)])
    }
}
