import Bodies
import EventLoop
import Health
import JOSE

/// One run of the doctor: a member's findings, and what only this machine can see.
struct Examination {
    /// By then, members have reported a new link, and count a stopped member as offline.
    private static let settlingTime: Duration = .seconds(3)
    /// Members before 0.8.0 judge the quorum by the number of voters alone.
    private static let minorVersionMin: Int = 8

    let status: Body<ClusterStatusFields>
    let server: Body<ServerFields>
    let queries: [DirectQuery]
    let findings: [Finding]

    init(through remote: Remote) async throws(CommandFailure) {
        let startedAt = MonotonicInstant.now()
        var status: Body<ClusterStatusFields> = try await remote.status()
        let server: Body<ServerFields> = try await remote.server()
        var queries: [DirectQuery] = await MemberQueries(of: status, server).run(as: remote)
        if Diagnosis.mayBeOutdated(status.json, queries: queries) {
            try? await Task.sleep(for: max(.zero, Self.settlingTime - (.now() - startedAt)))
            let earlier: JSON = status.json
            status = try await remote.status()
            if !Diagnosis.hasSameLinks(earlier, status.json) {
                queries = await MemberQueries(of: status, server).run(as: remote)
            }
        }
        let reported: Result<[Finding], CommandFailure> = await Self.reportedFindings(remote)
        let diagnosis = Diagnosis(now: WallClock.nowSeconds())
        let findings: [Finding]
        if case .success(let complete) = reported, Remote.olderVersion(of: server, than: Self.minorVersionMin) == nil {
            findings = complete
        } else {
            let checks = ChecksForOlderMembers(remote: remote, diagnosis: diagnosis, reported: reported)
            findings = try await checks.findings(DirectQuery.completing(status.json, with: queries), server.json)
        }
        self.status = status
        self.server = server
        self.queries = queries
        self.findings = diagnosis.merging(findings, with: queries)
    }

    private static func reportedFindings(_ remote: Remote) async -> Result<[Finding], CommandFailure> {
        do throws(CommandFailure) {
            let rows: [JSON] = try await remote.get("/1.0/doctor").arrayValue ?? []
            let findings: [Finding] = rows.compactMap(Finding.init(json:))
            guard !findings.isEmpty, findings.count == rows.count else {
                return .failure(.refused("the member's findings cannot be read; use the same version of the CLI"))
            }
            return .success(findings)
        } catch {
            return .failure(error)
        }
    }
}
