import Testing

@testable import Cluster

@Suite("Disk space for earlier audit log entries")
struct AuditBackfillQueueTests {
    @Test("copying stops before the archive is larger than the free space, and on a nearly full disk")
    func room() {
        #expect(AuditBackfillQueue.hasRoom(freeBytes: 5 << 30, archiveBytes: 4 << 30))
        #expect(!AuditBackfillQueue.hasRoom(freeBytes: 4 << 30, archiveBytes: 5 << 30))
        #expect(!AuditBackfillQueue.hasRoom(freeBytes: AuditBackfillQueue.freeBytesMin - 1, archiveBytes: 0))
    }
}
