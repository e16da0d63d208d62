import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import JOSE

/// How a running member responds to a process that knows the cluster secret. `WaitingHandler` serves the same route before that.
enum BootstrapEndpoint {
    static let all: [Endpoint] = [
        .postJSON(BootstrapRequest.path, document, parsing: BootstrapRequest.init(json:)) {
            (exchange, request) async throws(Problem) in
            try exchange.limitStrangers()
            // `bootstrap` is nil if this member has no cluster secret.
            guard let admission = exchange.settings.bootstrap else { throw refusal }
            let connection = exchange.request.connection
            let proof = try serverProof(answering: request, on: connection, secret: admission.secret)
            var content = BootstrapResponse.Content.member(
                cluster: exchange.member.clusterID, isTestCopy: exchange.member.isTestCopy)
            if let address = request.address, !exchange.member.isAddressOfCluster(address) {
                content = .notAdmitted(
                    reason: "the member that responds at \(address) belongs to a cluster without that address; wait if "
                        + "a DNS record is stale, or use an address from that cluster's --advertise or --service-address"
                )
            } else if let name = request.joiningName {
                content = await admission.admit(
                    name, from: connection.peerAddress?.description, through: exchange.member)
            }
            return .sync(BootstrapResponse(proof: proof, content: content).json)
        }
    ]

    /// Throws unless the client has proved on this connection that it knows the secret.
    static func serverProof(
        answering request: BootstrapRequest, on connection: ConnectionInfo, secret: ClusterSecret
    ) throws(Problem) -> [UInt8] {
        guard let binding = connection.channelBinding,
            secret.accepts(request.proof, from: .client, channelBinding: binding)
        else { throw refusal }
        return secret.proof(as: .server, channelBinding: binding)
    }

    /// The same whether or not this member has a secret.
    private static let refusal = Problem(
        .forbidden, "not authorized: the proof does not match a cluster secret of this member")

    private static let document = EndpointDocument(
        id: "bootstrapCluster", tag: .cluster, access: .proof(.clusterSecret), availability: .whileJoining,
        result: BootstrapResultFields.schema,
        summary:
            "Report this member's cluster, or create a join token (used internally by members with --cluster-secret-file)",
        body: BootstrapRequestFields.requestProperties, unknownMembers: .ignored, statuses: [200, 403, 429],
        exceptions: [.effect: "It takes no access away.", .retry: "It is internal, and is safe to repeat."])
}
