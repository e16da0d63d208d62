import Bodies
import EventLoop
import Health
import JOSE

/// One run of the doctor: a member's findings, and what only this machine can see.
struct Examination {
    /// By then, members have reported a new link, and count a stopped member as offline.
    private static let settlingTime: Duration = .seconds(3)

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
        let findings: [Finding] = await Self.findings(of: server, through: remote)
        self.status = status
        self.server = server
        self.queries = queries
        self.findings = Diagnosis(now: WallClock.nowSeconds()).merging(findings, with: queries)
    }

    private static func findings(of server: Body<ServerFields>, through remote: Remote) async -> [Finding] {
        if let problem: String = Remote.versionProblem(of: server) {
            let advice: String = "upgrade every member"
            return [
                Finding(check: "versions", outcome: .failure, detail: problem, advice: advice, alarm: "two-versions")
            ]
        }
        do throws(CommandFailure) {
            let rows: [JSON] = try await remote.get("/1.0/doctor").arrayValue ?? []
            let findings: [Finding] = rows.compactMap(Finding.init(json:))
            guard !findings.isEmpty, findings.count == rows.count else {
                throw .refused("the member's findings cannot be read; use the same version of the CLI")
            }
            return findings
        } catch {
            return [
                Finding(
                    check: "this member", outcome: .failure, detail: error.message, alarm: "the-doctor-could-not-look")
            ]
        }
    }
}
