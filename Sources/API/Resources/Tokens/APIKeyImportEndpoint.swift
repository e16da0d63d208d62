import Bodies
import Cluster
import HTTP
import HTTPTypes
import Tokens
import TrustStore

/// Stores the API keys of another system by their hashes, and corrects keys that were imported before.
enum APIKeyImportEndpoint {
    static let all: [Endpoint] = [
        Endpoint.waiting(.post, "/1.0/tokens/import", document, respond)
            .acceptingLongBodies(APIKeyImportFields.bodyBytesMax)
    ]

    private static let document = EndpointDocument(
        id: "importAPIKeys", tag: .tokens, access: .admin, result: APIKeyImportResultFields.schema,
        summary: "Import the hashes of up to \(APIKeyImportFields.keysMax) API keys. Repeating the request is safe",
        body: APIKeyImportFields.requestProperties, statuses: [200, 400, 409],
        effect: .inHandler)

    private static func respond(_ exchange: Exchange) async throws(Problem) -> Answer {
        if let earlier: [String] = try await exchange.earlierResult() {
            return try await respondToRetry(counts: earlier.compactMap { Int64($0) }, exchange)
        }
        let view: TokenView = try await exchange.latestView()
        var plan: ImportPlan = try await exchange.offLoop {
            try ImportPlan(
                exchange.body(APIKeyImportFields.self), in: view.state,
                at: exchange.member.time.roughSeconds)
        }
        guard !plan.isDryRun else { return .sync(plan.result.json) }
        if plan.result.unappliedSecrets != nil {
            throw .conflict(
                "nothing of this request was imported, because a secret cannot be applied (in the API, each option is a field): \(plan.result.differences?.first ?? "")"
            )
        }
        if plan.updates, !plan.isLatest, plan.result.gainingAccess != nil {
            throw .conflict(
                "nothing of this request was imported, because a key would gain access that an edit may have removed; if the entries are current, pass --latest (\"latest\": true): \(plan.result.differences?.first ?? "")"
            )
        }

        do throws(Problem) {
            for part in ImportAPIKeys.parts(of: plan.new, roleID: plan.role?.id) {
                let committed: Committed = try await exchange.propose(part: part)
                plan.addCounts(of: committed.result)
            }
            for part in ImportKeyRotations.parts(of: plan.rotations) { _ = try await exchange.propose(part: part) }
            for part in plan.corrections { _ = try await exchange.propose(part: part) }
        } catch {
            var problem: Problem = error
            if plan.result.imported > 0 {
                problem.message += "; \(plan.result.imported) keys of this request were imported before that"
            }
            throw problem
        }
        var result: Body<APIKeyImportResultFields> = plan.result
        let counts: [Int64?] = [result.imported, result.alreadyStored, result.revoked, result.expired, result.updated]
        await exchange.noteCompletion(counts.compactMap(\.self).map(String.init))
        // Every import waits as `plan.wait` requests, but only one that can take access away reports the result
        // unless the query asks for it. Released clients fail on a report that is false.
        let effect: Body<ChangeEffectFields> = await exchange.effect(wait: plan.wait, default: .everywhere)
        if plan.updates || !plan.rotations.isEmpty || exchange.query.wait != nil { result.effect = effect }
        return Answer.sync(result.json).noting(Notice.roleCanReverseEdit, if: plan.isReversibleByRole)
            .noting(Notice.splitKeys, if: plan.splitsKeys)
    }

    /// - Parameter counts: What `respond` has noted, in the same order.
    private static func respondToRetry(counts: [Int64], _ exchange: Exchange) async throws(Problem) -> Answer {
        let wait: String? = try await exchange.offLoop { try exchange.body(APIKeyImportFields.self).wait }
        var remaining: ArraySlice<Int64> = counts[...]
        var result = Body<APIKeyImportResultFields>()
        result.imported = remaining.popFirst() ?? 0
        result.alreadyStored = remaining.popFirst() ?? 0
        result.revoked = remaining.popFirst() ?? 0
        result.expired = remaining.popFirst() ?? 0
        if let updated: Int64 = remaining.popFirst() { result.updated = updated }
        result.effect = await exchange.effect(wait: wait, default: .everywhere)
        return Answer.sync(result.json).noting(Notice.repeatedRequest)
    }
}
