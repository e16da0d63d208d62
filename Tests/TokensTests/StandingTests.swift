import Crypto
import FoundationEssentials
import HashTreeCollections
import JOSE
import TestTraits
import Testing
import TrustStore

@testable import Tokens

/// The verifier is the only judge here. A token works if it is accepted, and has ended if it is still rejected after
/// everything that can block it has been lifted.
@Suite("Every view of a credential agrees with its verification")
struct StandingTests {
    private static let isLong = ProcessInfo.processInfo.environment["CREDENCE_LONG_TESTS"] != nil
    private static let seeds: Range<UInt64> = isLong ? 0..<200 : 0..<16
    private static let stepsCount = 40

    /// What the verifier says about a token, now and after everything is unblocked.
    private struct Truth {
        let token: StandingHistory.Token
        let record: NamedTokenRecord
        let reason: RejectionReason?
        let hasEnded: Bool
    }

    private func truths(in history: StandingHistory) throws -> [Truth] {
        var unblocked = history
        unblocked.unblockAll()
        return try history.tokens.map { token in
            Truth(
                token: token, record: try #require(history.view.state.namedTokens[token.id]),
                reason: history.verify(token).reason, hasEnded: unblocked.verify(token).accepted == nil)
        }
    }

    private func forEachState(every steps: Int, _ check: (StandingHistory, [Truth], Comment) throws -> Void) throws {
        let key = try TestKeys.make(.es256)
        let certificate = try World.Client(.es256).certificate
        for seed in Self.seeds {
            var history = StandingHistory(seed: seed, key: key, certificate: certificate)
            for _ in 0..<4 { try history.issue() }
            for step in 1...Self.stepsCount {
                try history.step()
                guard step.isMultiple(of: steps) else { continue }
                try check(history, try truths(in: history), "seed \(seed), step \(step): \(history.log)")
            }
        }
    }

    @Test("lists, status lists, matches and explanations show what verification decides", .slow)
    func views() throws {
        var seen: Set<CredentialStanding> = []
        try forEachState(every: 4) { history, truths, context in
            let view = history.view
            let now = history.now
            let bits = StatusList.bits(0, in: view, at: now)
            let resolver = Resolver(in: view, at: now)
            let listed = AccessGraph(of: .holder("backend"), in: view, at: now).items
            for truth in truths {
                let record = truth.record
                let standing = view.standing(of: record, at: now)
                seen.insert(standing)
                #expect((standing == .works) == (truth.reason == nil), context)
                #expect(standing.hasEnded == truth.hasEnded, context)
                #expect(standing.obstacle == (truth.hasEnded ? nil : truth.reason), context)

                let status = TokenStatus(of: record, in: view, at: now)
                #expect((status == .active) == (truth.reason == nil), context)
                #expect(status != .revoked || truth.hasEnded, context)
                #expect(listed.first { $0.id == record.id }?.standing == standing, context)
                #expect(resolver.resolve(record.id).map(\.standing) == [standing], context)
                // The secret of a retired key cannot be recognized.
                #expect(resolver.secrets(among: [truth.token.text]).allSatisfy { $0.standing == standing }, context)

                let expectation = Expectation(clientCertificateThumbprint: truth.token.boundTo)
                let explanation = TokenExplainer.explain(
                    Array(truth.token.text.utf8), in: view, now: now, expecting: expectation)
                #expect(explanation.reason == truth.reason, context)
                if record.apiKey == nil {
                    let isSet = bits[Int(record.statusIndex / 8)] & (1 << UInt8(record.statusIndex % 8)) != 0
                    #expect(isSet == (truth.reason != nil), context)
                } else {
                    // The state machine has its own copy of the rule, because its results are replicated.
                    #expect(view.state.isRevoked(apiKey: record) == truth.hasEnded, context)
                }
            }
        }
        let blocked: [RejectionReason] = [.expired, .keyDisabled, .subjectSuspended, .roleChanged, .insufficientScope]
        #expect(seen == Set([.works, .expired, .revoked] + blocked.map(CredentialStanding.blocked)))
    }

    @Test("a plan lists every token that can work again, and the revocation ends it", .slow)
    func plans() throws {
        try forEachState(every: 20) { history, truths, context in
            let byID = truths.map { Match.known(.token, id: $0.token.id) }
            for holder in [.holder("a/1"), .holder("backend")] + byID.prefix(4) {
                let revocation = AccessRevocation(of: holder, extent: holder.id == "backend" ? .descendants : .own)
                let meant = truths.filter {
                    !$0.hasEnded && ["backend", $0.token.id, $0.record.subject].contains(holder.id)
                }
                let plan = RevocationPlan(of: revocation, in: history.view, at: history.now)
                #expect(Set(plan.stops.map(\.id)).isSuperset(of: meant.map(\.token.id)), context)
                #expect(meant.isEmpty || !plan.isEnforced, context)

                var after = history
                after.revoke(revocation)
                after.unblockAll()
                #expect(meant.allSatisfy { after.verify($0.token).accepted == nil }, context)
            }
        }
    }

    @Test(
        "previews count the tokens that a change of a role blocks or ends, including those that are blocked already",
        .slow)
    func previews() throws {
        var blockedCount = 0
        try forEachState(every: 10) { history, truths, context in
            guard var narrowed = history.view.state.roles[StandingHistory.roleID] else { return }
            let wasNarrow = narrowed.limits.scopes == ["s:r"]
            narrowed.limits = StandingHistory.limits(scopes: ["s:r"])

            var removed = history
            removed.apply(RemoveRole(name: "shop"))
            let ended = zip(truths, try self.truths(in: removed)).filter { !$0.hasEnded && $1.hasEnded }.map(\.0)
            blockedCount += ended.count { $0.reason != nil }
            expectCounts(ended, becoming: nil, from: history, to: removed, context)

            var changed = history
            changed.apply(PutRole(name: "shop", newID: nil, limits: narrowed.limits))
            let exceeding = ended.filter { !wasNarrow && $0.record.scopes != ["s:r"] }
            expectCounts(exceeding, becoming: narrowed, from: history, to: changed, context)
        }
        #expect(blockedCount > 10)
    }

    private func expectCounts(
        _ lost: [Truth], becoming role: RoleRecord?, from before: StandingHistory, to after: StandingHistory,
        _ context: Comment
    ) {
        let loss = CredentialLoss(from: before.view, to: after.view, at: before.now)
        #expect(loss.apiKeyCount == lost.count { $0.record.apiKey != nil }, context)
        #expect(loss.tokenCount == lost.count { $0.record.apiKey == nil }, context)
        #expect(loss.blockedCount == lost.count { $0.reason != nil }, context)
        let effect = RoleEffect(
            ofRole: StandingHistory.roleID, becoming: role, from: before.view,
            tokens: before.view.state.tokens(issuedThrough: [StandingHistory.roleID]), at: before.now)
        // A token from an exchange names the role in a claim, and is not in the role's index.
        #expect(effect.tokenCount == lost.count { $0.record.roleID != nil }, context)
    }

    @Test("a certificate is listed as working only while it is accepted", arguments: [-200, 0, 200])
    func certificates(offset: Int64) throws {
        let certificate = try World.Client(.es256, validity: World.now + 100...World.now + 300).certificate
        var history = StandingHistory(seed: 0, key: try TestKeys.make(.es256), certificate: certificate)
        let now = World.now + 200 + offset
        func listed() -> CredentialStanding? {
            AccessGraph(of: .holder("c"), in: history.view, at: now).items.first?.standing
        }

        let isAccepted = history.view.power(of: certificate, sent: [], at: now).rank > 0
        #expect(isAccepted == (offset == 0) && (listed() == .works) == isAccepted)
        #expect(listed()?.hasEnded == (offset > 0))
        history.apply(Revoke(.certificate(fingerprint: certificate.fingerprint), reason: nil))
        #expect(listed() == .revoked)
    }
}
