import Cluster
import JOSE
import Raft
import Tokens
import TrustStore

/// Carries out one `POST /1.0/access/revoke`.
struct AccessRevocationRun {
    private let request: AccessRevocationRequest
    private let exchange: Exchange
    private var run: RevocationRun

    init(_ request: AccessRevocationRequest, _ exchange: Exchange) throws(Problem) {
        self.request = request
        self.exchange = exchange
        run = try RevocationRun(
            AccessRevocation(
                of: .holder(request.holder), extent: request.extent, since: request.since, reason: request.reason),
            exchange)
    }

    static let schema: Schema = .component(
        "AccessRevocationResult", "The result of revoking an owner's access.",
        RevocationEffect.properties + [
            .required("of", .string),
            .required("complete", .boolean, "If false, repeat the request."),
            .required("revoked", .array(AccessReport.itemSchema)),
            .required("remaining", .array(AccessReport.itemSchema)),
            .required("revoked_count", .integer), .required("remaining_count", .integer),
            .required("warnings", .strings),
        ] + PlanReport.stillWorksProperties)

    mutating func perform() async throws(Problem) -> JSON {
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

        var answer = await RevocationEffect.json(
            id: run.revocationID ?? String(index.rawValue), index: index, waitsEverywhere: request.waitsEverywhere,
            at: exchange.member)
        let state = exchange.member.view.state
        answer["of"] = .string(request.holder)
        answer["complete"] = .bool(!remaining.contains(where: run.revocation.includes))
        answer["revoked"] = AccessReport.json(of: revoked.map(\.afterRevocation), in: state)
        answer["revoked_count"] = .integer(Int64(revoked.count))
        answer["remaining"] = AccessReport.json(of: remaining, in: state)
        answer["remaining_count"] = .integer(Int64(remaining.count))
        let plan: RevocationPlan = try await run.plan(isApplied: true)
        answer["warnings"] = .strings(warnings(before: before, remaining: remaining) + advice + plan.warnings)
        PlanReport.add(plan.stillWorks, as: "still_works", to: &answer)
        return .object(answer)
    }

    private func currentItems() async throws(Problem) -> [AccessItem] {
        try await run.evaluate { $0.graph(in: $1, at: $2).items }
    }

    private func warnings(before: [AccessItem], remaining: [AccessItem]) -> [String] {
        var warnings: [String] = []
        if request.extent != .descendants, !before.contains(where: { !$0.isMade }) {
            warnings.append(AccessReport.unknownHolderWarning(request.holder))
        }
        guard request.extent != .own else { return warnings }
        let untraced = AccessReport.untracedWarning(
            since: request.since, in: exchange.member.view.tokens, at: exchange.member.time.roughSeconds)
        if let untraced { warnings.append(untraced) }
        if remaining.contains(where: \.kind.isShared) { warnings.append(AccessReport.sharedItemsWarning) }
        return warnings
    }
}
