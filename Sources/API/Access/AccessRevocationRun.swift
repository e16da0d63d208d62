import Bodies
import Cluster
import JOSE
import Raft
import Tokens
import TrustStore

/// Carries out one `POST /1.0/access/revoke`.
struct AccessRevocationRun {
    private let request: Body<AccessRevocationRequestFields>
    private let exchange: Exchange
    private var run: RevocationRun

    init(_ request: Body<AccessRevocationRequestFields>, _ exchange: Exchange) throws(Problem) {
        self.request = request
        self.exchange = exchange
        let extent: AccessRevocation.Extent =
            request.onlyDescendants ? .descendants : request.withDescendants ? .ownAndDescendants : .own
        guard request.since == nil || extent != .own else {
            throw request.problem(\.since, "requires with_descendants")
        }
        run = try RevocationRun(
            AccessRevocation(
                of: .holder(request.of), extent: extent, since: request.since ?? 0, reason: request.reason), exchange)
    }

    mutating func perform() async throws(Problem) -> Body<AccessRevocationResultFields> {
        do throws(ProposeError) { try await exchange.member.readBarrier() } catch { throw Problem(error) }
        let before = try await currentItems()
        let advice: [String] = try await run.evaluate {
            $0.extent == .descendants ? [] : Resolver(in: $1, at: $2).warnings(forSubject: $0.holder.id)
        }
        try await run.perform()
        var revoked: [AccessItem] = run.revoked
        let index = exchange.member.view.index
        let remaining = try await currentItems().filter { $0.standing == .works }
        // Tokens that were revoked by subject or by trace had no change of their own.
        let listed = Set((remaining + revoked).map(\.id))
        revoked += before.filter { $0.standing == .works && $0.kind == .token && !listed.contains($0.id) }

        var answer = Body<AccessRevocationResultFields>()
        answer.effect = await RevocationEffect.report(
            id: run.revocationID ?? String(index.rawValue), index: index, waitsEverywhere: request.wait == "everywhere",
            at: exchange.member)
        let state = exchange.member.view.state
        answer.of = request.of
        answer.complete = !remaining.contains(where: run.revocation.includes)
        answer.revoked = AccessReport.list(revoked.map(\.afterRevocation), in: state)
        answer.revokedCount = Int64(revoked.count)
        answer.remaining = AccessReport.list(remaining, in: state)
        answer.remainingCount = Int64(remaining.count)
        let plan: RevocationPlan = try await run.plan(isApplied: true)
        answer.warnings = warnings(before: before, remaining: remaining) + advice + plan.warnings
        answer.remainder = PlanReport.remainder(plan.stillWorks)
        return answer
    }

    private func currentItems() async throws(Problem) -> [AccessItem] {
        try await run.evaluate { $0.graph(in: $1, at: $2).items }
    }

    private func warnings(before: [AccessItem], remaining: [AccessItem]) -> [String] {
        var warnings: [String] = []
        if run.revocation.extent != .descendants, !before.contains(where: { !$0.isMade }) {
            warnings.append(AccessReport.unknownHolderWarning(request.of))
        }
        guard run.revocation.extent != .own else { return warnings }
        let untraced = AccessReport.untracedWarning(
            since: request.since ?? 0, in: exchange.member.view.tokens, at: exchange.member.time.roughSeconds)
        if let untraced { warnings.append(untraced) }
        if remaining.contains(where: \.kind.isShared) { warnings.append(AccessReport.sharedItemsWarning) }
        return warnings
    }
}
