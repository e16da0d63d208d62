import ArgumentParser
import Bodies
import EventLoop
import HTTP
import HTTPTypes
import Health
import JOSE
import TLS

/// Looks at everything that goes wrong with clusters, and says what to do.
struct Doctor: Verb {
    static let configuration = CommandConfiguration(
        abstract: "Check the health of the cluster and suggest fixes.",
        discussion: """
            Checks clocks, certificates, versions, keys, CRLs and the connections between all members. Exits \
            with code 1 if any check fails, otherwise 0. Warnings do not affect the exit code.

            Example:
              credence doctor --brief
            """)
    @Flag(help: "Show only checks that did not pass.") var brief = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let remote = try connection.remote()
        let diagnosis = Diagnosis(now: WallClock.nowSeconds())
        var findings = [diagnosis.readiness(try await readiness(of: remote))]
        let status = try await remote.get("/1.0/cluster/status")
        let server = try await remote.get("/1.0")
        findings += diagnosis.cluster(status)
        findings += [diagnosis.serverCertificate(server)] + [diagnosis.serverNames(server, status), diagnosis.authority(server)].compactMap(\.self)
        findings += await look("signing keys") { () async throws(CommandFailure) in [diagnosis.keys(try await remote.get("/1.0/keys"))] }
        findings += await look("CRLs") { () async throws(CommandFailure) in diagnosis.revocationLists(try await remote.get("/1.0/crls")) }
        let reported: [Finding]? = try? await remote.get("/1.0/doctor").arrayValue?.compactMap(Finding.init(json:))
        if let reported {
            findings.removeAll { StateCheck.isAboutAuthority($0.check) }
            findings += reported.filter { StateCheck.isAboutAuthority($0.check) }
        }
        // Older members have none.
        if let issuers = try? await remote.get(IssuerCommand.path) { findings += diagnosis.issuers(issuers) }
        findings += (reported ?? []).filter { StateCheck.all.contains($0.check) }
        findings += await look("connections between members") { () async throws(CommandFailure) in
            diagnosis.reachability(try await askAll(of: status.decoded(as: ClusterStatusFields.self), server.decoded(as: ServerFields.self), remote))
        }
        show(findings)
        let failures = findings.count { $0.outcome == .failure }
        guard failures == 0 else { throw .refused(failures == 1 ? "one check failed" : "\(failures) checks failed") }
    }

    private func show(_ findings: [Finding]) {
        let shown = findings.filter { !brief || $0.outcome != .good }
        if shown.isEmpty, connection.format == .table { return Terminal.out("all \(findings.count) checks passed") }
        connection.format.show(
            .array(shown.map(\.json)),
            columns: [.init("CHECK", "check"), .init("OUTCOME", "outcome"), .init("DETAIL", "detail"), .init("WHAT TO DO", "advice")])
    }

    /// A check that this caller may not make is said to be left out.
    private func look(_ name: String, _ work: () async throws(CommandFailure) -> [Finding]) async -> [Finding] {
        do throws(CommandFailure) {
            return try await work()
        } catch {
            return [Finding(check: name, outcome: .skipped, detail: error.message, alarm: "the-doctor-could-not-look")]
        }
    }

    /// Nil when it is ready.
    private func readiness(of remote: Remote) async throws(CommandFailure) -> String? {
        let answer = try await remote.send(ClientRequest(method: .get, target: "/readyz", fields: [.userAgent: "credence"], body: .none))
        guard answer.status != .ok else { return nil }
        let json = try? JSON(trusting: answer.body)
        let text = json?["reason"]?.stringValue ?? json?["error"]?.stringValue ?? String(decoding: answer.body.prefix(200), as: UTF8.self)
        return Table.printable(text)
    }

    private static let tokenSeconds: Int64 = 60
    private static let askTimeout: Duration = .seconds(5)
    private static let askedTogetherMax = 16

    /// Each member at its own address, by a token of a minute that only reads.
    private func askAll(
        of status: Body<ClusterStatusFields>, _ server: Body<ServerFields>, _ remote: Remote
    ) async throws(CommandFailure) -> [(name: String, status: Result<JSON, Diagnosis.NoAnswer>)] {
        guard let fingerprint = server.environment?.certificateFingerprint, !fingerprint.isEmpty else {
            throw .refused("the member did not return its certificate to this caller")
        }
        let members = status.members.compactMap { member in member.addresses.first.map { (name: member.name, address: $0) } }
        var answers: [(name: String, status: Result<JSON, Diagnosis.NoAnswer>)] = []
        for start in stride(from: 0, to: members.count, by: Self.askedTogetherMax) {
            // Anew for each group: waiting for silent members may have used the last one's minute up.
            let request = Body<NewTokenFields> { ($0.subject, $0.scopes, $0.expiresIn) = ("doctor", ["read"], Self.tokenSeconds) }
            let token = try await remote.post("/1.0/tokens", request.object).decoded(as: IssuedTokenFields.self).token
            let questions = members[start...].prefix(Self.askedTogetherMax).map { member in
                (member.name, Task { await Self.status(at: member.address, fingerprint, token) })
            }
            for (name, question) in questions { answers.append((name, await question.value)) }
        }
        return answers
    }

    private static func status(at address: String, _ fingerprint: String, _ token: String) async -> Result<JSON, Diagnosis.NoAnswer> {
        do throws(CommandFailure) {
            let asked = Remote(name: address, endpoint: try RemoteEndpoint.of(address, nil, .leafFingerprint(fingerprint)), token: token)
            return .success(try await asked.call(.get, "/1.0/cluster/status", body: nil, timeout: askTimeout))
        } catch {
            return .failure(Diagnosis.NoAnswer(error.message))
        }
    }
}
