internal import JOSE
internal import TrustStore

/// The `issuer` step: who issued the token, and whether the clients and keys that it depends on are still trusted.
extension RuleWords {
    mutating func tellOrigin(_ fault: TokenFault?) {
        if let foreign = token.foreign {
            return walk.pass(
                .issuer, "iss \(ExplainerWalk.shown(token.issuer)) is the trusted issuer \(foreign.issuer)")
        }
        switch token.method {
        case .cluster: tellClusterOrigin(fault)
        case .imported: walk.skip(.issuer, "Forest and Lotus tokens are identified only by their key")
        // For a certificate-signed token, the issuer step is reported earlier, before the key step.
        case .certificate, .issuer: break
        }
    }

    private mutating func tellClusterOrigin(_ fault: TokenFault?) {
        let clusterIssuer: String? = view.state.cluster?.issuer
        let detail =
            "iss is \(ExplainerWalk.shown(token.issuer)), and this cluster's issuer is \(ExplainerWalk.shown(clusterIssuer))"
        let newTokenHint = "request a new token with a different credential"
        switch fault {
        case nil: walk.pass(.issuer, detail)
        case .clientRefused(let client, let reason)?:
            let (problem, hint) = Self.words(ofClientRefusal: reason)
            walk.fail(
                .issuer, reason, "\(detail); the token was issued to the client \(client), which \(problem)", hint: hint
            )
        // `IssuerKeyName` parses only the names of keys of external issuers.
        case .parentKeyGone(let key)? where IssuerKeyName(key) != nil:
            let name = IssuerKeyName(key)?.issuer ?? ""
            walk.fail(
                .issuer, .keyRetired,
                "\(detail); the token was derived from a token of the issuer \(name), which is no longer trusted, has removed that key, or now grants less access",
                hint: "request a new token with a different credential, or sign in again")
        case .parentKeyGone(let key)?:
            walk.fail(
                .issuer, .keyRetired,
                "\(detail); the token was derived from a token signed with the key \(QuotedText.quoted(key)), which is deleted or retired",
                hint: newTokenHint)
        case .parentClientGone(let client)?:
            walk.fail(
                .issuer, .unknownCertificate,
                "\(detail); the token was derived from a token of the client \(QuotedText.quoted(client)), which is no longer trusted",
                hint: newTokenHint)
        case .parentSignerRefused(let key, let reason)?:
            walk.fail(
                .issuer, reason,
                "\(detail); the token was derived from a token signed with the key of certificate \(key), which is not currently valid",
                hint: newTokenHint)
        // The only remaining fault of this check is that `iss` names another issuer.
        case let fault?:
            let differsInSlash =
                token.issuer.map { $0 + "/" } == clusterIssuer || clusterIssuer.map { $0 + "/" } == token.issuer
            fail(.issuer, fault, detail, hint: differsInSlash ? "the two differ only by a trailing slash" : nil)
        }
    }

    private static func words(ofClientRefusal reason: RejectionReason) -> (problem: String, hint: String) {
        switch reason {
        case .unknownClient:
            ("has been deleted", "create a new client with `credence client create`, and request a new token")
        case .audienceMismatch:
            (
                "is not allowed the token's audience",
                "request a token for one of the audiences in `credence client show`"
            )
        case .roleChanged: ("exceeds the role through which it was created", "narrow the client, or widen the role")
        case .clientChanged: ("no longer has all of the token's fixed claims", "request a new token")
        case .insufficientScope: ("is no longer allowed all of the token's scopes", "request a new token")
        case .unknownCertificate:
            ("is no longer trusted", "trust the client's certificate again, and request a new token")
        default: ("has a certificate that is rejected", "request a new token with a different certificate")
        }
    }
}
