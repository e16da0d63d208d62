import Bodies
import Cluster
import HashTreeCollections
import Health
import JOSE
import Tokens
import TrustStore

/// Runs the checks of `credence doctor` on this member's view of itself and the cluster. It sends no requests, because
/// the other members already report which peers they can reach.
enum DoctorEndpoint {
    static let all: [Endpoint] = [
        .getWaiting(
            "/1.0/doctor",
            EndpointDocument(
                id: "runDoctor", tag: .monitoring, access: .read,
                availability: [.whileJoining, .whenStale, .onVerifierSocket], result: .array(FindingFields.schema),
                summary: "Run health checks on this member and the cluster, with advice for each problem")
        ) {
            (exchange) async throws(Problem) in
            var findings = clusterFindings(await exchange.member.status(), exchange)
            findings += UnusableValues(exchange).findings
            findings += await certificateFindings(exchange)
            findings += StateFindings.memory(.current)
            if let forecast = exchange.member.diskForecast { findings.append(StateFindings.diskSpace(forecast)) }
            return exchange.markingAge(.sync(.array(findings.map(\.json))))
        }
    ]

    private static func clusterFindings(_ status: ClusterStatus, _ exchange: Exchange) -> [Finding] {
        let diagnosis = Diagnosis(now: exchange.member.time.roughSeconds)
        let deployment: [Finding] = DeploymentFindings.all(
            of: exchange.member, status,
            mayCreateFromPeers: exchange.settings.bootstrap != nil && exchange.settings.mayCreateCluster)
        let status = status.json(haltCause: exchange.member.haltCause)
        let server: JSON = ["environment": ServerEndpoints.environment(exchange)]
        let keys = exchange.state.signingKeys.values.map { key -> JSON in
            ["state": .string(key.state.rawValue), "algorithm": .string(key.algorithm.rawValue)]
        }
        let issuers = exchange.state.issuers.values.sorted { $0.name < $1.name }

        var findings = [diagnosis.readiness(notReady(exchange))]
        findings += diagnosis.cluster(status)
        findings.append(diagnosis.serverCertificate(server))
        findings += [diagnosis.serverNames(server, status), diagnosis.authority(server)].compactMap(\.self)
        findings.append(diagnosis.keys(.array(keys)))
        if let finding: Finding = (exchange.state.clusterList?.json).flatMap(diagnosis.clusterList) {
            findings.append(finding)
        }
        findings += AuthorityFindings.all(AuthorityLookup(exchange: exchange).authorities.map(\.status))
        findings += diagnosis.issuers(.array(issuers.map(IssuerEndpoints.json)))
        findings += StateFindings.all(in: exchange.state)
        findings += deployment
        findings += diagnosis.hearing(status)
        return findings
    }

    private static func certificateFindings(_ exchange: Exchange) async -> [Finding] {
        let view = exchange.view.tokens
        let now = exchange.member.time.roughSeconds
        // Without certificates there is no long scan, so the check can stay on the request loop.
        guard !view.state.certificates.isEmpty || !view.state.issuedCertificates.isEmpty else { return [] }
        do throws(Problem) {
            return try await exchange.offLoop {
                RenewalFindings.all(in: view, at: now) + StateFindings.clusterList(in: view.state, at: now)
            }
        } catch {
            return [
                Finding(
                    check: RenewalFindings.check, outcome: .skipped, detail: error.message,
                    alarm: "the-doctor-could-not-look")
            ]
        }
    }

    /// The error of `/readyz`, or nil if the member is ready.
    private static func notReady(_ exchange: Exchange) -> Unreadiness? {
        do throws(Problem) {
            _ = try PublicEndpoints.ready(exchange)
            return nil
        } catch {
            return Unreadiness(reason: error.message, code: error.code, metadata: error.metadata)
        }
    }
}
