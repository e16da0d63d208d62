import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Notation
import Raft
import TrustStore

/// Lets an ephemeral verifier recognize its cluster, and tells it whether it was forgotten.
enum MembershipEndpoint {
    static let endpoint: Endpoint = .getWaiting(
        "/1.0/cluster/join",
        EndpointDocument(
            id: "getMembership", tag: .cluster, access: .open, result: MembershipFields.schema,
            summary: "Check whether a member ID belongs to the cluster (used internally by ephemeral verifiers)",
            query: [EndpointDocument.Parameter(name: "member", schema: .string, summary: "A member ID.")],
            statuses: [200, 429]), respond)

    private static func respond(_ exchange: Exchange) async throws -> Answer {
        var body = Body<MembershipFields> {
            // The endorsements link each previous cluster CA to the next one.
            $0.endorsements = exchange.state.cluster?.endorsements.map(Base64.encode) ?? []
        }
        guard let text: String = try exchange.query.value("member") else { return .sync(body.json) }
        guard let id = MemberID(text) else {
            throw Problem.badRequest("query parameter member must be 32 hexadecimal digits")
        }
        if exchange.state.members[id] == nil {
            try exchange.limitStrangers()
            // It may have joined through another member a moment ago.
            try await exchange.member.readBarrier()
        }
        body.isMember = exchange.member.view.state.members[id] != nil
        return .sync(body.json)
    }
}
