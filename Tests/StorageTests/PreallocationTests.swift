import Raft
import Testing

@testable import EventLoop
@testable import Storage

@Suite("Writes into space that is already allocated")
struct PreallocationTests {
    private func vote(_ term: UInt64) -> StorageOperation {
        StorageOperation(id: term, hardState: HardState(term: Term(term), vote: Samples.member(1)))
    }

    @Test(
        "the log accepts votes and reopens without free space, and ordinary entries cannot use that space",
        .enabled(if: SmallDisk.isPossible), arguments: [1, 300] as [UInt64])
    func votesAndRestarts(entryCount: UInt64) throws {
        let disk = try #require(SmallDisk(bytes: 4 << 20))
        let path = disk.path + "/log.db"
        var store = try LogStore.create(path: path, identity: Samples.identity)
        store.keepHeadroom(256 << 10)
        // With many entries, log.db would have to grow for a checkpoint.
        var entries = Samples.entries(1...entryCount)
        try store.perform([StorageOperation(id: 1, entries: entries)])
        disk.shrinkToUsedSpace()
        #expect(throws: StorageError.diskFull(file: path)) {
            for index in entryCount + 1...entryCount + 40 {
                try store.perform([StorageOperation(id: index, entries: [Samples.entry(index)])])
                entries.append(Samples.entry(index))
            }
        }
        for term in UInt64(2)...12 {
            try store.perform([vote(term)])
            try store.close()
            // Whatever closing has freed is gone.
            disk.shrinkToUsedSpace()
            store = try LogStore.open(path: path, identity: Samples.identity, isSpaceShort: true)
            disk.shrinkToUsedSpace()
            #expect(store.hardState.term == Term(term) && !store.isRecovering)
            #expect(try store.all() == entries)
        }
        try store.close()
        withExtendedLifetime(disk) {}
    }

    @Test("old frames in a retained WAL are not replayed after a crash")
    func oldFrames() throws {
        let scratch = Scratch()
        let crashed = Scratch()
        let first = try LogStore.create(path: scratch.file("log.db"), identity: Samples.identity)
        for index in UInt64(1)...20 {
            try first.perform([StorageOperation(id: index, entries: [Samples.entry(index)])])
        }
        try first.close()
        let wal = scratch.read("log.db-wal")
        #expect(wal.count > 20 * 4_096 && wal.prefix(32).allSatisfy { $0 == 0 })
        let second = try LogStore.open(path: scratch.file("log.db"), identity: Samples.identity)
        let replacement = Samples.entry(3, term: 2, "new")
        try second.perform([
            StorageOperation(
                id: 21, hardState: HardState(term: Term(2)), truncateFrom: LogIndex(3), entries: [replacement])
        ])
        scratch.copy(["log.db", "log.db-wal", "log.db.mark"], to: crashed)
        let survivor = try LogStore.open(path: crashed.file("log.db"), identity: Samples.identity)
        #expect(try survivor.all() == Samples.entries(1...2) + [replacement])
        #expect(!survivor.isRecovering && survivor.damage == nil)
    }

    @Test("a file with a spare is replaced repeatedly without free space", .enabled(if: SmallDisk.isPossible))
    func spareFile() throws {
        let disk = try #require(SmallDisk(bytes: 1 << 20))
        let path = disk.path + "/lineage.json"
        try PrivateFile.writeUsingSpare([1, 1, 1], to: path)
        for content in [[2, 2, 2, 2, 2], [3], [4, 4]] as [[UInt8]] {
            disk.shrinkToUsedSpace()
            try PrivateFile.writeUsingSpare(content, to: path)
            #expect(try PrivateFile.read(path, bytesMax: 100) == content)
        }
        #expect(throws: FileError.self) {
            try PrivateFile.writeUsingSpare([UInt8](repeating: 5, count: 10_000), to: path)
        }
        #expect(try PrivateFile.read(path, bytesMax: 100) == [4, 4])
        withExtendedLifetime(disk) {}
    }

    @Test("a count of zero free inodes is ignored if a file can be created")
    func zeroInodes() {
        let scratch = Scratch()
        #expect(FileSystemSpace.inodes(reported: 0, in: scratch.path) == .max)
        #expect(FileSystemSpace.inodes(reported: 7, in: scratch.path) == 7)
        #expect(scratch.names().isEmpty)
    }

    @Test("a count of zero free inodes is believed if no file can be created", .enabled(if: SmallDisk.isPossible))
    func noInodes() throws {
        let disk = try #require(SmallDisk(bytes: 1 << 20))
        disk.useUpInodes()
        #expect(try FileSystemSpace(of: disk.path + "/log.db").availableInodes == 0)
        withExtendedLifetime(disk) {}
    }
}
