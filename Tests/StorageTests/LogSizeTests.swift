import Raft
import Testing

@testable import Storage

@Suite("The size of the log")
struct LogSizeTests {
    private let scratch = Scratch()

    @Test("the log finds the entry that a number of bytes follows, also after a truncation and a restart")
    func marks() throws {
        let path = scratch.file("log.db")
        let step = LogSizeMarks.stepBytes
        let store = try LogStore.create(path: path, identity: Samples.identity)
        let entries = Samples.entries(1...10, String(repeating: "x", count: step / 2))
        try store.perform([StorageOperation(id: 1, hardState: nil, truncateFrom: nil, entries: entries)])
        #expect(store.index(followedBy: 2 * step) == LogIndex(6))
        #expect(store.index(followedBy: 5 * step) == nil)
        try store.perform([StorageOperation(id: 2, hardState: nil, truncateFrom: LogIndex(9), entries: [])])
        #expect(store.index(followedBy: 2 * step) == LogIndex(4))
        try store.close()
        #expect(try LogStore.open(path: path, identity: Samples.identity).index(followedBy: 2 * step) == LogIndex(4))
    }
}
