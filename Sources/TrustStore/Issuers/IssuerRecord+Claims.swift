package import JOSE

/// The audience and the subject of an issuer's token.
///
/// A substitute claim counts only if the standard claim is absent or empty. A token whose `aud` names another service
/// is therefore always rejected, and a back-channel logout always finds the tokens of its `sub`.
extension IssuerRecord {
    /// The token's audiences. If `aud` is absent or empty, they come from the substitute claim that `audienceClaim`
    /// names. That claim may be a string or an array of strings.
    package func audiences(of claims: JWTClaims) -> [String]? {
        if let standard = claims.audiences, !standard.isEmpty { return standard }
        guard let audienceClaim, let substitute = ClaimPath.find(audienceClaim, in: claims.object) else {
            return claims.audiences
        }
        if let audience = substitute.stringValue { return [audience] }
        return substitute.arrayValue?.compactMap(\.stringValue)
    }

    /// Whether at least one of a token's audiences is configured for this issuer.
    package func accepts(audiences tokenAudiences: [String]?) -> Bool {
        guard let tokenAudiences else { return false }
        return tokenAudiences.contains { audience in audiences.contains { $0.hasSameBytes(as: audience) } }
    }

    /// The subject without the issuer's name. Nil if the token has none.
    package func subject(of claims: JWTClaims) -> String? {
        if let subject: String = claims.subject, !subject.isEmpty { return subject }
        guard let subjectClaim, let substitute = ClaimPath.find(subjectClaim, in: claims.object)?.stringValue else {
            return nil
        }
        return substitute.isEmpty ? nil : substitute
    }
}
