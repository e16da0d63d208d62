import JOSE
import Testing

extension ClusterTests.ChartTests {
    @Test("every pod uses the pinned image", arguments: ["0.5.0", "v0.4.0-1", "0.7.1", "stable", "0.5.0@sha256:0123"])
    func pinnedImage(tag: String) async throws {
        let objects = try await Chart.render(Chart.jobs + ["--set", "maintenance=true,image.tag=\(tag)"])
        let text = JSON.array(objects).encodedString
        let tags: [String] = text.matches(of: #/"image":"credence:([^"]+)"/#).map { String($0.output.1) }
        // The members, both containers of the backup job, and the pod for restores.
        #expect(tags == [tag, tag, tag, tag])
    }

    @Test("the backup job works with a pinned image of this version")
    func pinnedCurrentVersion() async throws {
        try await expectBackupJobWorks(with: nil)
    }

    @Test(
        "the backup job works with a pinned image of each release that has a chart", .needsReleasedBinaries,
        arguments: Release.runnable.filter { Release.charts.contains("\($0.fixtures)/chart") })
    func pinnedRelease(release: Release) async throws {
        try await expectBackupJobWorks(with: release)
    }

    /// Runs a member and the job with the binary of the release, or else with the binary under test.
    private func expectBackupJobWorks(with release: Release?) async throws {
        let objects = try await Chart.render(Chart.jobs + ["--set", "replicas=1,image.tag=stable"])
        try await Deployment.with(Container.pods(in: objects, count: 1)) { pods in
            let job = try PinnedBackupJob(objects: objects, pods: pods)
            try await job.install(release)
            try await pods.start(0, binary: job.binary)
            let unauthorized = try await pods.issueToken(on: 0)
            let authority = try await pods.member(0).operate("cluster", "certificate", "--authority")
            try pods.write(authority.output, to: "/etc/credence/backup/ca.crt", in: 0)

            let expired = try await job.addBackup("credence-backup-old", daysOld: 8)
            let recent = try await job.addBackup("credence-backup-20260101T000000Z", daysOld: 6)
            let foreign = try await job.addBackup("other", daysOld: 8)
            let before = Set(expired + recent + foreign)
            for container in ["backup", "audit-export"] {
                let failed = try await job.run(container, token: unauthorized)
                #expect(failed.exitCode == 1, "\(failed.transcript)")
            }
            #expect(try job.files() == before, "a failed job changes no file")

            let backupToken = try await job.issueToken(allowing: "backup")
            let saved = try await job.run("backup", token: backupToken)
            #expect(saved.exitCode == 0, "\(saved.transcript)")
            let denied = try await job.run("audit-export", token: backupToken)
            #expect(denied.exitCode == 0 && denied.errorOutput.contains("WARNING"), "\(denied.transcript)")
            let auditToken = try await job.issueToken(allowing: "audit")
            let exported = try await job.run("audit-export", token: auditToken)
            #expect(exported.exitCode == 0, "\(exported.transcript)")

            let after = try job.files()
            #expect(before.subtracting(after) == Set(expired))
            let added: [String] = after.subtracting(before).sorted().map { $0.replacing(/\d{8}T\d{6}Z/, with: "TIME") }
            let managesDirectory: Bool = release.map { $0.featureLevel >= 6 } ?? true
            let name = managesDirectory ? "credence-backup-TIME" : PinnedBackupJob.podName
            #expect(added == job.paths(ofBackup: name))
        }
    }
}

/// Runs the containers of the backup job as local processes, with the mounts of the first member.
private struct PinnedBackupJob {
    static let podName = "credence-backup-1-abcde"

    private let pod: JSON
    private let pods: Deployment

    init(objects: [JSON], pods: Deployment) throws {
        let job = objects.first { $0["metadata"]?["name"] == "credence-backup" }
        let pod: JSON = try #require(job?["spec"]?["jobTemplate"]?["spec"]?["template"]?["spec"])
        self.pod = pod
        self.pods = pods
    }

    var binary: String { "\(pods.folder)/credence" }
    private var directory: String { pods.local("/backups", in: 0) }

    func install(_ release: Release?) async throws {
        let script = release == nil ? #"ln -sr "$0" "$1""# : #"xz -dc "$0" >"$1"; chmod 755 "$1""#
        let source: String = release?.compressedBinary ?? Binary.path
        let installed = try await Command.run("sh", ["-ec", script, source, binary])
        try #require(installed.exitCode == 0, "\(installed.transcript)")
        try Files.makeDirectory(directory)
    }

    func files() throws -> Set<String> { Set(try Files.all(below: directory)) }

    func paths(ofBackup name: String) -> [String] { ["\(directory)/\(name).audit", "\(directory)/\(name).snapshot"] }

    func addBackup(_ name: String, daysOld: Int) async throws -> [String] {
        let created = paths(ofBackup: name)
        _ = try await Command.run("touch", ["--date", "\(daysOld) days ago"] + created)
        return created
    }

    func issueToken(allowing permission: String) async throws -> String {
        let role = "only-\(permission)"
        let created = try await pods.member(0).operate("role", "create", role, "--allow", permission)
        try #require(created.exitCode == 0, "\(created.transcript)")
        return try await pods.issueToken(on: 0, scope: "role:\(role)")
    }

    func run(_ name: String, token: String) async throws -> Command {
        let container = try Container(pod: pod, named: Self.podName, container: JSON.string(name))
        let words: [String] = (container.command + container.arguments).map { pods.local($0, in: 0) }
        let environment: [String: String?] = [
            "POD": container.environment["POD"],
            "CREDENCE_ADDRESS": "https://\(pods.member(0).address)",
            "CREDENCE_TOKEN": token,
        ]
        return try await Command.run("env", ["PATH=\(pods.folder):/usr/bin:/bin"] + words, environment: environment)
    }
}
