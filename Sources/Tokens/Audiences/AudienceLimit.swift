import HashTreeCollections
import JOSE
package import TrustStore

/// The audiences for which a client, a certificate or an issuer rule may obtain tokens.
///
/// The initializers return nil where any audience is allowed.
package struct AudienceLimit: Sendable {
    /// The allowed audiences, in the syntax of a role's patterns. One of them may be `Audiences.cluster`.
    private let patterns: [String]
    /// The longest lifetime of a token. Only a role sets it.
    package private(set) var secondsMax: Int64?
    /// Whether the limit comes from a role. Such a limit also applies after an exchange has changed the audience.
    package private(set) var isOfRole: Bool = false

    // An initializer consumes its arguments by default, so each call would copy the state.

    /// - Parameter list: the audiences of an OAuth client or of an issuer rule. Without a list, only the cluster is left.
    package init?(listed list: [String]?, in state: borrowing TrustState) {
        guard list != nil || !state.allowsUnlistedAudiences else { return nil }
        patterns = list ?? [Audiences.cluster]
    }

    package init?(of certificate: TrustedCertificateRecord, in state: borrowing TrustState) {
        guard certificate.isRestricted else { return nil }
        self.init(ofRestrictedCertificateThrough: certificate.roleID, in: state)
    }

    /// A certificate can always get a token for the cluster, because that token grants nothing that the certificate lacks.
    init?(ofRestrictedCertificateThrough roleID: String?, in state: borrowing TrustState) {
        guard roleID != nil || !state.allowsUnlistedAudiences else { return nil }
        // After the role has been removed, only the cluster is left.
        let limits: RoleLimits? = if let roleID { state.roles[roleID]?.limits } else { nil }
        patterns = (limits?.audiences ?? []) + [Audiences.cluster]
        isOfRole = roleID != nil
        if let seconds = limits?.secondsMax, seconds > 0 { secondsMax = seconds }
    }

    /// The audience for a request that names none. It is nil if the list has only patterns.
    package func defaultAudience(in state: TrustState) -> String? {
        let literal: String? = patterns.first { !$0.utf8.contains(UInt8(ascii: "*")) }
        return literal == Audiences.cluster ? state.cluster?.issuer : literal
    }

    /// A token without an audience counts as a token for the cluster, because the API accepts it.
    package func allows(_ audiences: [String], in view: TokenView) -> Bool {
        guard !audiences.isEmpty else { return allows(audience: view.state.cluster?.issuer ?? "", in: view) }
        return audiences.allSatisfy { allows(audience: $0, in: view) }
    }

    private func allows(audience: String, in view: TokenView) -> Bool {
        if RolePattern.matches(audience, anyOf: patterns) { return true }
        return patterns.contains(Audiences.cluster) && view.isOwnAudience(audience)
    }

    /// For error messages.
    package var text: String { patterns.joined(separator: ", ") }
}
