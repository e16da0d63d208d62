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
            let all: [Finding] =
                findings(await exchange.member.status(), exchange) + UnusableValues(exchange).findings
                + (await certificateFindings(exchange)) + StateFindings.memory(.current)
            return exchange.markingAge(.sync(.array(all.map(\.json))))
        }
    ]

    private static func findings(_ status: ClusterStatus, _ exchange: Exchange) -> [Finding] {
        let diagnosis = Diagnosis(now: exchange.member.time.roughSeconds)
        let deployment: [Finding] = DeploymentFindings.all(
            of: exchange.member, status,
            mayCreateFromPeers: exchange.settings.bootstrap != nil && exchange.settings.mayCreateCluster)
        let status = status.json
        let server: JSON = ["environment": ServerEndpoints.environment(exchange)]
        let keys = exchange.state.signingKeys.values.map { key -> JSON in
            ["state": .string(key.state.rawValue), "algorithm": .string(key.algorithm.rawValue)]
        }
        return [diagnosis.readiness(notReady(exchange))] + diagnosis.cluster(status) + [
            diagnosis.serverCertificate(server)
        ]
            + [diagnosis.serverNames(server, status), diagnosis.authority(server)].compactMap(\.self) + [
                diagnosis.keys(.array(keys))
            ]
            + diagnosis.revocationLists(AuthorityEndpoints.lists(exchange))
            + diagnosis.issuers(
                .array(exchange.state.issuers.values.sorted { $0.name < $1.name }.map(IssuerEndpoints.json)))
            + StateFindings.all(in: exchange.state) + deployment + diagnosis.hearing(status)
    }

    private static func certificateFindings(_ exchange: Exchange) async -> [Finding] {
        let view = exchange.view.tokens
        let now = exchange.member.time.roughSeconds
        guard !view.state.certificates.isEmpty || !view.state.issuedCertificates.isEmpty else {
            return AdministratorFindings.all(in: view, at: now)
        }
        do throws(Problem) {
            return try await exchange.offLoop {
                RenewalFindings.all(in: view, at: now) + AdministratorFindings.all(in: view, at: now)
                    + StateFindings.clusterList(in: view.state, at: now)
            }
        } catch {
            return [
                Finding(
                    check: RenewalFindings.check, outcome: .skipped, detail: error.message,
                    alarm: "the-doctor-could-not-look")
            ]
        }
    }

    private static func notReady(_ exchange: Exchange) -> String? {
        do throws(Problem) {
            _ = try PublicEndpoints.ready(exchange)
            return nil
        } catch {
            return error.message
        }
    }
}
