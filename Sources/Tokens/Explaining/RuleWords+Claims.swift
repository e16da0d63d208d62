internal import JOSE
internal import TrustStore

/// The `claims` step: whether the token has the required claims, and whether they are well formed.
extension RuleWords {
    mutating func tellClaims(_ fault: TokenFault?) {
        guard let fault else { return passClaims() }
        switch fault {
        case .missing(let names): failMissingClaims(names)
        case .scopesDiffer:
            walk.fail(
                .claims, .malformed, "the scope and Allow claims list different scopes",
                hint: "put the same scopes in both claims, or use only one of them")
        case .logoutToken:
            walk.fail(
                .claims, .malformed,
                "the events claim marks this as a provider's logout token, which is not a credential",
                hint: "send logout tokens to /oidc/backchannel-logout")
        case .subjectNotRevocable:
            walk.fail(
                .claims, .malformed,
                "sub is longer than \(StateLimits.textBytesMax) bytes or contains control characters, so the subject could not be revoked"
            )
        case .outlivesSession:
            let days = Revoke.sessionSecondsMax / 86_400
            walk.fail(
                .claims, .malformed,
                "the token has a sid and expires more than \(days) days after its iat, which is longer than sign-outs are stored"
            )
        case .idNotRevocable:
            walk.fail(
                .claims, .malformed,
                "jti is not 1 to \(StateLimits.tokenIDBytesMax) visible ASCII characters, so the token could not be revoked"
            )
        case .unreadableLine(let line): walk.fail(.claims, .malformed, "\(line) is not a short list of ids")
        case .unreadableTrace: walk.fail(.claims, .malformed, "\(Principal.traceClaim) is not an issuance trace")
        case .unreadableParentTime: walk.fail(.claims, .malformed, "parent_iat is not a Unix time in seconds")
        // The only remaining fault of this check is `unreadableClientCertificate`.
        default:
            walk.fail(.claims, fault.reason, "\(AuthorityClient.claim) does not contain the client's certificate")
        }
    }

    private mutating func failMissingClaims(_ names: [String]) {
        switch token.method {
        case .imported:
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: ", "))",
                hint: "tokens of Forest and Lotus nodes must have an Allow claim")
        case .issuer:
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: " and "))",
                hint:
                    "tokens of external issuers must have a subject (sub) and an expiry (exp); if the subject is in another claim, set --subject-claim"
            )
        case .cluster, .certificate:
            walk.fail(
                .claims, .missingClaim, "missing \(names.joined(separator: ", "))",
                hint: "tokens issued by the cluster must have sub, jti and exp")
        }
    }

    private mutating func passClaims() {
        switch token.method {
        case .cluster:
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), jti \(ExplainerWalk.shown(token.tokenID))")
        case .issuer:
            walk.pass(
                .claims,
                "sub \(ExplainerWalk.shown(token.claims["sub"]?.stringValue)), mapped to the subject \(QuotedText.quoted(token.subject))"
            )
        case .certificate:
            walk.pass(.claims, "sub \(ExplainerWalk.shown(token.subject)), whose certificate signed the token")
        case .imported:
            walk.pass(
                .claims,
                "Allow \(ExplainerWalk.list(token.claims["Allow"]?.arrayValue?.compactMap(\.stringValue))); the token's ID is its hash, \(token.tokenID)"
            )
        }
    }
}
