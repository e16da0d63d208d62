import Bodies
import Cluster
import JOSE
import TrustStore

/// Recovers from log entries that were timestamped in the future because clocks ran ahead.
enum ClusterTimeEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/cluster/time", document, reading: NoFields.self) { (exchange, _) async throws(Problem) in
            let requestID = try exchange.requestID
            do throws(ProposeError) {
                try await exchange.member.setTime(by: exchange.actor, requestID: requestID)
            } catch {
                throw Problem(error)
            }
            return .sync(.object([:]))
        }
    ]

    private static let document = EndpointDocument(
        id: "resetClusterTime", tag: .cluster, access: .admin, result: .empty,
        summary:
            "Reset the log's time to the cluster's time when `log_ahead_ms` in the status exceeds one minute. This revokes all tokens issued so far and all join and "
            + "enrollment tokens, and replaces the signing keys")
}
