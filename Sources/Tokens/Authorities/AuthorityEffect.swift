internal import TrustStore

/// One consequence of a change for a trusted CA certificate. `AuthorityComparison` finds them, and this words them.
enum AuthorityEffect {
    case acceptedAgain
    case hasRevokedNamesake
    case problem(AuthorityProblem)
    case fetchingStopped
    case listDeleted
    case listForAuthoritiesReplaced
    case lostAccess(old: ClientAccess, new: ClientAccess)
    case undoneRevocations(count: Int)
    /// The new CRL omits revocations of a CRL that is retained.
    case retainedRevocations(count: Int, newList: RevocationListContents)
    case newLimit(AuthorityLimit)
    /// - Parameter namesake: The label of the trusted CA whose subject the intermediates have.
    case stoppedIntermediates(namesake: String)

    /// True if it also occurs in a healthy setup, and so is no warning.
    var isNote: Bool {
        switch self {
        case .acceptedAgain, .newLimit, .stoppedIntermediates: true
        case .hasRevokedNamesake, .problem, .fetchingStopped, .listDeleted, .listForAuthoritiesReplaced, .lostAccess,
            .undoneRevocations,
            .retainedRevocations:
            false
        }
    }

    var isAboutScope: Bool {
        guard case .newLimit(let limit) = self else { return false }
        return limit.isAboutScope
    }

    var problemKind: AuthorityProblem.Kind? {
        guard case .problem(let problem) = self else { return nil }
        return problem.kind
    }

    /// Follows the name of the CA.
    var text: String {
        switch self {
        case .acceptedAgain: "its clients are accepted again."
        case .hasRevokedNamesake:
            "a CA with the same subject was revoked and removed. If this one has the same key, its clients are accepted again."
        case .problem(let problem): "\(problem.detail). \(problem.advice)"
        case .fetchingStopped: "its CRL is no longer fetched."
        case .listDeleted: "its CRL is deleted, so its revocations are not enforced."
        case .listForAuthoritiesReplaced:
            "this CRL replaces its CRL for CA certificates, and further ones are rejected. To go back, run `credence authority import-crl --moved FILE`."
        case .lostAccess(let old, let new): "its clients have \(new), instead of \(old)."
        case .undoneRevocations(let count):
            "the new CRL undoes \(AuthorityWords.count(count, "revocation")). "
                + "That is normal for a certificate that has expired or was on hold. If the CA was restored from a backup, revoke those certificates again."
        case .retainedRevocations(let count, let newList)
        where newList.points.isEmpty && !newList.isForUsersOnly && !newList.isForAuthoritiesOnly:
            "its CRL is older than the previous one, whose \(AuthorityWords.count(count, "further revocation")) the cluster keeps until a newer CRL arrives."
        case .retainedRevocations(let count, let newList):
            "its CRL has another scope than the previous one, and omits \(AuthorityWords.count(count, "revocation")). "
                + "An omitted certificate stays revoked, unless it is among the \(AuthorityWords.scope(of: newList))."
        case .newLimit(let limit): limit.advice.isEmpty ? "\(limit.detail)." : "\(limit.detail). \(limit.advice)"
        case .stoppedIntermediates(let namesake):
            "clients of untrusted intermediate CAs with the subject of CA \(namesake) are now rejected for lack of a CRL. Check a client with `credence trust explain FILE`."
        }
    }
}
