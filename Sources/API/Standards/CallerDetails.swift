import HTTPTypes
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// The projects and claims that a service receives about an accepted token.
enum CallerDetails {
    /// The projects to which the token is restricted, by an issuer's rule or by its certificate's trust store entry.
    static func projects(of token: VerifiedToken, in view: TokenView) -> [String] {
        // The subject names a client if a certificate's key signed the token, or if a client obtained it for itself.
        let belongsToClient: Bool = token.method == .certificate || token.client == token.subject
        guard belongsToClient, let entry = view.state.certificateEntry(presented: token.subject), entry.isRestricted
        else {
            return token.projects
        }
        return entry.projects
    }

    /// `X-Auth-Projects` is sent even if it is empty, so that a proxy always replaces a client's header of that name.
    static func appendFields(
        _ token: VerifiedToken, in view: TokenView, claims: RequestedClaims?, to bytes: inout [UInt8]
    ) {
        bytes += "X-Auth-Projects: ".utf8
        for (position, project) in projects(of: token, in: view).enumerated() {
            if position > 0 { bytes.append(UInt8(ascii: " ")) }
            HeaderText.append(project, to: &bytes)
        }
        if let claims {
            bytes += "\r\nX-Auth-Claims: ".utf8
            HeaderText.append(claims.values(in: token).encodedString, to: &bytes)
        }
        bytes += "\r\n".utf8
    }
}

extension HTTPField.Name {
    /// Envoy's request header for the `claims` parameter.
    static let credenceClaims = Self("Credence-Claims")!
    /// Envoy's request header for the `from` parameter.
    static let credenceFrom = Self("Credence-From")!
    /// The reason for a rejection. The error codes of `WWW-Authenticate` cannot express a wrong audience.
    static let credenceReason = Self("Credence-Reason")!
    /// Marks a rejection by a stale member, so that the client can try another member.
    static let credenceStale = Self("Credence-Stale")!
}
