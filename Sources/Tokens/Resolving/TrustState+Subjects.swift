internal import HashTreeCollections
internal import TrustStore

/// Finds the source of a subject whose tokens are signed outside the cluster.
extension TrustState {
    /// The imported key whose tokens have this subject.
    func importedKey(ofSubject subject: String) -> ImportedKeyRecord? {
        importedKeys.values.first { VerifiedToken.importedSubject(keyID: $0.id) == subject }
    }
}
