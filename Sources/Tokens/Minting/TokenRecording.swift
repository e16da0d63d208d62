internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// What the cluster remembers of tokens that it makes: those that were given a name, and all that administer. Whoever leaves
/// must not leave behind a token in no list.
extension MintRequest {
    /// Of administrators' tokens without a name of their own.
    package static let administratorName = "administrator"

    /// Nil for a token that nobody needs to find again.
    package var recordName: String? {
        name ?? (ScopeSet(scopes).permits(ScopeSet.administration) ? Self.administratorName : nil)
    }
}

extension TokenDraft {
    package func record(named name: String) -> RecordToken {
        RecordToken(
            id: id, name: name, subject: subject, scopes: scopes, keyID: keyID, issuedAt: issuedAt,
            expiresAt: expiresAt,
            certificateFingerprint: certificateFingerprint)
    }
}

extension TokenMinter {
    /// Of a token as nodes make them: nil for one that does not administer, and while the cluster has members of the first
    /// version, which keep no record of these.
    ///
    /// - Parameter text: just made by `mint`, in the same view.
    package static func record(ofNodeToken text: String, _ request: NodeTokenRequest, in view: TokenView, now: Int64)
        -> RecordToken?
    {
        guard view.state.featureLevel >= 2, request.permissions.contains(ScopeSet.administration),
            let key = view.state.clusterImportedKey,
            let jws = try? JWSCompact(parsing: text.utf8.span),
            let end = (try? JWTClaims(parsing: jws.payload))?.expiresAt
        else { return nil }
        return RecordToken(
            id: VerifiedToken.importedTokenID(Array(text.utf8).span), name: MintRequest.administratorName,
            subject: VerifiedToken.importedSubject(keyID: key.id), scopes: request.permissions, keyID: key.id,
            issuedAt: now, expiresAt: end)
    }
}
