package import Raft

/// The name of a table in which a part of the state is stored.
package struct StateCollection: Sendable, Hashable {
    package let rawValue: String

    init(_ name: String) { rawValue = name }

    /// Returns nil for a collection that this version does not know.
    package init?(rawValue: String) {
        guard Registry.rows[rawValue] != nil else { return nil }
        self.rawValue = rawValue
    }

    package static let allCases = Registry.things.flatMap(\.rows).map { $0.collection }

    /// The collections whose changes include a `RowOrigin`.
    package static let withOrigins = [revokedTokens, requests]

    // The collections whose changes are inspected by other code.
    package static let meta = Self("meta")
    package static let requests = Self("requests")
    package static let revokedTokens = Self("revoked_tokens")
    package static let certificates = Self("certificates")
    package static let broadRevocations = Self("broad_revocations")
    package static let issuers = Self("issuers")
    package static let cluster = ClusterRecord.collection
    package static let members = MemberRecord.collection
    package static let removedMembers = RemovedMemberRecord.collection
    package static let joinTokens = JoinTokenRecord.collection
    package static let namedTokens = NamedTokenRecord.collection
    package static let revokedSerials = RevokedSerialsRecord.collection
    package static let signingKeys = SigningKeyRecord.collection
    package static let importedKeys = ImportedKeyRecord.collection
    package static let authorities = AuthorityRecord.collection
    package static let revocationLists: StateCollection = RevocationListRecord.collection
    package static let issuedCertificates = IssuedCertificateRecord.collection
    package static let clusterList = ClusterListRecord.collection
    package static let clusterListEntries: StateCollection = ClusterListEntry.collection
}

/// The log entry that created a row. It accompanies every change in collections that can have millions of rows, so that
/// those rows can be stored in log order.
package struct RowOrigin: Sendable, Equatable {
    package let index: LogIndex
    /// True if this change creates the row, which means that no row has its key yet.
    package let isNew: Bool

    package init(index: LogIndex, isNew: Bool) {
        self.index = index
        self.isNew = isNew
    }
}

/// One row to store (or, without a value, to remove). The value is JSON text.
package struct StateChange: Sendable, Equatable {
    package let collection: StateCollection
    package let key: String
    package let value: [UInt8]?
    /// Not part of the state or of its digest.
    package let origin: RowOrigin?

    package init(collection: StateCollection, key: String, value: [UInt8]?, origin: RowOrigin? = nil) {
        self.collection = collection
        self.key = key
        self.value = value
        self.origin = origin
    }
}
