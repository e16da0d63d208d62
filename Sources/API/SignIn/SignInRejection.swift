import Cluster
import JOSE
import Notation
import SignIn
import Tokens
import TrustStore

/// Why the cluster rejected an ID token of a sign-in provider, in words for the user who signed in.
///
/// The caller is not authenticated. Unless the provider's signature is valid, the message says only what follows from the token
/// and from the provider's public keys. It never shows the values that rules require.
struct SignInRejection {
    private static let claimNamesMax = 40
    /// Providers may return these only from the UserInfo endpoint (OpenID Connect Core 1.0 §5.4), or only for a certain scope.
    private static let profileClaims = ["email", "email_verified", "name", "preferred_username", "groups", "roles"]

    private let message: String
    /// The reason code and the message, for the member's log.
    private let logDetail: String

    /// Returns nil if the verdict is no rejection of the token, or if its `iss` is not that of a sign-in provider.
    init?(of idToken: String, verdict: Verdict, member: Member, view: MemberView) {
        guard case .rejected(let reason, let token) = verdict, !reason.isOfMember,
            case .object(let claims)? = IDToken.claims(idToken),
            let issuer = claims["iss"]?.stringValue.flatMap(view.tokens.state.issuer(of:)), issuer.clientID != nil
        else { return nil }
        func failedCheck(withHint: Bool = true) -> String {
            let step = member.explain(Array(idToken.utf8), in: view).steps.first { $0.outcome == .fail }
            return [step?.detail ?? reason.rawValue, withHint ? step?.hint : nil].compactMap(\.self).joined(
                separator: "; ")
        }
        // The token is present only if the signature of this provider is valid.
        let genuine = token?.foreign?.issuer == issuer.name ? token : nil
        message =
            switch (reason, genuine) {
            case (.noRuleMet, let token?): Self.noRule(for: token.subject, claims, issuer)
            case (.notYetValid, _?):
                "the ID token is not valid yet, because the clocks of the provider and the cluster differ: \(failedCheck()). Correct the clock, or raise the setting nbf_leeway_seconds"
            case (.expired, _?):
                "the ID token has expired: \(failedCheck()). If it was just issued, check the clocks of the provider and the cluster"
            case (.subjectRevoked, _?), (.tokenRevoked, _?):
                "the sign-in was revoked; wait a minute, sign out at the identity provider, and sign in again"
            case (.audienceMismatch, let token?) where view.tokens.hasAudienceOfItsIssuer(token):
                "the ID token cannot be used for the cluster, because \(view.tokens.apiRejection(of: token) ?? reason.rawValue)"
            case (.audienceMismatch, _?):
                "the ID token does not have an audience (aud) that the issuer \(issuer.name) accepts"
            case (_, _?): "the ID token was rejected: \(reason.rawValue)"
            case (.malformed, nil) where idToken.utf8.count > JWSCompact.bytesMax:
                "the ID token has \(idToken.utf8.count) bytes, more than the limit of \(JWSCompact.bytesMax); configure the provider to send fewer groups or claims"
            case (.malformed, nil), (.missingClaim, nil): "the ID token cannot be used: \(failedCheck(withHint: false))"
            case (.unsupportedAlgorithm, nil):
                "the ID token's algorithm is not supported; configure the provider to sign with RS256 or ES256"
            case (_, nil):
                "the ID token's signature cannot be verified with the public keys of \(issuer.name). The provider must not sign with the client secret (HS256). An administrator can check the keys with `credence issuer show \(ShellWord.quoted(issuer.name))`"
            }
        logDetail =
            "sign-in at \(issuer.name) rejected (\(reason.rawValue)): \(message)"
    }

    /// RFC 6749 §5.2 allows no quotes or backslashes in a description.
    var oauthError: OAuthError {
        var error = OAuthError(.invalidRequest, message.replacing("\"", with: "'").replacing("\\", with: "/"))
        error.detail = logDetail
        return error
    }

    var problem: Problem {
        var problem = Problem.badRequest(message)
        problem.detail = logDetail
        return problem
    }

    private static func noRule(for subject: String, _ claims: JSONObject, _ issuer: IssuerRecord) -> String {
        let names = claims.members.map(\.name).sorted()
        let shown = names.prefix(claimNamesMax).map(plain) + (names.count > claimNamesMax ? ["..."] : [])
        var sentences = [
            "no rule grants access to the subject \(plain(subject))",
            "The ID token has these claims: \(shown.joined(separator: ", "))",
        ]
        let tested = Set(issuer.rules.flatMap(\.match).map(\.claim))
        var missing = profileClaims.filter { tested.contains($0) && claims[$0] == nil }
        let hasTooManyGroups = claims["_claim_names"]?["groups"] != nil || claims["hasgroups"] != nil
        if missing.contains("groups"), hasTooManyGroups {
            missing.removeAll { $0 == "groups" }
            sentences.append(
                "The provider left out groups because the user has too many. In Entra, emit only the groups assigned to the application, or use app roles"
            )
        }
        if !missing.isEmpty {
            sentences.append(
                "It lacks \(missing.joined(separator: ", ")), which the rules test. Request the matching scope with `credence issuer edit --login-scope`, or configure the provider to put the claims in the ID token, because the UserInfo endpoint is not used"
            )
        }
        sentences.append("An administrator can grant access with `credence issuer rule add`")
        return sentences.joined(separator: ". ")
    }

    /// Shortens and escapes a value, without the surrounding quotes.
    private static func plain(_ text: String) -> String { String(QuotedText.quoted(text).dropFirst().dropLast()) }
}
