package import JOSE

/// The audience and the subject of an issuer's token.
///
/// A substitute claim counts only if the standard claim is absent or empty. A token whose `aud` names another service is therefore always
/// rejected, and a back-channel logout always finds the tokens of its `sub`.
extension IssuerRecord {
    package func audiences(of claims: JWTClaims) -> [String]? {
        guard claims.audiences?.isEmpty ?? true, let name: String = audienceClaim,
            let value: JSON = ClaimPath.find(name, in: claims.object)
        else { return claims.audiences }
        return value.stringValue.map { [$0] } ?? value.arrayValue?.compactMap(\.stringValue)
    }

    package func accepts(audiences named: [String]?) -> Bool {
        named?.contains { audience in audiences.contains { $0.hasSameBytes(as: audience) } } ?? false
    }

    /// The subject without the issuer's name. Nil if the token has none.
    package func subject(of claims: JWTClaims) -> String? {
        if let subject: String = claims.subject, !subject.isEmpty { return subject }
        let substitute: String? = subjectClaim.flatMap { ClaimPath.find($0, in: claims.object)?.stringValue }
        return substitute == "" ? nil : substitute
    }
}
