internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// Decides what a change means for one CA certificate that is trusted afterwards. It reports, in this order:
///
/// 1. Clients that were rejected are accepted again.
/// 2. The CA has a problem.
/// 3. Its CRL is no longer fetched.
/// 4. Its clients have less access.
/// 5. Its new CRL omits revocations, which stay in effect.
/// 6. A new limit applies to its clients.
/// 7. An intermediate below it takes a stricter policy from a trusted CA with the same subject.
struct AuthorityComparison {
    /// The status of this certificate before the change, or else of another certificate of the CA. Nil for a new CA.
    let old: AuthorityStatus?
    let new: AuthorityStatus
    let before: TokenView
    let after: TokenView
    /// Whether the request names this certificate.
    let isSubject: Bool
    let now: Int64

    /// Each text follows the name of the CA.
    var effects: [AuthorityWarning] {
        var effects: [AuthorityWarning] = []
        // Rule 1.
        if old?.acceptsClients == false, new.acceptsClients { effects.append(.note("its clients are accepted again.")) }
        // Rule 2.
        effects += problems.map { AuthorityWarning("\($0.detail). \($0.advice)", problem: $0.kind) }
        // Rule 3.
        if old?.source != nil, new.source == nil { effects.append(AuthorityWarning("its CRL is no longer fetched.")) }

        // The other rules concern all certificates of the CA, so only the one whose settings apply reports them.
        guard new.acceptsClients, new.record == new.deciding else { return effects }
        // Rule 4.
        let access = ClientAccess(of: new.deciding)
        if let oldAccess = old.map({ ClientAccess(of: $0.deciding) }), !access.includes(oldAccess) {
            effects.append(AuthorityWarning("its clients have \(access), instead of \(oldAccess)."))
        }
        // Rule 5.
        let keptCount: Int64 = (new.list?.keptCount ?? 0) - (old?.list?.keptCount ?? 0)
        if keptCount > 0 {
            effects.append(
                .note("the cluster keeps \(AuthorityWords.count(Int(keptCount), "revocation")) that the new CRL omits.")
            )
        }
        return effects + newLimits + stoppedIntermediates
    }

    /// A certificate that the change adds, names or affects reports all its problems. Any other certificate reports only
    /// the kinds of problem that it did not have before.
    private var problems: [AuthorityProblem] {
        guard let old, !isSubject else { return new.problems }
        let isAffected: Bool = old.record != new.record || old.obstacle != new.obstacle || old.standing != new.standing
        return new.problems.filter { isAffected || !old.problems.map(\.kind).contains($0.kind) }
    }

    /// Rule 6.
    private var newLimits: [AuthorityWarning] {
        let known: [String] = old?.limits.map(\.detail) ?? []
        let added: [AuthorityLimit] = new.limits.filter {
            !known.contains($0.detail) && (!$0.concernsOnlyChanges || old?.acceptsClients == true)
        }
        return added.map { .note($0.advice.isEmpty ? "\($0.detail)." : "\($0.detail). \($0.advice)") }
    }

    /// Rule 7.
    private var stoppedIntermediates: [AuthorityWarning] {
        SentIntermediate.stopped(below: new.issuer, from: before, to: after, at: now).compactMap { intermediate in
            let fingerprint: String = intermediate.namesake.fingerprint
            let view: TokenView = after.state.authorities[fingerprint] == nil ? before : after
            guard let namesake: AuthorityRecord = view.state.authorities[fingerprint] else { return nil }
            return .note(
                "clients of untrusted intermediate CAs with the subject of CA \(AuthorityWords(in: view, at: now).label(of: namesake)) "
                    + "are now rejected for lack of a CRL. Check a client with `credence trust explain FILE`.")
        }
    }
}
