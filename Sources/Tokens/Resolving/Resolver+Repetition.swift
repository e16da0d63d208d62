internal import HashTreeCollections
internal import TrustStore

/// Keeps a repeated revocation from reaching further than the first one.
///
/// Some meanings of a name count only if it has no other. A revocation can delete the credential that had the name, and
/// the same text would then select one of those meanings.
extension Resolver {
    /// Whether an earlier revocation of the same text has passed over this match.
    func exceedsEarlierRevocation(_ match: Match, of text: String, kind: Match.Kind?) -> Bool {
        if isAuthorityName(match) { return wasRevoked(name: text, kind: kind) }
        // Without a kind, an owner at an issuer makes the text ambiguous instead of being passed over.
        return kind == .owner && match.way == .subjectWithoutIssuer && wasRevoked(name: text, kind: nil)
    }

    /// How to revoke what `exceedsEarlierRevocation` has left out, for a text without another match.
    func advice(forRepeated text: String) -> String? {
        let authority: Match? = authorities(Identifier(text)).first(where: isAuthorityName)
        if let authority, wasRevoked(name: text, kind: nil) {
            return
                "An earlier revocation used this name for another credential. A trusted CA has the same name, and is not affected. "
                + "To revoke the CA, run `\(Remedy.revoke(authority.id).command)`."
        }
        guard wasRevoked(name: text, kind: nil),
            let other: Match = matches(of: text, kind: .owner).first(where: { $0.way == .subjectWithoutIssuer })
        else { return nil }
        return
            "An earlier revocation used this name for another credential. An owner at an issuer has the same name, and is not affected. "
            + "To revoke it, run `\(Remedy.revoke(other.id, kind: .owner).command)`."
    }

    private func isAuthorityName(_ match: Match) -> Bool {
        match.kind == .certificate && match.way == .name && view.state.authorities[match.id]?.name == match.name
            && view.state.certificates[match.id] == nil
    }

    /// Whether a revocation of this owner has deleted a credential, such as an OAuth client.
    private func wasRevoked(owner name: String) -> Bool {
        view.state.broadRevocations[RevocationTarget.name(ofSubject: name)]?.group?.permanentLoss != nil
    }

    private func wasRevoked(name: String, kind: Match.Kind?) -> Bool {
        // The revocation of an owner shows this below `Feature.revokedNames`, and even if the CA was added after it.
        if kind == nil, wasRevoked(owner: name) { return true }
        return view.state.trustChanges.contains { record in
            let isOfKind: Bool = record.kind == .revokedCertificateName || (record.kind == .revokedName && kind == nil)
            return isOfKind && record.name == name
        }
    }
}
