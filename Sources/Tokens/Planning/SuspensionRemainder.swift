internal import JOSE
package import TrustStore

/// The access of an owner that the suspension of its subject does not reach. It comes from the plan of a revocation.
package struct SuspensionRemainder: Sendable {
    package let stillWorks: [PlanEntry]
    package let warnings: [String]

    /// - Parameter roles: The caller's roles, or nil for an administrator.
    package init(of subject: String, roles: [RoleRecord]?, in view: TokenView, at now: Int64) {
        let revocation = AccessRevocation(of: .holder(subject), extent: .own, roles: roles)
        let plan = RevocationPlan(of: revocation, in: view, at: now, isApplied: true)
        stillWorks = plan.stillWorks.filter { entry in
            guard entry.kind == AccessItem.Kind.token.rawValue else { return true }
            guard let record: NamedTokenRecord = view.state.namedTokens[entry.id] else { return true }
            let person: String? = StoredTokenRules.token(of: record, in: view, at: now)?.lineage.person
            // A suspension compares bytes, so it misses another Unicode normalization of the subject.
            return !record.subject.hasSameBytes(as: subject) && person != Principal.digest(of: subject)
        }
        warnings = plan.identityWarnings
    }
}
