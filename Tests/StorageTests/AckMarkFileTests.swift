import Testing

@testable import Storage

@Suite("The file of the ack mark")
struct AckMarkFileTests {
    @Test("that finds no space is said as a full disk, and is made once there is", .enabled(if: SmallDisk.isPossible))
    func noSpace() throws {
        let disk = try #require(SmallDisk(bytes: 64 << 10))
        let path = disk.path + "/log.db.mark"
        disk.fill("filler", 60 << 10)
        #expect(throws: StorageError.diskFull(file: path)) { _ = try AckMarkFile.open(path: path) }
        disk.remove("filler")
        #expect(try AckMarkFile.open(path: path).content == nil)
    }
}
