import Raft
import Testing
import TrustStore

@testable import Storage

@Suite("Failures during a checkpoint")
struct CheckpointFaultTests {
    private let scratch = Scratch()
    private var path: String { scratch.file("state.db") }
    private var cluster: String { Samples.identity.clusterID }

    /// Grows the WAL to the size at which a checkpoint is due.
    private func writeManyPages(to file: SQLiteFile) throws(StorageError) {
        try file.write { db in
            try db.execute("CREATE TABLE filler AS SELECT zeroblob(\(SQLiteFile.checkpointPages * 4_096)) AS bytes")
        }
    }

    private func isIOError(_ error: StorageError?) -> Bool {
        if case .ioError = error { true } else { false }
    }

    /// The state uses the first durability, and the audit archive uses the second.
    @Test(
        "a failed fsync in the checkpoint after a write is reported, and no later write succeeds",
        arguments: ["NORMAL", "FULL"])
    func afterWrite(durability: String) throws {
        let file = try SQLiteFile.create(
            path: path, durability: try #require(SQLiteFile.Durability(rawValue: durability)), letsReadersIn: true
        ) { try $0.execute("CREATE TABLE notes (text)") }
        // Only a checkpoint syncs the database file.
        let fault = try #require(DescriptorFault(DescriptorFault.failingSync, under: path))
        let error = #expect(throws: StorageError.self) { try writeManyPages(to: file) }
        fault.heal()
        #expect(isIOError(error), "\(String(describing: error))")
        #expect(throws: StorageError.self) { try file.write { try $0.execute("INSERT INTO notes VALUES ('x')") } }
    }

    @Test("a full disk postpones the checkpoint and does not fail the committed write")
    func fullDisk() throws {
        let file = try SQLiteFile.create(path: path, durability: .normal) {
            try $0.execute("CREATE TABLE notes (text)")
        }
        let fault = try #require(DescriptorFault(DescriptorFault.full, under: path))
        try writeManyPages(to: file)
        fault.heal()
        #expect(scratch.read("state.db").count < 1 << 20)
        try file.write { try $0.execute("INSERT INTO notes VALUES ('x')") }
        #expect(scratch.read("state.db").count > SQLiteFile.checkpointPages * 4_096)
    }

    @Test("a failed fsync in the checkpoint at close is reported, and the data is kept")
    func atClose() throws {
        let store = try StateStore.create(path: path, clusterID: cluster)
        try store.apply([], through: .at(7, term: 2))
        // Closing also closes the faulty descriptor, so there is nothing to heal.
        _ = try #require(DescriptorFault(DescriptorFault.failingSync, under: path + "-wal"))
        let error = #expect(throws: StorageError.self) { try store.close() }
        #expect(isIOError(error), "\(String(describing: error))")
        #expect(try StateStore.open(path: path, clusterID: cluster).applied.position.index == LogIndex(7))
    }

    @Test("opening the state moves the WAL of an earlier run into the database file", arguments: [false, true])
    func atOpen(loads: Bool) throws {
        let running = try StateStore.create(path: path, clusterID: cluster)
        try running.apply([], through: .at(7, term: 2))
        let killed = Scratch()
        let withoutWAL = Scratch()
        scratch.copy(["state.db", "state.db-wal"], to: killed)
        let reopened =
            loads
            ? try StateStore.load(path: killed.file("state.db"), clusterID: cluster).0
            : try StateStore.open(path: killed.file("state.db"), clusterID: cluster)
        killed.copy(["state.db"], to: withoutWAL)
        let remaining = try StateStore.open(path: withoutWAL.file("state.db"), clusterID: cluster)
        #expect(remaining.applied.position.index == LogIndex(7))
        for store in [running, reopened, remaining] { try store.close() }
    }
}
