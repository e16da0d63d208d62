import Raft
import Testing
import TrustStore

@testable import MemberCore

@Suite("A verifier's backlog of writes")
struct WriteBacklogTests {
    private func context(isVerifier: Bool = true, state: TrustState = Fixtures.state(members: 2)) -> MemberContext {
        var setup = Fixtures.setup(2)
        setup.isVerifier = isVerifier
        return MemberContext(setup, raft: RaftSummary(), state: state, appliedIndex: .zero, at: Fixtures.clocks())
    }

    private func write(_ id: UInt64, entries: Int = 1, bytes: Int = 1) -> StorageOperation {
        let entry = Entry(
            index: LogIndex(id), term: Term(1), kind: .command, payload: Array(repeating: 0, count: bytes))
        return StorageOperation(id: id, entries: Array(repeating: entry, count: entries))
    }

    @Test("only a verifier reports a write early")
    func onlyVerifiers() {
        let reported = [context(), context(isVerifier: false)].map { context in
            var backlog = WriteBacklog()
            backlog.add(write(1), context)
            return backlog.takeReportable(context)
        }
        #expect(reported == [1, nil])
    }

    @Test(
        "a write beyond a limit waits until the disk has made room",
        arguments: [(WriteBacklog.entriesMax - 1, 1), (1, WriteBacklog.bytesMax - 1)])
    func limits(entries: Int, bytes: Int) {
        let context = context()
        var backlog = WriteBacklog()
        for operation in [write(1, entries: entries, bytes: bytes), write(2), write(3)] {
            backlog.add(operation, context)
        }
        #expect(backlog.takeReportable(context) == 2)
        #expect(backlog.takeReportable(context) == nil)
        backlog.completed(upTo: 1)
        #expect(backlog.takeReportable(context) == 3)
    }

    @Test("the installation of a snapshot holds back the later writes")
    func snapshot() {
        let context = context()
        let id = SnapshotID(position: LogPosition(term: Term(1), index: LogIndex(9)), hash: Fixtures.zeroDigest.chain)
        let snapshot = SnapshotDescriptor(id: id, configuration: .empty, byteCount: 1)
        var backlog = WriteBacklog()
        for operation in [write(1), StorageOperation(id: 2, install: snapshot), write(3)] {
            backlog.add(operation, context)
        }
        #expect(backlog.takeReportable(context) == 1)
        backlog.completed(upTo: 2)
        #expect(backlog.takeReportable(context) == 3)
    }
}
