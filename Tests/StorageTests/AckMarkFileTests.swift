import Testing

@testable import Storage

@Suite("The ack mark file")
struct AckMarkFileTests {
    @Test("creation reports a full disk, and succeeds once there is space", .enabled(if: SmallDisk.isPossible))
    func noSpace() throws {
        let disk = try #require(SmallDisk(bytes: 64 << 10))
        let path = disk.path + "/log.db.mark"
        disk.fill("filler", 60 << 10)
        #expect(throws: StorageError.diskFull(file: path)) { _ = try AckMarkFile.open(path: path) }
        disk.remove("filler")
        #expect(try AckMarkFile.open(path: path).content == nil)
    }
}
