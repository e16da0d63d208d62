internal import JOSE
internal import Notation
internal import TrustStore

/// The `claims` step: whether the token has the required claims, and whether they are well formed.
extension RuleWords {
    mutating func tellClaims(_ fault: TokenFault?) {
        switch (fault, token.method) {
        case (.missing(let names)?, .imported):
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: ", "))",
                hint: "tokens of Forest and Lotus nodes must have an Allow claim")
        case (.missing(let names)?, .issuer):
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: " and "))",
                hint:
                    "tokens of external issuers must have a subject (sub) and an expiry (exp); if the subject is in another claim, set --subject-claim"
            )
        case (.missing(let names)?, _):
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: ", "))",
                hint: "tokens issued by the cluster must have sub, jti and exp")
        case (.scopesDiffer?, _):
            walk.fail(
                .claims, .malformed, "the scope and Allow claims list different scopes",
                hint: "put the same scopes in both claims, or use only one of them")
        case (.logoutToken?, _):
            walk.fail(
                .claims, .malformed,
                "the events claim marks this as a provider's logout token, which is not a credential",
                hint: "send logout tokens to /oidc/backchannel-logout")
        case (.subjectNotRevocable?, _):
            walk.fail(
                .claims, .malformed,
                "sub is longer than \(StateLimits.textBytesMax) bytes or contains control characters, so the subject could not be revoked"
            )
        case (.outlivesSession?, _):
            let days = Revoke.sessionSecondsMax / 86_400
            walk.fail(
                .claims, .malformed,
                "the token has a sid and expires more than \(days) days after its iat, which is longer than sign-outs are stored"
            )
        case (.idNotRevocable?, _):
            walk.fail(
                .claims, .malformed,
                "jti is not 1 to \(StateLimits.tokenIDBytesMax) visible ASCII characters, so the token could not be revoked"
            )
        case (.unreadableLine(let line)?, _): walk.fail(.claims, .malformed, "\(line) is not a short list of ids")
        case (.unreadableTrace?, _): walk.fail(.claims, .malformed, "\(Principal.traceClaim) is not an issuance trace")
        case (.unreadableParentTime?, _): walk.fail(.claims, .malformed, "parent_iat is not a Unix time in seconds")
        case (let fault?, _):
            walk.fail(.claims, fault.reason, "\(AuthorityClient.claim) does not contain the client's certificate")
        case (nil, .cluster):
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), jti \(ExplainerWalk.shown(token.tokenID))")
        case (nil, .issuer):
            walk.pass(
                .claims,
                "sub \(ExplainerWalk.shown(token.claims["sub"]?.stringValue)), mapped to the subject \(QuotedText.quoted(token.subject))"
            )
        case (nil, .certificate):
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), whose certificate signed the token")
        case (nil, .imported):
            walk.pass(
                .claims,
                "Allow \(ExplainerWalk.list(token.claims["Allow"]?.arrayValue?.compactMap(\.stringValue))); the token's ID is its hash, \(token.tokenID)"
            )
        }
    }
}
