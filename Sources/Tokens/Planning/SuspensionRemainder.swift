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
                let isSuspendedOwner: Bool =
                    entry.kind == Match.Kind.owner.rawValue && view.state.suspension(of: entry.id) != nil
                return isSuspendedOwner ? nil : entry
            }
        }
        let untraced: [PlanEntry] =
            roles == nil ? subjects.flatMap { Self.untracedTokens(of: $0, in: view, at: now) } : []
        // Tokens come last, as in a single plan.
        let token: String = AccessItem.Kind.token.rawValue
        stillWorks = untraced + planned.filter { $0.kind != token } + planned.filter { $0.kind == token }
        warnings = plans[0].identityWarnings
    }

    private static func untracedTokens(of subject: String, in view: TokenView, at now: Int64) -> [PlanEntry] {
        guard let suspension: SuspensionRecord = view.state.suspension(of: subject) else { return [] }
        let person: PersonRecord? = view.state.person(subject)
        let isAddress: Bool = person == nil && !view.state.people(withAddress: subject).isEmpty
        let isKnown: Bool = person != nil || isAddress
        let options: [String] = (isKnown ? [] : ["--unseen"]) + ["--with-descendants"]
        func entry(id: String, _ tokens: String) -> PlanEntry {
            PlanEntry(
                kind: "descendant_tokens", id: id,
                summary: tokens + ". Revoking them also revokes all that this person created for others",
                remedy: .revoke(subject, kind: .owner, options: options))
        }
        let ofAliases: [PlanEntry] = view.omittedAliases(of: suspension).map {
            entry(id: $0, "Any unnamed tokens that this person issued as \($0) before feature level 9")
        }
        guard let until: Int64 = view.unattributedTokensIssuedUntil(by: subject, at: now) else { return ofAliases }
        // A session has origin claims, and the suspension recognizes what it issued.
        let hadIssuingToken: Bool = view.state.tokens(ofSubject: subject).contains {
            $0.mayIssueTokens && $0.createdAt <= until && $0.originClaims == nil
        }
        if hadIssuingToken {
            let issued: String =
                "Any unnamed tokens that were issued as \(subject) before the upgrade on \(RFC3339.text(until))"
            return ofAliases + [entry(id: subject, issued)]
        }
        let mayAdminister: Bool = person?.scopes.contains(ScopeSet.administration) ?? !isAddress
        guard mayAdminister else { return ofAliases }
        let earlier: String =
            "If this person was an administrator before the upgrade on \(RFC3339.text(until)), and then gave one of their "
            + "unnamed tokens the admin scope or a role: any unnamed tokens that were issued with it"
        return ofAliases + [entry(id: subject, earlier)]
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
