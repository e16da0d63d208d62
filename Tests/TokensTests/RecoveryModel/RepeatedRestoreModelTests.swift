import Crypto
import FoundationEssentials
import Notation
import Raft
import Storage
import TestTraits
import Testing
import Tokens
import TrustStore

@testable import Cluster

/// Three callers revoke credentials concurrently, and a restore drops the job of one of them. The callers continue, and
/// a second restore drops any job of either history.
@Suite("Restoring twice with concurrent callers")
struct RepeatedRestoreModelTests {
    private static let seedsCount: UInt64 = SuiteSize.current == .long ? 200 : 12

    @Test("a revoked credential works again exactly if the restores have dropped all of its revocations", .slow)
    func model() throws {
        var seen: Set<RepeatedRestoreModel.Situation> = []
        for seed in 0..<Self.seedsCount {
            let directory = FileManager.default.temporaryDirectory
                .appending(path: "credence-restores-\(Hex.encode(SecureRandom.bytes(8)))")
            try FileManager.default.createDirectory(at: directory, withIntermediateDirectories: true)
            defer { try? FileManager.default.removeItem(at: directory) }
            var model = RepeatedRestoreModel(seed: seed, directory: directory.path)
            try model.run()
            seen.formUnion(model.seen)
            if let violation = model.violations.first { Issue.record("seed \(seed): \(violation)") }
        }
        #expect(Set(RepeatedRestoreModel.Situation.allCases).subtracting(seen) == [])
    }
}

private struct RepeatedRestoreModel {
    typealias Job = ConcurrentLog.Job

    enum Situation: CaseIterable {
        case revocationWithinRequest, revocationWithinDropThrough, repeatedRevocation
        case secondMistake, earlierMistake, correctedRestore
    }

    private static let credentials = Set(RecoveryOracle.keys).union(RecoveryOracle.clients)

    private(set) var seen: Set<Situation> = []
    private(set) var violations: [String] = []
    private var random: SplitMix64
    private let seed: UInt64
    private let directory: String
    private var backupPath: String { "\(directory)/backup" }

    init(seed: UInt64, directory: String) {
        random = SplitMix64(seed: seed)
        self.seed = seed
        self.directory = directory
    }

    mutating func run() throws {
        let origin = try RecoveryHistory(seed: seed, stepCount: 0)
        var original = ConcurrentLog(after: try saveBackup(of: origin), of: origin)
        let jobs = try original.run(["alice", "bob", "carol"], using: &random)
        let mistake = try #require(jobs.randomElement(using: &random))
        let restored = try original.restored(without: mistake)
        check(restored, after: jobs, dropping: [mistake], "the first restore")
        noteSituations(of: mistake, among: jobs)
        try restoreAgain(original, restored, jobs: jobs, firstMistake: mistake)
    }

    private mutating func restoreAgain(
        _ original: ConcurrentLog, _ restored: ConcurrentLog, jobs: [Job], firstMistake: Job
    ) throws {
        var continued = restored
        let laterJobs = try continued.run(["dave", "erin"], using: &random)
        let all = jobs + laterJobs
        let commonIndex = firstMistake.indexes[0] - 1
        let scratch = "\(directory)/scratch"
        let context = "after a restore without \(firstMistake.caller), a restore of"

        let originalFiles = [try original.abandoned(after: commonIndex, backupPath: backupPath)]
        for mistake in laterJobs + [nil] {
            let second = try continued.restored(without: mistake, alongside: originalFiles, scratch: scratch)
            check(second, after: all, dropping: [firstMistake, mistake], "\(context) the new history")
            seen.insert(.secondMistake)
        }
        // This restore replays nothing of the first one, so the first mistake may be in effect again.
        for mistake in jobs where mistake.indexes.allSatisfy({ $0 <= commonIndex }) {
            let second = try continued.restored(without: mistake, alongside: originalFiles, scratch: scratch)
            check(second, after: all, dropping: [mistake], possibly: firstMistake, "\(context) the new history")
            seen.insert(.earlierMistake)
        }

        let continuedFiles = [try continued.abandoned(after: commonIndex, backupPath: backupPath)]
        for mistake in jobs + [nil] {
            let second = try original.restored(without: mistake, alongside: continuedFiles, scratch: scratch)
            check(second, after: all, dropping: [mistake], "\(context) the original history")
            seen.insert(.correctedRestore)
        }
    }

    // MARK: The rule

    private mutating func check(
        _ log: ConcurrentLog, after jobs: [Job], dropping mistakes: [Job?], possibly optional: Job? = nil,
        _ context: String
    ) {
        let dropped = mistakes.compactMap { $0?.caller }
        let kept = jobs.filter { !dropped.contains($0.caller) }
        let accepted = log.accepted
        let revived = accepted.intersection(Self.revoked(by: kept.filter { $0.caller != optional?.caller }))
        let lost = Self.credentials.subtracting(accepted).subtracting(Self.revoked(by: kept))
        let history = "\(context) without \(dropped)\n\(jobs.map(\.description).joined(separator: "\n"))"
        if !revived.isEmpty { violations.append("\(revived.sorted()) work again: \(history)") }
        if !lost.isEmpty { violations.append("\(lost.sorted()) stay rejected: \(history)") }
    }

    private static func revoked(by jobs: [Job]) -> Set<Int> {
        let oracle = RecoveryOracle(jobs.flatMap(\.steps))
        let keys = RecoveryOracle.keys.filter { !oracle.accepts(key: $0) }
        return Set(keys + RecoveryOracle.clients.filter(oracle.isRevokedInCluster))
    }

    private mutating func noteSituations(of mistake: Job, among jobs: [Job]) {
        let others = jobs.filter { $0.caller != mistake.caller }
        let span = mistake.indexes[0]...mistake.indexes[mistake.indexes.count - 1]
        if others.flatMap(\.indexes).contains(where: span.contains) {
            seen.insert(mistake.isOneRequest ? .revocationWithinRequest : .revocationWithinDropThrough)
        }
        if !Self.revoked(by: others).isDisjoint(with: Self.revoked(by: [mistake])) { seen.insert(.repeatedRevocation) }
    }

    // MARK: The backup

    /// A restore reads the backup of an abandoned history from a file.
    private func saveBackup(of origin: RecoveryHistory) throws -> Replay {
        let clusterID = try #require(origin.cluster.view.state.cluster?.id)
        let statePath = "\(directory)/state.db"
        let store = try StateStore.create(path: statePath, clusterID: clusterID)
        defer { try? store.close() }
        var backup = Replay(TrustState(), at: .start)
        try backup.apply(origin.files(at: TrustState()).entries, to: store)
        let files = try SnapshotFiles(directory: "\(directory)/snapshots", statePath: statePath, clusterID: clusterID)
        let copy = try files.makeBackup()
        let manifest = BackupManifest(
            clusterID: clusterID, clusterName: "test", memberName: "m1", copy: copy,
            featureLevel: backup.state.featureLevel, madeAt: origin.cluster.now, isCurrent: true,
            key: .inClear(SecretBytes(count: 32)))
        let (head, tail) = BackupFile.frame(manifest)
        let state = try copy.read(from: 0, countMax: Int(copy.byteCount))
        try Data(head + state + tail).write(to: URL(filePath: backupPath))
        return backup
    }
}
