import Foundation
import JOSE
import MemberCore
import Raft
import Storage
import TestTraits
import Testing
import TrustStore

@testable import Cluster

@Suite("Replaying the log of each release")
struct ReleasedLogTests {
    private static let fixtures = URL(filePath: #filePath).deletingLastPathComponent().appending(path: "../Released")

    private static func commits() throws -> [String] {
        let text = try String(contentsOf: fixtures.appending(path: "releases.json"), encoding: .utf8)
        return try #require(JSON(parsing: text).arrayValue).compactMap { $0["commit"]?.stringValue }
    }

    @Test(
        "applying the log from entry 1 gives the digest and the state that the release stored", .slow,
        arguments: try commits())
    func replay(commit: String) throws {
        let home = FileManager.default.temporaryDirectory.appending(path: "credence-test-\(UUID().uuidString)")
        try FileManager.default.createDirectory(at: home, withIntermediateDirectories: false)
        defer { try? FileManager.default.removeItem(at: home) }
        let archive = Self.fixtures.appending(path: "\(commit)/cluster.tar.gz").path
        try Process.run(URL(filePath: "/usr/bin/env"), arguments: ["tar", "-xzf", archive, "-C", home.path, "m1"])
            .waitUntilExit()

        let directory = try DataDirectory(existing: home.appending(path: "m1").path)
        defer { directory.release() }
        let file = try #require(try directory.readMemberFile())
        let (stores, stored) = try MemberStores.open(
            logPath: directory.logPath, statePath: directory.statePath, archivePath: directory.archivePath,
            identity: StoreIdentity(clusterID: try #require(file.clusterID), memberID: file.memberID))
        let last = stores.state.applied.position.index
        try #require(last.rawValue > 20)

        var replay = Replay(TrustState(), at: .start)
        try replay.apply(replay.pending(in: stores.log).filter { $0.index <= last })
        #expect(replay.applied == AppliedPosition(stores.state.applied))
        #expect(replay.state == stored)
    }
}
