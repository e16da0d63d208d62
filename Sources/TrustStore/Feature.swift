/// A behavior that begins above the floor of feature levels.
///
/// During a rolling upgrade, every member must reach the same verdicts as the previous release. So a changed verdict,
/// or a changed result of `apply`, waits for the cluster's level.
package enum Feature: Sendable {
    /// A credential opens only what its creator named.
    case namedAccess
    /// What a CA has revoked stays revoked, and so does a revoked CA under each of its certificates.
    case lastingRevocations
    /// No renewal, import or rename lets a credential work that had ended.
    case endedCredentials
    /// A backup has a MAC. The previous release cannot read it.
    case authenticatedBackups
    /// A pending key stops waiting for caches when the key that it replaces stops signing. It never replaces a newer key.
    case promptSuccessors
    /// A token from an exchange depends only on the issuer rules that granted its access.
    case ruleDependence
    /// The cluster records who signs in, and a person's suspension covers the tokens that act as them.
    case people
    /// Roles can own OAuth clients, a client can have a chosen ID, and new names of clients are unique.
    case teamClients

    package var level: Int64 {
        switch self {
        case .namedAccess, .lastingRevocations, .endedCredentials, .authenticatedBackups, .promptSuccessors: 9
        case .ruleDependence, .people, .teamClients: 9
        }
    }
}

extension TrustState {
    package func supports(_ feature: Feature) -> Bool { featureLevel >= feature.level }
}
