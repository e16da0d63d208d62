import Bodies
import Cluster
import JOSE
import TrustStore

/// Reports the cluster's time, and recovers from log entries that were timestamped in the future because clocks ran ahead.
enum ClusterTimeEndpoint {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/cluster/time", reading) { (exchange) async throws(Problem) in
            let status: ClusterStatus = await exchange.member.status()
            var body = Body<ClusterTimeFields>()
            body.time = status.clusterTimeMilliseconds.map { $0 / 1_000 }
            body.members = status.members.map { member in
                Body {
                    $0.name = member.name
                    $0.useReportedAt = member.useReportedAt
                }
            }
            return .sync(body.json)
        },
        .post("/1.0/cluster/time", document, reading: NoFields.self) { (exchange, _) async throws in
            let requestID = try exchange.requestID
            try await exchange.member.setTime(by: exchange.actor, requestID: requestID)
            return .sync(.object([:]))
        },
    ]

    private static let reading = EndpointDocument(
        id: "getClusterTime", tag: .cluster, access: .read, role: .anyPermission,
        availability: [.whileJoining, .whenStale, .onVerifierSocket], result: ClusterTimeFields.schema,
        summary: "Get the cluster's time, and when each member last reported the use of credentials")

    private static let document = EndpointDocument(
        id: "resetClusterTime", tag: .cluster, access: .admin, result: .empty,
        summary:
            "Reset the log's time to the cluster's time when `log_ahead_ms` in the status exceeds one minute. This revokes all tokens issued so far and all join and "
            + "enrollment tokens, and replaces the signing keys")
}
