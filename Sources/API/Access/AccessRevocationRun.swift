import Cluster
import JOSE
import Raft
import Tokens
import TrustStore

/// Carries out one `POST /1.0/access/revoke`. It runs to its end even if it revokes the caller's own credential.
struct AccessRevocationRun {
    /// Bounds the duration of one request. The client repeats the request for the rest.
    static let itemChangesMax = 500
    private static let roundsMax = 10

    private let request: AccessRevocationRequest
    private let exchange: Exchange
    private var plan: AccessRevocation
    private var revoked: [AccessItem] = []
    private var itemChangesCount = 0
    /// The id of the first revocation that is not of a stored item.
    private var revocationID: String?

    init(_ request: AccessRevocationRequest, _ exchange: Exchange) throws(Problem) {
        guard request.since <= exchange.member.time.roughSeconds else {
            throw .field("since", "is in the future, so nothing was revoked")
        }
        self.request = request
        self.exchange = exchange
        plan = AccessRevocation(
            of: request.holder, extent: request.extent, since: request.since, reason: request.reason)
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
        ])

    mutating func perform() async throws(Problem) -> JSON {
        do throws(ProposeError) { try await exchange.member.readBarrier() } catch { throw Problem(error) }
        let before = try await currentItems()
        for _ in 0..<Self.roundsMax where itemChangesCount < Self.itemChangesMax {
            let actions = try await nextRound()
            if actions.isEmpty { break }
            for action in actions where action.items.isEmpty || itemChangesCount < Self.itemChangesMax {
                try await apply(action)
            }
        }
        let index = exchange.member.view.index
        let remaining = try await currentItems().filter { $0.standing == .works }
        // Tokens that were revoked by subject or by trace had no change of their own.
        let listed = Set((remaining + revoked).map(\.id))
        revoked += before.filter { $0.standing == .works && $0.kind == .token && !listed.contains($0.id) }

        var answer = await RevocationEffect.json(
            id: revocationID ?? String(index.rawValue), index: index, waitsEverywhere: request.waitsEverywhere,
            at: exchange.member)
        let state = exchange.member.view.state
        answer["of"] = .string(request.holder)
        answer["complete"] = .bool(!remaining.contains(where: plan.includes))
        answer["revoked"] = AccessReport.json(of: revoked.map(\.afterRevocation), in: state)
        answer["revoked_count"] = .integer(Int64(revoked.count))
        answer["remaining"] = AccessReport.json(of: remaining, in: state)
        answer["remaining_count"] = .integer(Int64(remaining.count))
        answer["warnings"] = .strings(warnings(before: before, remaining: remaining))
        return .object(answer)
    }

    private func currentItems() async throws(Problem) -> [AccessItem] {
        let (plan, view, now) = (plan, exchange.member.view.tokens, exchange.member.time.roughSeconds)
        return try await exchange.offLoop { plan.graph(in: view, at: now).items }
    }

    private mutating func nextRound() async throws(Problem) -> [AccessRevocation.Action] {
        let (current, view, now) = (plan, exchange.member.view.tokens, exchange.member.time.roughSeconds)
        let (next, actions) = try await exchange.offLoop {
            var next = current
            let actions = next.nextRound(in: view, at: now)
            return (next, actions)
        }
        plan = next
        return actions
    }

    private mutating func apply(_ action: AccessRevocation.Action) async throws(Problem) {
        if !action.items.isEmpty { itemChangesCount += 1 }
        do throws(ProposeError) {
            let committed = try await exchange.member.propose(action.change, by: exchange.actor)
            if action.items.isEmpty, revocationID == nil { revocationID = committed.result.id }
            revoked += action.items
        } catch .refused(let refusal)
            where [.clientUnknown, .addTokenUnknown, .joinTokenUnknown].contains(refusal.code)
        {
            // It was removed or redeemed meanwhile. The next round finds a certificate that it brought.
        } catch {
            throw Problem(error)
        }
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
