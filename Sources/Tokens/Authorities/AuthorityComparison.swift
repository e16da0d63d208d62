internal import Crypto
internal import HashTreeCollections
internal import TrustStore

/// Decides what a change means for one CA certificate that is trusted afterwards. It reports, in this order:
///
/// 1. Clients that were rejected are accepted again.
/// 2. A new CA has the name of one that was revoked and removed.
/// 3. The CA has a problem.
/// 4. Its CRL is no longer fetched.
/// 5. Its CRL is deleted, or its CRL for CA certificates is replaced by another kind.
/// 6. Its clients have less access.
/// 7. Its new CRL undoes revocations.
/// 8. Its new CRL omits revocations that stay in effect.
/// 9. A new limit applies to its clients.
/// 10. An intermediate below it takes a stricter policy from a trusted CA with the same subject.
struct AuthorityComparison {
    /// The status of this certificate before the change, or else of another certificate of the CA. Nil for a new CA.
    let old: AuthorityStatus?
    let new: AuthorityStatus
    let before: TokenView
    let after: TokenView
    /// Whether the request names this certificate.
    let isSubject: Bool
    let now: Int64

    /// This is not among the effects, because rule 3 reports its cause.
    var stopsClients: Bool { old?.acceptsClients == true && !new.acceptsClients }

    var effects: [AuthorityEffect] {
        var effects: [AuthorityEffect?] = [acceptedAgain, revokedNamesake]
        effects += problems
        effects += [fetchingStopped, listDeleted, listForAuthoritiesReplaced]
        // Rules 6 to 10 concern all certificates of the CA, so only the one whose settings apply reports them.
        let isDeciding: Bool = new.acceptsClients && new.record == new.deciding
        if isDeciding {
            effects += [lostAccess, undoneRevocations, retainedRevocations]
            effects += newLimits
            effects += stoppedIntermediates
        }
        return effects.compactMap(\.self)
    }

    /// Rule 1.
    private var acceptedAgain: AuthorityEffect? {
        old?.acceptsClients == false && new.acceptsClients ? .acceptedAgain : nil
    }

    /// Rule 2. The cluster keeps only the name of such a CA, so it cannot compare the keys.
    private var revokedNamesake: AuthorityEffect? {
        guard old == nil, new.acceptsClients else { return nil }
        guard let name: String = after.keys.authorities.certificate(new.record.fingerprint)?.issuerName else {
            return nil
        }
        let isRevoked: Bool = after.state.broadRevocations[RevocationTarget.name(ofFormerAuthority: name)] != nil
        return isRevoked ? .hasRevokedNamesake : nil
    }

    /// Rule 3. A certificate that the change adds, names or affects reports all its problems. Any other certificate
    /// reports only the kinds of problem that it did not have before.
    private var problems: [AuthorityEffect] {
        let all: [AuthorityEffect] = new.problems.map(AuthorityEffect.problem)
        guard let old else { return all }
        let isAffected: Bool = old.record != new.record || old.obstacle != new.obstacle || old.standing != new.standing
        if isSubject || isAffected { return all }

        let knownKinds: [AuthorityProblem.Kind] = old.problems.map(\.kind)
        return new.problems.filter { !knownKinds.contains($0.kind) }.map(AuthorityEffect.problem)
    }

    /// Rule 4.
    private var fetchingStopped: AuthorityEffect? { old?.source != nil && new.source == nil ? .fetchingStopped : nil }

    /// Rule 5.
    private var listDeleted: AuthorityEffect? { old?.list != nil && new.list == nil ? .listDeleted : nil }

    /// Rule 5.
    private var listForAuthoritiesReplaced: AuthorityEffect? {
        let wasForAuthorities: Bool = old?.list?.contents.isForAuthoritiesOnly == true
        return wasForAuthorities && new.list?.contents.isForAuthoritiesOnly == false ? .listForAuthoritiesReplaced : nil
    }

    /// Rule 6.
    private var lostAccess: AuthorityEffect? {
        guard let old else { return nil }
        let oldAccess = ClientAccess(of: old.deciding)
        let newAccess = ClientAccess(of: new.deciding)
        return newAccess.includes(oldAccess) ? nil : .lostAccess(old: oldAccess, new: newAccess)
    }

    /// Rule 7. The cluster does not know the clients without a trust store entry, so it can only count them.
    private var undoneRevocations: AuthorityEffect? {
        guard let list: RevocationListRecord = new.list else { return nil }
        let earlier: [RevocationListRecord] =
            before.authority(new.issuer).activeLists + before.authority(new.issuer).retainedLists
        let deleted: [RevocationListRecord] = earlier.filter { after.state.revocationLists[$0.id] == nil }
        guard !deleted.isEmpty else { return nil }
        let wasListed: [PackedSerials] = deleted.reduce([]) { $0.union(before.state.serials(of: $1).groups) }
        let count: Int = countOf(wasListed, omittedBy: list)
        return count > 0 ? .undoneRevocations(count: count) : nil
    }

    /// Rule 8. The change has retained a CRL that was active.
    private var retainedRevocations: AuthorityEffect? {
        guard let list: RevocationListRecord = new.list else { return nil }
        let stillStored: [RevocationListRecord] = before.authority(new.issuer).activeLists.compactMap {
            after.state.revocationLists[$0.id]
        }
        guard let retained = stillStored.first(where: { $0.retainedFor != nil && $0.state != .lost }) else {
            return nil
        }
        let count: Int = countOf(after.state.serials(of: retained).groups, omittedBy: list)
        return count > 0 ? .retainedRevocations(count: count, newList: list.contents) : nil
    }

    /// Rule 9.
    private var newLimits: [AuthorityEffect] {
        let known: [AuthorityLimit] = old?.limits ?? []
        let added: [AuthorityLimit] = new.limits.filter { limit in !known.contains { $0.detail == limit.detail } }
        return added.filter { !$0.concernsOnlyChanges || old?.acceptsClients == true }.map(AuthorityEffect.newLimit)
    }

    /// Rule 10.
    private var stoppedIntermediates: [AuthorityEffect] {
        SentIntermediate.stopped(below: new.issuer, from: before, to: after, at: now).compactMap { intermediate in
            let fingerprint: String = intermediate.namesake.fingerprint
            let view: TokenView = after.state.authorities[fingerprint] == nil ? before : after
            return view.state.authorities[fingerprint].map {
                .stoppedIntermediates(namesake: AuthorityWords(in: view, at: now).label(of: $0))
            }
        }
    }

    private func countOf(_ serials: [PackedSerials], omittedBy list: RevocationListRecord) -> Int {
        serials.subtracting(after.state.serials(of: list).groups).serialCount
    }
}
