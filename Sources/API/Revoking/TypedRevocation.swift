import Bodies
import Cluster
import HTTP
import HashTreeCollections
import Intake
import Notation
import Raft
import Tokens
import TrustStore

/// Serves `POST /1.0/revocations`, whose fields name the kind of the target. It revokes only that target, and uses the
/// plan of `POST /1.0/revoke` to report what still works.
struct TypedRevocation: Sendable {
    /// The plan can scan all stored credentials. Programs call this route often, so larger clusters get a warning instead.
    static let credentialsMax: Int = 10_000
    /// A shorter body is read faster than it can be passed to another thread.
    private static let inlineBytesMax: Int = 64 << 10

    private typealias Response = Body<RevocationResultFields>

    private struct ListResult {
        /// The number of tokens that the list has newly revoked.
        let count: Int64
        let index: LogIndex
        /// True if an earlier request with the same `Idempotency-Key` has revoked the list.
        let isRetry: Bool
    }

    private let exchange: Exchange
    private let request: RevocationRequest
    /// The roles that limit the caller. Nil for an administrator.
    private let roles: [RoleRecord]?
    private let pending: TypedRevocationChanges

    static func respond(_ exchange: Exchange) async throws(Problem) -> Answer {
        let isLong: Bool = exchange.request.body.count > inlineBytesMax
        let request: RevocationRequest =
            if isLong { try await exchange.offLoop { try read(exchange) } } else { try read(exchange) }
        let current: Exchange = try await knowingTarget(of: request, exchange)
        if isLong { return try await current.offLoop { try TypedRevocation(request, current) }.perform() }
        return try await TypedRevocation(request, current).perform()
    }

    private static func read(_ exchange: Exchange) throws(Problem) -> RevocationRequest {
        try RevocationRequest(exchange.body(RevocationRequestFields.self))
    }

    /// A member that is behind may lack the key that a request identifies. It must catch up, or fail with 503.
    private static func knowingTarget(of request: RevocationRequest, _ exchange: Exchange) async throws(Problem)
        -> Exchange
    {
        let isStale: Bool = !exchange.member.freshness(of: exchange.view).isFresh
        let mayBeUnknown: Bool
        switch request.subject {
        case .token(let bytes):
            let verdict: Verdict = exchange.member.verify(
                bytes.span, in: exchange.view, expecting: Expectation(), cache: nil, isUse: false)
            mayBeUnknown = if case .rejected(_, nil) = verdict { true } else { false }
        case .tokenID(let text): mayBeUnknown = isStale && !TokenIDText.isStandard(text)
        case .many(let texts): mayBeUnknown = isStale && !texts.allSatisfy(TokenIDText.isStandard)
        case .keyID, .broad: mayBeUnknown = false
        }
        guard mayBeUnknown else { return exchange }
        _ = try await exchange.latestView()
        return exchange.with(view: exchange.member.view)
    }

    private init(_ request: RevocationRequest, _ exchange: Exchange) throws(Problem) {
        self.exchange = exchange
        self.request = request
        roles = RevokeEndpoint.roles(of: exchange)
        try request.requireNoAPIKey(in: exchange.view.tokens)
        if let expiresAt = request.expiresAt, expiresAt <= exchange.member.time.roughSeconds {
            throw .field(
                "expires_at",
                "is in the past (\(RFC3339.text(expiresAt))), so nothing was revoked; give the tokens' expiry time, or omit the field"
            )
        }
        pending = try TypedRevocationChanges.Builder(exchange: exchange, request: request, roles: roles).build()
    }

    // MARK: Committing

    private func perform() async throws(Problem) -> Answer {
        let acting = try await RoleAccess(exchange: exchange).acting(.revoke, making: pending.changes)
        switch pending.target {
        case .tokenList(let tokens):
            return await answer(forList: try await commitList(tokenCount: tokens.ids.count, as: acting))
        case .token(let match, _), .credential(let match):
            return await answer(for: try await commitInOrder(as: acting), match: match)
        case .everything:
            return await answer(for: try await commitInOrder(as: acting), match: nil)
        }
    }

    /// A list can contain names, so a retry must not revoke the tokens that have received these names since.
    private func commitList(tokenCount: Int, as acting: Exchange) async throws(Problem) -> ListResult {
        if let earlier: [String] = try await exchange.earlierResult() {
            let count: Int64 = earlier.first.flatMap { Int64($0) } ?? 0
            return ListResult(count: count, index: exchange.member.view.index, isRetry: true)
        }
        let results: [Committed] = try await commitBatches(tokenCount: tokenCount, as: acting)
        // The result of a batch has a count in place of an ID.
        let count: Int64 = results.reduce(0) { $0 + (Int64($1.result.id) ?? 0) }
        if results.count > 1 { await exchange.noteCompletion([String(count)]) }
        return ListResult(count: count, index: Self.lastIndex(of: results), isRetry: false)
    }

    /// If a list has several batches, they give way to heartbeats and to other changes.
    private func commitBatches(tokenCount: Int, as acting: Exchange) async throws(Problem) -> [Committed] {
        var results: [Committed] = []
        for batch in pending.changes {
            do throws(Problem) {
                if pending.changes.count > 1 {
                    results.append(try await acting.propose(part: batch))
                } else {
                    results.append(try await acting.propose(batch))
                }
            } catch {
                let revokedCount = min(tokenCount, results.count * RevokeTokens.countMax)
                throw error.afterPart(revokedCount, of: tokenCount)
            }
        }
        return results
    }

    /// The idempotency key goes with the last change, so a retry repeats an unfinished request.
    private func commitInOrder(as acting: Exchange) async throws(Problem) -> [Committed] {
        var results: [Committed] = []
        var preparations: [any Change] = pending.changes.dropLast()
        if !preparations.isEmpty, try await exchange.earlierResult() != nil { preparations = [] }
        for change in preparations {
            results.append(try await acting.propose(part: change))
        }
        if let last = pending.changes.last {
            results.append(try await acting.propose(last))
        }
        return results
    }

    // MARK: Responding

    private func answer(forList result: ListResult) async -> Answer {
        var response = await responseWithEffect(id: String(result.index.rawValue), index: result.index)
        response.count = result.count
        response = await checkedOffLoop(response)
        if result.isRetry { response.warnings = (response.warnings ?? []) + [Notice.repeatedRequest] }
        return .created(response.json, location: "/1.0/revocations")
    }

    private func answer(for results: [Committed], match: Match?) async -> Answer {
        let id = results.last?.result.id ?? ""
        var response = await responseWithEffect(id: id, index: Self.lastIndex(of: results))
        if let match, exchange.member.view.tokens.mayHaveDescendants(match) {
            response = await checkedOffLoop(response)
        } else {
            response = checked(response, mayScan: false)
        }
        return .created(response.json, location: "/1.0/revocations/\(id)")
    }

    private static func lastIndex(of results: [Committed]) -> LogIndex { results.map(\.index).max() ?? .zero }

    private func responseWithEffect(id: String, index: LogIndex) async -> Response {
        var wait: PropagationWait = exchange.wait(inBody: request.wait, default: .committed)
        // A caller that asks for both must not get a success while some members still accept the token.
        if case .committed = wait, let inBody = request.wait.flatMap(PropagationWait.init) { wait = inBody }
        var response = Response()
        response.effect = await RevocationEffect.report(
            id: id, index: index, wait: wait, at: exchange.member)
        return response
    }

    /// The revocation is committed, so a busy member must not turn the response into an error.
    private func checkedOffLoop(_ response: Response) async -> Response {
        let scanned = try? await exchange.offLoop { checked(response, mayScan: true) }
        return scanned ?? checked(response, mayScan: false)
    }

    /// Adds what the member's state shows after the revocation.
    private func checked(_ committed: Response, mayScan: Bool) -> Response {
        let view = exchange.member.view.tokens
        let now = exchange.member.time.roughSeconds
        var response = committed
        let remainder: Remainder
        switch pending.target {
        case .tokenList(let tokens):
            response.confirmed = tokens.confirmedCount(in: view)
            response.stored = tokens.storedCount(in: view)
            remainder = Remainder(stillWorks: nil)
        case .token(let match, let tokens):
            response.confirmed = tokens.confirmedCount(in: view)
            let isGivenByID = match.token == nil
            if isGivenByID { response.stored = tokens.storedCount(in: view) }
            remainder = self.remainder(of: match, in: view, at: now, mayScan: mayScan)
        case .credential(let match):
            remainder = self.remainder(of: match, in: view, at: now, mayScan: mayScan)
        case .everything:
            remainder = Remainder(stillWorks: [])
        }
        if let stillWorks = remainder.stillWorks { response.remainder = PlanReport.remainder(stillWorks) }
        response.warnings = pending.warnings + remainder.warnings
        if case .everything = pending.target {
            response.canBeUndone = view.state.broadRevocation(id: response.effect.id)?.canBeWithdrawn ?? false
        }
        return response
    }

    /// What still works after the revocation.
    private struct Remainder {
        /// Nil if that was not checked.
        let stillWorks: [PlanEntry]?
        var warnings: [String] = []
    }

    private func remainder(of match: Match, in view: TokenView, at now: Int64, mayScan: Bool) -> Remainder {
        guard view.mayHaveDescendants(match) else { return Remainder(stillWorks: []) }
        guard mayScan else { return uncheckedRemainder(of: match, because: "is too busy", in: view, at: now) }
        guard view.state.namedTokens.count + view.state.certificates.count <= Self.credentialsMax else {
            return uncheckedRemainder(of: match, because: "stores too many credentials", in: view, at: now)
        }
        let revocation = AccessRevocation(of: match, extent: .own, roles: roles)
        let plan = RevocationPlan(of: revocation, in: view, at: now, isApplied: true)
        var warnings = plan.warnings
        if match.kind == .owner {
            warnings += Resolver(in: view, at: now, roles: roles).warnings(forSubject: match.id)
        }
        return Remainder(stillWorks: plan.stillWorks, warnings: warnings)
    }

    private func uncheckedRemainder(of match: Match, because cause: String, in view: TokenView, at now: Int64)
        -> Remainder
    {
        var warnings: [String] = []
        let isFromClusterCA = view.state.issuedCertificates[match.id] != nil
        if isFromClusterCA, let delay = ClusterListDelay.warning(in: view.state, at: now) { warnings.append(delay) }
        warnings.append("This cluster \(cause) to check here what still works. Use `credence revoke --dry-run`.")
        return Remainder(stillWorks: nil, warnings: warnings)
    }
}

extension TypedRevocationChanges.Tokens {
    /// How many are revoked in this view. An ambiguous text does not count, because it may have meant other tokens.
    fileprivate func confirmedCount(in view: TokenView) -> Int64 {
        Int64(ids.count { view.state.revokedTokens.contains($0) } - ambiguousCount)
    }

    fileprivate func storedCount(in view: TokenView) -> Int64 {
        Int64(ids.count { view.state.namedTokens.contains($0) })
    }
}
