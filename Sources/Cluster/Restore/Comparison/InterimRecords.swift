import HashTreeCollections
import Raft
import TrustStore

/// The records that a history removed or narrowed, as they were just before.
///
/// They may be in neither its first state nor its last. A restored state can still have them, if an operator has added the
/// same certificate to both histories, or if a restore has copied a rotated secret.
struct InterimRecords {
    private enum Record {
        case token(NamedTokenRecord)
        case client(OAuthClientRecord)
        case certificate(TrustedCertificateRecord)
        case authority(AuthorityRecord)
        case role(RoleRecord)
        case issuer(IssuerRecord)
        case importedKey(id: String)
        /// The revocation of this token may have been extended, which keeps its index.
        case revocation(tokenID: String)
    }

    private var records: [(index: LogIndex, record: Record)] = []

    /// - Parameter state: The state before the entry.
    mutating func note(_ changes: [StateChange], at index: LogIndex, in state: TrustState) {
        for key in Set(changes.map(\.key)).sorted() {
            records += Self.records(withKey: key, in: state).map { (index, $0) }
        }
    }

    /// - Parameter state: The state before the entry.
    mutating func noteRevocations(repeatedBy change: any Change, at index: LogIndex, in state: TrustState) {
        let ids: [String] =
            switch change {
            case let list as RevokeTokens: list.tokens.map(\.id)
            case let single as RevokeToken: [single.tokenID]
            case let removal as RemoveNamedToken: [removal.id]
            default: []
            }
        records += ids.filter(state.revokedTokens.contains).map { (index, .revocation(tokenID: $0)) }
    }

    /// Only the records that these entries changed.
    func within(after first: LogIndex, through last: LogIndex) -> InterimRecords {
        InterimRecords(records: records.filter { $0.index > first && $0.index <= last })
    }

    /// A record that merely has the same key as the changed one does no harm.
    private static func records(withKey key: String, in state: TrustState) -> [Record] {
        let found: [Record?] = [
            state.namedTokens[key].map(Record.token), state.oauthClients[key].map(Record.client),
            state.certificates[key].map(Record.certificate), state.authorities[key].map(Record.authority),
            state.roles[key].map(Record.role), state.issuers[key].map(Record.issuer),
            state.importedKeys[key].map { .importedKey(id: $0.id) },
        ]
        return found.compactMap(\.self)
    }

    var tokens: [NamedTokenRecord] { records.compactMap { if case .token(let old) = $0.record { old } else { nil } } }
    var clients: [OAuthClientRecord] {
        records.compactMap { if case .client(let old) = $0.record { old } else { nil } }
    }
    var certificates: [TrustedCertificateRecord] {
        records.compactMap { if case .certificate(let old) = $0.record { old } else { nil } }
    }
    var authorities: [AuthorityRecord] {
        records.compactMap { if case .authority(let old) = $0.record { old } else { nil } }
    }
    var roles: [RoleRecord] { records.compactMap { if case .role(let old) = $0.record { old } else { nil } } }
    var issuers: [IssuerRecord] { records.compactMap { if case .issuer(let old) = $0.record { old } else { nil } } }
    var importedKeyIDs: [String] { records.compactMap { if case .importedKey(let id) = $0.record { id } else { nil } } }
    var revokedTokenIDs: [String] { records.compactMap { if case .revocation(let id) = $0.record { id } else { nil } } }
}
