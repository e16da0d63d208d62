import Bodies
import Cluster
import Crypto
import JOSE
import Notation
import TrustStore

/// The CA of the cluster itself.
enum ClusterAuthorityEndpoints {
    private static let path = "/1.0/cluster/authority"

    static let all: [Endpoint] = [
        .get(path, EndpointDocument(
            id: "getClusterAuthority", tag: .cluster, access: .read, result: ClusterAuthorityFields.schema,
            summary: "Get the cluster CA and, during a rotation, the previous CA")) { (exchange) throws(Problem) in
            .sync(try describe(exchange.state))
        },
        .post(path, rotation, reading: AuthorityRotationRequestFields.self) { (exchange, request) async throws in
            let requestID = try exchange.requestID
            try await exchange.member.rotateAuthority(overlapSeconds: request.overlapSeconds, by: exchange.actor, requestID: requestID)
            return .sync(try describe(exchange.member.view.state))
        },
        .delete(path + "/former", end) { (exchange) async throws in
            let requestID = try exchange.requestID
            try await exchange.member.endAuthorityOverlap(by: exchange.actor, requestID: requestID)
            return .sync(try describe(exchange.member.view.state))
        },
    ]

    private static let rotation = EndpointDocument(
        id: "rotateClusterAuthority", tag: .cluster, access: .admin, result: ClusterAuthorityFields.schema,
        summary: "Rotate the cluster CA. Members keep serving a certificate from the previous CA until the overlap ends")

    private static let end = EndpointDocument(
        id: "deletePreviousClusterAuthority", tag: .cluster, access: .admin, result: ClusterAuthorityFields.schema,
        summary: "End the CA overlap now. Members serve a certificate from the new CA, and the previous CA is deleted", statuses: [200, 404],
        exceptions: [.retry: "A retry gets 404, because no overlap is in progress."])

    private static func describe(_ state: TrustState) throws(Problem) -> JSON {
        guard let cluster = state.cluster else { throw .unavailable(withoutCode: "this member has not received the cluster's state yet; try again, or try another member") }
        return Body<ClusterAuthorityFields> {
            $0.current = describe(cluster.caCertificate)
            $0.former = cluster.formerAuthority.map { former in
                Body { ($0.previous, $0.overlapEndsAt) = (describe(former.certificate), former.overlapEndsAt) }
            }
        }.json
    }

    private static func describe(_ authority: [UInt8]) -> Body<CACertificateFields> {
        Body {
            $0.fingerprint = Hex.encode(SHA256.hash(authority))
            $0.certificate = PEM.encode(label: "CERTIFICATE", authority)
            $0.expiresAt = (try? Certificate(der: authority))?.notAfterAt
        }
    }
}
