import Bodies
import Cluster
import JOSE
import Raft
import TrustStore

/// Lets an operator declare that the members from before a restore or a recovery have stopped.
enum PreviousMemberEndpoint {
    static let all: [Endpoint] = [
        .post("/1.0/cluster/declare-gone", document, reading: PreviousMembersRequestFields.self) {
            (exchange, request) async throws(Problem) in
            .sync(try await declare(request, exchange).json)
        }
    ]

    private static let document = EndpointDocument(
        id: "declareMembersGone", tag: .members, access: .admin, result: PreviousMembersFields.schema,
        summary: "Declare that members from before a restore or a recovery no longer accept tokens",
        statuses: [200, 404],
        exceptions: [.effect: "It changes no credential."])

    private static func declare(_ request: Body<PreviousMembersRequestFields>, _ exchange: Exchange)
        async throws(Problem) -> Body<PreviousMembersFields>
    {
        // A request without names applies to all previous members.
        let members: [RemovedMemberRecord] = exchange.state.previousMembers.filter {
            request.names?.contains($0.name) ?? true
        }
        let names: [String] = members.map(\.name)
        guard request.names?.allSatisfy(names.contains) ?? true else {
            throw .notFound(
                "not every name belongs to a previous member, so nothing was changed; `credence doctor` lists them")
        }
        // A member that has stopped can still have revocations that this cluster lacks, so discarding concerns it too.
        let affected: [MemberID] = members.filter { $0.mayBeRunning || request.discardRevocations }.map(\.id)
        if !affected.isEmpty {
            // Revocations cannot be discarded alone. The operator agrees to lose every entry that only these members have.
            let discardThrough = request.discardRevocations ? SettlePreviousMembers.allEntries : .zero
            _ = try await exchange.propose(
                SettlePreviousMembers(affected, haveStopped: true, discardThrough: discardThrough))
        }
        return Body { $0.names = names }
    }
}
