import Cluster
import EventLoop
import HTTPTypes
import JOSE
import Tokens

/// The projects and claims that a service receives about an accepted token.
enum CallerDetails {
    /// The projects to which a token is restricted. Nil if it has none.
    static func projects(of token: VerifiedToken, _ exchange: Exchange) -> [String]? {
        exchange.view.tokens.projectAccess(of: token, at: exchange.member.time.roughSeconds).names.unlessEmpty
    }

    /// `X-Auth-Projects` is sent even if it is empty, so that a proxy always replaces a client's header of that name.
    static func appendFields(
        _ token: VerifiedToken, projects: ProjectAccess, claims: RequestedClaims?, to bytes: inout [UInt8]
    ) {
        bytes += "X-Auth-Projects: ".utf8
        for (position, project) in projects.names.enumerated() {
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
    /// Envoy's request header for the `project` parameter.
    static let credenceProject = Self("Credence-Project")!
    /// Envoy's request header for the `claims` parameter.
    static let credenceClaims = Self("Credence-Claims")!
    /// Envoy's request header for the `from` parameter.
    static let credenceFrom = Self("Credence-From")!
    /// The reason for a rejection. The error codes of `WWW-Authenticate` cannot express a wrong audience.
    static let credenceReason = Self("Credence-Reason")!
    /// Marks a rejection by a stale member, so that the client can try another member.
    static let credenceStale = Self("Credence-Stale")!
}
