import EventLoop
import Glibc
import Raft
import Storage
import Testing
import TrustStore

@testable import Cluster

@Suite("Scrubbing files for corruption")
struct ScrubThreadTests {
    @Test("a snapshot completes while a scrub of the archive is blocked")
    func snapshotMeanwhile() async throws {
        let home = try TestDirectory()
        let member = try await home.ready()
        let identity = StoreIdentity(clusterID: member.clusterID, memberID: member.id)
        await member.stop()

        // A reader of this FIFO blocks until it is opened for writing.
        let pipe = home.path + "/pipe"
        try #require(unsafe mkfifo(pipe, 0o600) == 0)
        defer { unsafe unlink(pipe) }
        let loop = try EventLoop(name: "test")
        defer { loop.shutdown() }
        let storage = try StorageThread(
            clusterLoop: loop, statePath: home.path + "/state.db",
            settings: StorageSettings(
                entriesPerSync: 1, reservePath: home.path + "/reserve", reserveBytesMax: 0, isReserveReleased: false,
                archivePath: pipe,
                auditRetention: .everything))
        let log = home.path + "/log.db"
        let state = home.path + "/state.db"
        let archive = home.path + "/audit.db"
        let applied = try await storage.open(snapshotDirectory: home.path + "/snapshots", clusterID: identity.clusterID)
        { () throws(StorageError) in
            let stores = try MemberStores.open(logPath: log, statePath: state, archivePath: archive, identity: identity)
                .stores
            return (stores, stores.state.applied.position.index)
        }
        storage.scrub()
        let copy = try #require(await storage.makeBackup(atLeast: applied)).get()
        #expect(copy.point.position.index == applied)
        copy.remove()
        close(unsafe open(pipe, O_RDWR | O_NONBLOCK))
        await storage.close()
    }
}
