package import JOSE
package import TrustStore

/// The access that a token of a trusted issuer has, according to the issuer's record when the signature was checked.
package struct ForeignOrigin: Sendable {
    /// The issuer's name.
    package let issuer: String
    let key: IssuerKeyName
    /// Whether the token has an audience that is configured for the issuer.
    let isMeant: Bool
    /// Whether the issuer's client ID is one of the token's audiences.
    let isForSignIn: Bool
    /// Nil if no rule of the issuer matches. The token then grants nothing.
    package let grant: IssuerGrant?

    init(_ claims: JWTClaims, of record: IssuerRecord, signedBy key: IssuerKeyName, requiringOwners: Bool) {
        issuer = record.name
        self.key = key
        let audiences: [String] = record.audiences(of: claims) ?? []
        isMeant = record.accepts(audiences: audiences)
        isForSignIn = audiences.contains { record.clientID?.hasSameBytes(as: $0) == true }
        grant = record.grant(for: claims.object, requiringOwners: requiringOwners)
    }

    /// Prefixes the subject with the issuer's name, because subjects are unique only within one issuer.
    static func subject(_ claims: JWTClaims, of record: IssuerRecord) -> String {
        "\(record.name):\(record.subject(of: claims) ?? "")"
    }

    /// Whether the token has a session and a lifetime longer than a sign-out is stored.
    static func outlivesItsSession(_ claims: JWTClaims) -> Bool {
        claims.object["sid"] != nil && (claims.expiresAt ?? 0) - (claims.issuedAt ?? 0) > Revoke.sessionSecondsMax
    }

    /// A logout token (OpenID Connect Back-Channel Logout 1.0 §2.4) is signed like other tokens, but is not a
    /// credential.
    static func isLogout(_ claims: JWTClaims) -> Bool { claims.object["events"] != nil }
}

extension VerifiedToken {
    /// Claims that identify a person in readable form. The subject is often only a number.
    private static let claimsOfPeople = ["email", "preferred_username", "name"]
    private static let projectsClaim = "projects"

    /// Whether a trusted issuer signed this token or its oldest parent.
    private var comesFromIssuer: Bool { issuerRevocationName != nil }

    /// The projects that the issuer's rules restrict the token to. Empty means unrestricted.
    package var projects: [String] {
        if let foreign { return foreign.grant?.projects ?? [] }
        guard comesFromIssuer else { return [] }
        return claims[Self.projectsClaim]?.arrayValue?.compactMap(\.stringValue) ?? []
    }

    /// The claims about the user that are copied to a token derived from a trusted issuer's token.
    package var claimsKept: JSONObject {
        var kept = JSONObject()
        guard comesFromIssuer else { return kept }
        for name in Self.claimsOfPeople {
            guard let text = claims[name]?.stringValue, text.utf8.count <= MintRequest.subjectBytesMax else { continue }
            kept[name] = .string(text)
        }
        kept["sid"] = claims["sid"]?.stringValue.map(JSON.string)
        if !projects.isEmpty { kept[Self.projectsClaim] = .strings(projects) }
        return kept
    }
}
