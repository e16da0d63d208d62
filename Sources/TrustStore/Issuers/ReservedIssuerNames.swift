/// Issuer names that would make the issuer or its users look like another principal.
///
/// The API checks these names when an issuer is added. The log does not, because it must still apply entries of
/// earlier versions.
package enum ReservedIssuerNames {
    /// Explains the conflict, or returns nil if the name is not reserved.
    package static func conflict(of name: String) -> String? {
        switch name {
        case "uid": "its subjects would look like users of the Unix socket, such as uid:0"
        case "system": "its subjects would look like Kubernetes system users in a TokenReview"
        case "cluster", "operator", "anonymous": "the audit log uses this name for a built-in principal"
        case _ where Fingerprint.isValid(name): "it looks like a certificate fingerprint"
        case _ where OAuthClientID.isValid(name): "it looks like the ID of an OAuth client"
        default: nil
        }
    }
}
