internal import Crypto
internal import HashTreeCollections
internal import TrustStore

extension TokenView {
    /// Describes the replicated keys and CAs that this member cannot load, and whose credentials it therefore rejects.
    /// The member that added them could load them, but libraries and their policies differ between machines.
    package var unusableKeys: [String] {
        var names: [String] = []
        for record in state.signingKeys.values where record.state != .retired && isUnusable(record) {
            names.append("signing key \(record.kid)")
        }
        let imported: [String] = keys.importedKeys(in: state).map(\.id)
        for id in state.importedKeys.keys where keys.hasSecrets && !imported.contains(id) {
            names.append("imported key \(id)")
        }
        for issuer in state.issuers.values
        where issuer.keys.contains(where: { keys.issuerKeys(of: issuer)?[$0] == nil }) {
            names.append("a key of the issuer \(issuer.name)")
        }
        for authority in state.authorities.values where (try? Certificate(der: authority.certificate)) == nil {
            names.append("trusted CA \(authority.name)")
        }
        return names.sorted()
    }

    private func isUnusable(_ record: SigningKeyRecord) -> Bool {
        let key: TokenKey? = keys.key(for: record)
        // `hasSecrets` is false on a verifier, which never signs.
        let mustSign: Bool = keys.hasSecrets && record.state != .retiring
        if mustSign { return key?.signing == nil }
        // A member without secrets can load only a public key.
        let mustVerify: Bool = keys.hasSecrets || record.publicKey != nil
        return mustVerify && key == nil
    }
}
