import Bodies
import Cluster
import HTTP
import HTTPTypes
import JOSE

/// Tells a member whether a restore or a recovery has replaced its cluster with this one.
enum SuccessorEndpoint {
    static let all: [Endpoint] = [
        .postJSON(SuccessorRequest.path, document, parsing: SuccessorRequest.init(json:)) {
            (exchange, request) async throws(Problem) in
            try exchange.limitStrangers()
            let binding: [UInt8]? = exchange.request.connection.channelBinding
            guard let response = await exchange.member.respond(to: request, channelBinding: binding) else {
                throw Problem(.forbidden, "not authorized: the proof does not match a member's key")
            }
            return .sync(response.json)
        }
    ]

    private static let document = EndpointDocument(
        id: "findSuccessor", tag: .cluster, access: .proof(.memberKey), availability: .whileJoining,
        result: SuccessorResultFields.schema,
        summary: "Report whether this cluster has replaced the caller's cluster (used internally by members)",
        body: SuccessorRequestFields.requestProperties, unknownMembers: .ignored, statuses: [200, 403, 429],
        exceptions: [.effect: "It changes no credential.", .retry: "It is internal, and is safe to repeat."])
}
