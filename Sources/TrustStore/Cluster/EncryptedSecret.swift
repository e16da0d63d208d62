import HashTreeCollections
import JOSE

/// A secret that the state stores in encrypted form. A copy of a data directory or a backup reveals all of them.
package struct EncryptedSecret: Sendable, Hashable {
    /// A test compares these kinds with the encrypted fields of all records.
    package enum Kind: String, Sendable, CaseIterable {
        case joinToken = "join_token"
        case addToken = "add_token"
        case encryptionKey = "encryption_key"
        case signingKey = "signing_key"
        /// The secret behind `auth create-token`.
        case nodeSecret = "node_secret"
        case importedKey = "imported_key"
        case clusterAuthority = "cluster_ca"
        case serverCertificate = "server_certificate"
    }

    package let kind: Kind
    package var id: String = ""
    package var name: String = ""
    /// Public bytes that identify a secret without an ID.
    var marker: [UInt8] = []
}

extension TrustState {
    /// The secrets that still give access. A secret keeps its identity when the encryption key is rotated.
    package var encryptedSecrets: [EncryptedSecret] {
        EncryptedSecret.Kind.allCases.flatMap { kind in secrets(kind).sorted { $0.id < $1.id } }
    }

    private func secrets(_ kind: EncryptedSecret.Kind) -> [EncryptedSecret] {
        /// One secret for each marker that is not nil.
        func marked(_ markers: [UInt8]?...) -> [EncryptedSecret] {
            markers.compactMap(\.self).map { EncryptedSecret(kind: kind, marker: $0) }
        }
        func imported(where isIncluded: (ImportedKeyRecord) -> Bool) -> [EncryptedSecret] {
            importedKeys.values.filter(isIncluded).map { EncryptedSecret(kind: kind, id: $0.id, name: $0.name ?? "") }
        }

        switch kind {
        case .joinToken: return joinTokens.values.map { EncryptedSecret(kind: kind, id: $0.id, name: $0.memberName) }
        case .addToken: return addTokens.values.map { EncryptedSecret(kind: kind, id: $0.id, name: $0.name) }
        case .encryptionKey: return marked(cluster?.dataKeyID)
        case .signingKey:
            let usableKeys: [SigningKeyRecord] = signingKeys.values.filter { $0.state != .retired }
            return usableKeys.map { EncryptedSecret(kind: kind, id: $0.kid, name: $0.algorithm.rawValue) }
        case .nodeSecret: return imported { $0.origin == .cluster }
        case .importedKey: return imported { $0.origin != .cluster }
        case .clusterAuthority: return marked(cluster?.caCertificate, cluster?.formerAuthority?.certificate)
        case .serverCertificate: return marked(cluster?.serverCertificate.first)
        }
    }
}
