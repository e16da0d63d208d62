import Bodies
import Cluster
import EventLoop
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
        statuses: [200, 404, 409],
        exceptions: [.effect: "It changes no credential."])

    /// A stale verifier finds the successor within a few seconds, if it can reach it.
    private static let reportTimeout: Duration = .seconds(10)

    private static func declare(_ request: Body<PreviousMembersRequestFields>, _ exchange: Exchange)
        async throws(Problem) -> Body<PreviousMembersFields>
    {
        // A request without names applies to all previous members.
        func isDeclared(_ name: String) -> Bool { request.names?.contains(name) ?? true }
        let members: [RemovedMemberRecord] = exchange.state.previousMembers.filter { isDeclared($0.name) }
        let separated: [SecondClusterMember] = exchange.state.secondClusterMembers.filter { isDeclared($0.name) }
        // Nothing shows that such a member has stopped, so the operator must name it.
        let serving: [RemovedMemberRecord] = exchange.state.servingRemovedMembers.filter {
            request.names?.contains($0.name) == true
        }
        let names = Set((members + serving).map(\.name) + separated.map(\.name))
        guard request.names?.allSatisfy(names.contains) ?? true else {
            throw .notFound(
                "not every name belongs to a previous member, so nothing was changed; `credence doctor` lists them")
        }
        // A verifier has no address at which it could be found.
        if !separated.isEmpty || !members.allSatisfy(\.isPermanentVerifier) {
            let search = SecondClusterSearch(for: exchange.member, on: exchange.workspace.loop)
            try requireNone(running: await search.searchNow().filter { isDeclared($0.name) })
        }
        let hasNames: Bool = request.names != nil
        let stopped: [MemberID] = members.filter { $0.mayBeRunning && (hasNames || !$0.mayServeAlone) }.map(\.id)
        // Both lists together may exceed the limit of one change.
        var changes: [any Change] = [stopped + serving.map(\.id), separated.map(\.id)].filter { !$0.isEmpty }.map {
            SettlePreviousMembers($0, haveStopped: true)
        }
        if request.discardRevocations, !members.isEmpty {
            // Revocations cannot be discarded alone. The operator agrees to lose every entry that only these members have.
            changes.append(SettlePreviousMembers(members.map(\.id), discardThrough: SettlePreviousMembers.allEntries))
        }
        try await exchange.propose(inOrder: changes)
        var remaining: Set<String> = []
        if !hasNames {
            remaining = await verifiersThatDoNotReport(to: exchange.member)
            // Under the policy `serve`, every removed member is unknown, and no declaration changes that.
            if exchange.state.settings.stalenessPolicy == .refuse {
                remaining.formUnion(exchange.state.servingRemovedMembers.map(\.name))
            }
        }
        return Body {
            $0.names = names.subtracting(remaining).sorted()
            if !remaining.isEmpty { $0.remaining = remaining.sorted() }
        }
    }

    private static func requireNone(running members: [SecondClusterMember]) throws(Problem) {
        guard !members.isEmpty else { return }
        throw .conflict(
            "a second cluster with the same keys is accepting tokens on \(members.listed), so no member was declared "
                + "gone; choose the cluster that continues, stop every member of the other one and keep its data, "
                + "and try again")
    }

    /// Waits for the previous permanent verifiers to report that they have stopped, and returns the names of the others.
    private static func verifiersThatDoNotReport(to member: Member) async -> Set<String> {
        let deadline: ContinuousClock.Instant = .now + reportTimeout
        while true {
            let view: MemberView = member.view
            let names = Set(view.state.previousMembers.filter(\.mayServeAlone).map(\.name))
            let timeLeft: Duration = deadline - .now
            guard !names.isEmpty, timeLeft > .zero else { return names }
            guard (try? await member.waitUntilApplied(view.index.next, timeout: timeLeft)) != nil else { return names }
        }
    }
}

extension RemovedMemberRecord {
    /// True for a verifier that may keep accepting tokens after its voters have stopped. The cluster's own staleness
    /// policy proves nothing, because the rebuild may have lost a change of it.
    var mayServeAlone: Bool { mayBeRunning && isPermanentVerifier }
}
