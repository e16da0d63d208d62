internal import HashTreeCollections
internal import TrustStore

/// Finds the source of a subject whose tokens are signed outside the cluster.
extension TrustState {
    /// The trusted issuer of a subject of the form `ISSUER:NAME`.
    func issuer(ofPrefixedSubject subject: String) -> IssuerRecord? {
        guard let name: String = IssuerName.prefix(ofSubject: subject) else { return nil }
        return issuers[name]
    }

    /// The imported key whose tokens have this subject.
    func importedKey(ofSubject subject: String) -> ImportedKeyRecord? {
        importedKeys.values.first { VerifiedToken.importedSubject(keyID: $0.id) == subject }
    }
}
