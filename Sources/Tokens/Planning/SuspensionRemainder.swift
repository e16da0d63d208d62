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
        let planned: [PlanEntry] = plans.flatMap(\.stillWorks).distinct.compactMap { entry in
            switch AccessItem.Kind(rawValue: entry.kind) {
            case .token: return Self.unlessCovered(token: entry, by: subjects, in: view, at: now)
            case .oauthClient where view.state.oauthClient(withSubject: subject)?.id == entry.id: return nil
            // Others depend on it, so its removal is no advice for an ordinary departure.
            case let kind? where kind.isShared: return PlanEntry(kind: entry.kind, id: entry.id, summary: entry.summary)
            default:
                let isSuspendedOwner: Bool =
                    entry.kind == Match.Kind.owner.rawValue && view.state.suspension(of: entry.id) != nil
                return isSuspendedOwner ? nil : entry
            }
        }
        stillWorks = (roles == nil ? Self.untracedTokens(of: subject, in: view, at: now) : []) + planned
        warnings = plans[0].identityWarnings
    }

    private static func untracedTokens(of subject: String, in view: TokenView, at now: Int64) -> [PlanEntry] {
        guard let suspension: SuspensionRecord = view.state.suspension(of: subject) else { return [] }
        let isKnown: Bool = view.state.person(subject) != nil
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
        guard let until: Int64 = view.unattributedTokensIssuedUntil(by: suspension, of: subject, at: now) else {
            return ofAliases
        }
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
