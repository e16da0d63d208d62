internal import HashTreeCollections
internal import TrustStore

/// Keeps a repeated revocation from reaching further than the first one.
///
/// Some meanings of a name count only if it has no other. A revocation can delete the credential that had the name, and
/// the same text would then select one of those meanings.
extension Resolver {
    /// Whether an earlier revocation of the same text and kind has passed over this match.
    func exceedsEarlierRevocation(_ match: Match, of text: String, kind: Match.Kind?) -> Bool {
        // Without a kind, an owner at an issuer makes the text ambiguous instead of being passed over.
        let isAtIssuer: Bool = kind == .owner && match.way == .subjectWithoutIssuer
        return (isAtIssuer || isAuthorityName(match)) && wasRevoked(name: text, kind: kind)
    }

    /// How to revoke what `exceedsEarlierRevocation` has left out, for a text without another match.
    func advice(forRepeated text: String, kind: Match.Kind?) -> String? {
        let candidates: [Match] = kind == .owner ? matches(of: text, kind: kind) : authorities(Identifier(text))
        guard let other: Match = candidates.first(where: { exceedsEarlierRevocation($0, of: text, kind: kind) }) else {
            return nil
        }
        let namesake: String = kind == .owner ? "An owner at an issuer" : "A trusted CA"
        let object: String = kind == .owner ? "that owner" : "the CA"
        return
            "An earlier revocation used this name for another credential. \(namesake) has the same name, and is not affected. "
            + "To revoke \(object), run `\(Remedy.revoke(other.id, kind: kind).command)`."
    }

    private func isAuthorityName(_ match: Match) -> Bool {
        match.kind == .certificate && match.way == .name && view.state.authorities[match.id]?.name == match.name
            && view.state.certificates[match.id] == nil
    }

    private func wasRevoked(name: String, kind: Match.Kind?) -> Bool {
        let recordKinds: [TrustChangeRecord.Kind] =
            switch kind {
            case nil: [.revokedName, .revokedCertificateName, .revokedOwnerName]
            case .owner?: [.revokedOwnerName]
            case .certificate?: [.revokedCertificateName]
            default: []
            }
        // This also works for a revocation from below feature level 8, and if the namesake was added later.
        if recordKinds.contains(.revokedOwnerName), hasDeletedCredential(ofOwner: name) { return true }
        return view.state.trustChanges.contains { recordKinds.contains($0.kind) && $0.name == name }
    }

    /// Whether a revocation of this owner has deleted a credential, such as an OAuth client.
    private func hasDeletedCredential(ofOwner name: String) -> Bool {
        view.state.broadRevocations[RevocationTarget.name(ofSubject: name)]?.group?.permanentLoss != nil
    }
}
