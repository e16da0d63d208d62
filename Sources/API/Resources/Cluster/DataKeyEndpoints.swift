import Bodies
import Cluster
import JOSE
import TrustStore

/// The key under which all secrets of the cluster are sealed. It is never shown.
enum DataKeyEndpoints {
    static let all: [Endpoint] = [
        .post("/1.0/cluster/data-key", rotation, reading: NoFields.self) { (exchange, _) async throws in
            let requestID = try exchange.requestID
            try await exchange.member.rotateDataKey(by: exchange.actor, requestID: requestID)
            return .sync(.object([:]))
        }
    ]

    private static let rotation = EndpointDocument(
        id: "rotateDataKey", tag: .cluster, access: .admin, result: .empty,
        summary: "Rotate the cluster's encryption key and re-encrypt every secret with it. Only current members can decrypt the new key")
}
