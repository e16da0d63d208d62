internal import HashTreeCollections
internal import JOSE
internal import Raft
internal import TrustStore

/// The minter does not issue a token that is already revoked, because its recipient could not tell why it is rejected.
extension TokenMinter {
    /// Throws if a broad revocation already covers the token.
    ///
    /// - Parameter claims: The claims of a token that the cluster is about to sign.
    static func checkIsAlive(_ claims: JSONObject, keyID: String, in view: TokenView, at now: Int64) throws(MintError) {
        guard !view.state.broadRevocations.isEmpty, let parsed = try? JWTClaims(parsing: JSON.object(claims).encoded())
        else { return }
        try check(parsed, by: .cluster(keyID: keyID, version: .zero), id: parsed.tokenID ?? "", in: view, at: now)
    }

    /// Throws if a broad revocation already covers the token.
    ///
    /// - Parameter token: A token signed with an imported key.
    static func checkIsAlive(
        _ token: [UInt8], _ claims: JSON, by key: ImportedKeyRecord, in view: TokenView, at now: Int64
    ) throws(MintError) {
        guard !view.state.broadRevocations.isEmpty, let parsed = try? JWTClaims(parsing: claims.encoded()) else {
            return
        }
        try check(
            parsed, by: .imported(keyID: key.id, version: key.version), id: VerifiedToken.importedTokenID(token.span),
            in: view, at: now)
    }

    /// The ID of the cluster's own imported key, if a revocation of all tokens or of the key's subject covers it. The
    /// cluster generates that key for tokens in the format of Forest and Lotus.
    ///
    /// Those tokens have no issue time, so the age of the key is used instead. Throws while a new key would be covered
    /// too.
    package static func deadImportedKey(in view: TokenView, now: Int64) throws(MintError) -> String? {
        let ownKeyID: String? = view.state.clusterImportedKey?.id
        if let record = view.state.broadRevocations[RevocationTarget.nameOfEverything] {
            let isKeyNewer: Bool =
                ownKeyID.map { TokenRules.isYounger(importedKey: $0, than: record, in: view) } ?? false
            if !isKeyNewer {
                if let end = record.target.before, end >= now { throw .dead(.tokenRevoked, until: end) }
                return ownKeyID
            }
        }
        guard let ownKeyID else { return nil }
        let subject: String = VerifiedToken.importedSubject(keyID: ownKeyID)
        let isSubjectRevoked = view.state.broadRevocations[RevocationTarget.name(ofSubject: subject)] != nil
        return isSubjectRevoked ? ownKeyID : nil
    }

    private static func check(
        _ claims: JWTClaims, by signer: TokenSigner, id: String, in view: TokenView, at now: Int64
    ) throws(MintError) {
        var faults: [TokenFault] = []
        let token = VerifiedToken(claims, by: signer, id: id, faults: &faults)
        guard faults.isEmpty, let reason = TokenRules.broadRevocation(of: token, in: view, at: now)?.reason else {
            return
        }
        // `until` is the last second in which a new token would be revoked. A certificate's revocation has no cutoff.
        throw .dead(reason, until: reason == .certificateRevoked ? nil : end(of: token, in: view))
    }

    /// The latest cutoff, in Unix seconds, of the revocations that apply to the token's subject.
    private static func end(of token: VerifiedToken, in view: TokenView) -> Int64? {
        [token.subjectRevocationName, RevocationTarget.nameOfEverything].compactMap {
            view.state.broadRevocations[$0]?.target.before
        }.max()
    }
}
