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
        // A verifier that the operator names is known to have stopped. Any other may only have lost its voters.
        let remaining: [RemovedMemberRecord] = members.filter {
            request.names == nil && mayServeAlone($0, in: exchange.state)
        }
        let gone: [RemovedMemberRecord] = members.filter { member in !remaining.contains { $0.id == member.id } }
        let stopped: [MemberID] = gone.filter(\.mayBeRunning).map(\.id)
        if !stopped.isEmpty { _ = try await exchange.propose(SettlePreviousMembers(stopped, haveStopped: true)) }
        if request.discardRevocations, !members.isEmpty {
            // Revocations cannot be discarded alone. The operator agrees to lose every entry that only these members have.
            _ = try await exchange.propose(
                SettlePreviousMembers(members.map(\.id), discardThrough: SettlePreviousMembers.allEntries))
        }
        return Body {
            $0.names = Set(gone.map(\.name)).sorted()
            if !remaining.isEmpty { $0.remaining = Set(remaining.map(\.name)).sorted() }
        }
    }

    /// True for a verifier that may keep accepting tokens after its voters have stopped. It has the staleness policy from
    /// before the rebuild, which is unknown if the policy has been changed since.
    static func mayServeAlone(_ record: RemovedMemberRecord, in state: TrustState) -> Bool {
        guard record.mayBeRunning, record.isPermanentVerifier else { return false }
        let hasOlderPolicy: Bool = (state.cluster?.freshnessSince ?? .zero) > record.index
        return hasOlderPolicy || record.servesWhenStale == true || state.settings.stalenessPolicy != .refuse
    }
}
