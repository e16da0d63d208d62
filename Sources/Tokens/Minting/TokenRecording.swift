internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// The cluster stores a record of every named token and every admin token. Otherwise a departing user could keep an
/// admin token that no list shows.
extension MintRequest {
    /// The name under which an unnamed admin token is stored.
    package static let administratorName = "administrator"

    /// Nil for a token that is not stored.
    package var recordName: String? {
        name ?? (ScopeSet(scopes).permits(ScopeSet.administration) ? Self.administratorName : nil)
    }
}

extension TokenDraft {
    package func record(named name: String) -> RecordToken {
        var record = RecordToken(
            id: id, name: name, subject: subject, scopes: scopes, keyID: keyID, issuedAt: issuedAt,
            expiresAt: expiresAt,
            certificateFingerprint: certificateFingerprint)
        // A token that a client obtained stays dependent on that client, so its record keeps the claims that say so.
        if hasOrigin { record.originClaims = StoredTokenRules.originClaims(of: claims) }
        record.audiences = audiences
        return record
    }
}

extension MintedToken {
    /// The record of a token in the format of Forest and Lotus. Nil unless it has the admin scope.
    package func nodeTokenRecord(people: [String] = []) -> RecordToken? {
        guard scopes.contains(ScopeSet.administration) else { return nil }
        var record = RecordToken(
            id: id, name: MintRequest.administratorName, subject: subject, scopes: scopes, keyID: keyID,
            issuedAt: issuedAt, expiresAt: expiresAt)
        if !people.isEmpty {
            record.originClaims = StoredTokenRules.originClaims(of: [TokenLineage.peopleClaim: .strings(people)])
        }
        return record
    }

    /// The audit entry of a token that is not stored. Nil unless the setting `audit_tokens` requires one.
    package func auditEntry(in view: TokenView) -> NoteIssuedToken? {
        guard view.state.settings.auditTokens == ClusterSettings.auditAll else { return nil }
        return NoteIssuedToken(
            tokenID: id, subject: subject, scopes: scopes, audiences: audiences, expiresAt: expiresAt)
    }
}
