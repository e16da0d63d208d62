import EventLoop
import Testing

@testable import Commands
@testable import credence

@Suite("A failed write of an audit export names its cause")
struct FileFailureTests {
    private func failure(writingTo file: consuming FileDescriptor) -> CommandFailure? {
        let writer = AuditExportFile.Writer(path: "audit.jsonl", file: file)
        return #expect(throws: CommandFailure.self) { try writer.finish(AuditCheck()) }
    }

    @Test("a full disk gets the advice to check the free space")
    func fullDisk() throws {
        let failure = failure(writingTo: try StreamArgument.openForWriting("/dev/full"))
        #expect(failure == .refused("cannot write audit.jsonl; check that the disk has free space"))
    }

    @Test("another error does not get that advice")
    func otherError() throws {
        let failure = failure(writingTo: try FileDescriptor.openForReading("/dev/null"))
        #expect(failure == .refused("cannot write audit.jsonl: Bad file descriptor"))
    }
}
