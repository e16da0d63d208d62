internal import HashTreeCollections
internal import JOSE
internal import Notation
package import TrustStore

/// The access of an owner that the suspension of its subject does not reach. It comes from the plan of a revocation.
package struct SuspensionRemainder: Sendable {
    package let stillWorks: [PlanEntry]
    package let warnings: [String]

    /// - Parameters:
    ///   - addresses: The spellings of a person's address that were suspended with the subject.
    ///   - roles: The caller's roles, or nil for an administrator.
    package init(of subject: String, addresses: [String] = [], roles: [RoleRecord]?, in view: TokenView, at now: Int64)
    {
        let subjects: [String] = [subject] + addresses
        let plans: [RevocationPlan] = subjects.map {
            let revocation = AccessRevocation(of: .holder($0), extent: .own, roles: roles)
            return RevocationPlan(of: revocation, in: view, at: now, isApplied: true)
        }
        var seen: Set<[String]> = []
        let entries: [PlanEntry] = plans.flatMap(\.stillWorks).filter {
            seen.insert([$0.kind, $0.id, $0.summary]).inserted
        }
        let planned: [PlanEntry] = entries.compactMap { entry in
            switch AccessItem.Kind(rawValue: entry.kind) {
            case .token: return Self.unlessCovered(token: entry, by: subjects, in: view, at: now)
            case .oauthClient
            where subjects.contains(where: { view.state.oauthClient(withSubject: $0)?.id == entry.id }):
                return nil
            // Others depend on it, so its removal is no advice for an ordinary departure.
            case let kind? where kind.isShared: return PlanEntry(kind: entry.kind, id: entry.id, summary: entry.summary)
            default:
                return entry.kind == Match.Kind.owner.rawValue ? Self.unlessSuspended(owner: entry, in: view) : entry
            }
        }
        let untraced: [PlanEntry] = roles == nil ? Self.untracedTokens(of: subjects, in: view, at: now) : []
        // Tokens come last, as in a single plan.
        let token: String = AccessItem.Kind.token.rawValue
        stillWorks = untraced + planned.filter { $0.kind != token } + planned.filter { $0.kind == token }
        warnings = plans[0].identityWarnings
    }

    private static func unlessSuspended(owner entry: PlanEntry, in view: TokenView) -> PlanEntry? {
        guard view.state.suspension(of: entry.id) == nil else { return nil }
        // A shared address is suspended only with all of its people.
        guard view.state.people(withAddress: entry.id).isEmpty else { return entry }
        return PlanEntry(kind: entry.kind, id: entry.id, summary: entry.summary, remedy: .suspend(subject: entry.id))
    }

    /// - Parameter subjects: The person's subject, followed by the spellings of their address.
    private static func untracedTokens(of subjects: [String], in view: TokenView, at now: Int64) -> [PlanEntry] {
        let subject: String = subjects[0]
        guard let suspension: SuspensionRecord = view.state.suspension(of: subject) else { return [] }
        let options: [String] = (view.state.person(subject) == nil ? ["--unseen"] : []) + ["--with-descendants"]
        func entry(id: String, _ tokens: String, revoking owner: String) -> PlanEntry {
            PlanEntry(
                kind: "descendant_tokens", id: id,
                summary: tokens + ". Revoking them also revokes all that this person created for others",
                remedy: .revoke(owner, kind: .owner, options: options))
        }
        let ofAliases: [PlanEntry] = view.omittedAliases(of: suspension).map {
            entry(
                id: $0, "Any unnamed tokens that this person issued as \($0) before feature level 9", revoking: subject)
        }
        let times: [Int64] = subjects.compactMap { view.unattributedTokensIssuedUntil(by: $0, at: now) }
        guard let until: Int64 = times.first, mayHaveIssuedTokens(subjects, until: until, in: view.state) else {
            return ofAliases
        }
        let earlier: String =
            "If this person had a token with the admin scope or a role before the upgrade on \(RFC3339.text(until)), "
            + "apart from their sessions: any unnamed tokens that were issued with it"
        let addresses: [String] = Array(subjects.dropFirst())
        // The revocation of an address covers its person and all spellings, unless several people share it.
        if let address: String = addresses.last, view.state.people(withAddress: address).count == 1 {
            return ofAliases + [entry(id: subject, earlier, revoking: address)]
        }
        let stored: [String] = addresses.filter { view.state.tokens(ofSubject: $0).contains { _ in true } }
        let owners: [String] = ([subject] + stored).filter {
            view.unattributedTokensIssuedUntil(by: $0, at: now) != nil
        }
        return ofAliases + owners.map { entry(id: $0, earlier, revoking: $0) }
    }

    private static func mayHaveIssuedTokens(_ subjects: [String], until: Int64, in state: TrustState) -> Bool {
        // A session has origin claims, and the suspension recognizes what it issued.
        let hasStoredToken: Bool = subjects.contains { subject in
            state.tokens(ofSubject: subject).contains {
                $0.mayIssueTokens && $0.createdAt <= until && $0.originClaims == nil
            }
        }
        if hasStoredToken { return true }
        // An address without a sign-in is more likely that of a customer.
        guard let person: PersonRecord = state.person(subjects[0]) else {
            return state.issuer(ofPrefixedSubject: subjects[0]) != nil
        }
        // An unnamed token with a role is not stored.
        let hasEarlierRole: Bool = state.roles.values.contains { $0.allows(.tokens) && $0.createdAt <= until }
        return hasEarlierRole || person.scopes.contains(ScopeSet.administration)
    }

    /// Nil if a suspension rejects the token. An admin token is marked as such.
    private static func unlessCovered(token entry: PlanEntry, by subjects: [String], in view: TokenView, at now: Int64)
        -> PlanEntry?
    {
        guard let record: NamedTokenRecord = view.state.namedTokens[entry.id],
            let token: VerifiedToken = StoredTokenRules.token(of: record, in: view, at: now)
        else { return entry }
        // A suspension compares bytes, so it misses another Unicode normalization of the subject.
        guard !subjects.contains(where: { view.token(token, actsAs: $0) }) else { return nil }
        guard record.scopes.contains(ScopeSet.administration) else { return entry }
        return PlanEntry(
            kind: entry.kind, id: entry.id, summary: entry.summary + ", with the admin scope", remedy: entry.remedy)
    }
}
