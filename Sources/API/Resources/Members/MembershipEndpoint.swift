import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Notation
import Raft
import TrustStore

/// Lets a verifier recognize the cluster that it joins, and tells an ephemeral one whether it was forgotten.
enum MembershipEndpoint {
    static let endpoint: Endpoint = .getWaiting(
        "/1.0/cluster/join",
        EndpointDocument(
            id: "getMembership", tag: .cluster, access: .open, result: MembershipFields.schema,
            summary: "Check whether a member ID belongs to the cluster (used internally by ephemeral verifiers)",
            query: [
                EndpointDocument.Parameter(name: "member", schema: .string, summary: "A member ID."),
                EndpointDocument.Parameter(
                    name: "test_copy", schema: .string, summary: "The ID of the test copy that the member belongs to."),
            ],
            statuses: [200, 429]), respond)

    private static func respond(_ exchange: Exchange) async throws -> Answer {
        var body = Body<MembershipFields> {
            // The endorsements link each previous cluster CA to the next one.
            $0.endorsements = exchange.state.cluster?.endorsements.map(Base64.encode) ?? []
            $0.rebuilds = RebuildHistory(of: exchange.state).texts
            $0.testCopy = exchange.state.cluster?.testCopyID
        }
        guard let text: String = try exchange.query.value("member") else { return .sync(body.json) }
        guard let id = MemberID(text) else {
            throw Problem.badRequest("query parameter member must be 32 hexadecimal digits")
        }
        // A verifier of the original must not conclude that it was forgotten.
        guard exchange.member.isSameCopy(as: try exchange.query.value("test_copy")) else { return .sync(body.json) }
        if exchange.state.members[id] == nil {
            try exchange.limitStrangers()
            // It may have joined through another member a moment ago.
            try await exchange.member.readBarrier()
        }
        body.isMember = exchange.member.view.state.members[id] != nil
        return .sync(body.json)
    }
}
