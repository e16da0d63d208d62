internal import TrustStore

/// A stored credential, or a stored source of trust such as a CA. `AccessItem` adds whether it works.
package struct StoredItem: Sendable, Equatable {
    package enum Kind: String, Sendable, CaseIterable {
        case certificate, token
        case oauthClient = "client"
        case addToken = "add_token"
        case joinToken = "join_token"
        case authority, issuer
        case importedKey = "imported_key"
        case member, role

        /// Other users' credentials depend on these kinds, so a revocation reports them and does not remove them.
        package var isShared: Bool { [.authority, .issuer, .importedKey, .member, .role].contains(self) }
    }

    package let kind: Kind
    /// The fingerprint, `jti` or ID that is used to revoke the item.
    package let id: String
    package let name: String
    /// The subject of a token.
    package var subject: String?
    package var scopes: [String]?
    package let createdAt: Int64
    package let createdBy: String
    let trace: IssuanceTrace
    package var expiresAt: Int64?
    /// True if its record was deleted. Other software accepts such a certificate until it is in the cluster's CRL.
    package var isDeleted: Bool = false
    /// The fingerprint of a deleted certificate before its first renewal.
    var firstFingerprint: String?
    /// True for a member that is a verifier.
    var isVerifier: Bool = false

    /// The name that a role's patterns are matched against.
    var owner: String { subject ?? name }
}
