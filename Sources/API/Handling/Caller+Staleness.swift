import Tokens
import TrustStore

extension Caller {
    /// Whether a change that a stale member has missed could give this caller more permissions.
    var mayHaveGainedPermissions: Bool {
        switch self {
        case .untrusted, .operatingSystemUser: false
        case .token(let token): !token.hasFixedScopes || token.scopes.names.contains(where: RoleScope.isRole)
        case .certificate, .client, .metrics, .roleHolder: true
        }
    }
}
