internal import TrustStore

/// A stored credential, or a stored source of trust such as a CA.
package struct AccessItem: Sendable, Equatable {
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
    package internal(set) var standing: CredentialStanding
    package let createdAt: Int64
    package let createdBy: String
    let trace: IssuanceTrace
    package var expiresAt: Int64?
    /// True for a descendant of the holder, and false for one of the holder's own credentials.
    package var isMade = false
    /// True for one of the holder's own credentials that the holder also issued.
    var isSelfIssued: Bool = false
    /// True if its record was deleted. Other software accepts such a certificate until it is in the cluster's CRL.
    package var isDeleted: Bool = false
    /// The fingerprint of a deleted certificate before its first renewal.
    var firstFingerprint: String?
    /// True for a member that is a verifier.
    var isVerifier: Bool = false
    /// More than 1 for an API key that also stands for similar keys, which were too many to list.
    package internal(set) var count: Int = 1

    /// The name that a role's patterns are matched against.
    var owner: String { subject ?? name }

    package var afterRevocation: AccessItem {
        var item = self
        item.standing = .revoked
        return item
    }
}

extension [AccessItem] {
    /// The number of credentials, including those that are not listed.
    package var total: Int64 { reduce(0) { $0 + Int64($1.count) } }
}
