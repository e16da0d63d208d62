package import Raft

/// The name under which a part of the state is stored: a table each.
package struct StateCollection: Sendable, Hashable {
    package let rawValue: String

    init(_ name: String) { rawValue = name }

    /// Nil for one that this version does not know.
    package init?(rawValue: String) {
        guard Registry.rows[rawValue] != nil else { return nil }
        self.rawValue = rawValue
    }

    package static let allCases = Registry.things.flatMap(\.rows).map { $0.collection }

    /// Those whose changes name a `RowOrigin`.
    package static let withOrigins = [revokedTokens, requests]

    // Those that somebody looks at changes for.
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
    package static let issuedCertificates = IssuedCertificateRecord.collection
    package static let clusterList = ClusterListRecord.collection
}

/// The entry that made a row, said with every change of rows that come by the million, so that they can be stored in that order.
package struct RowOrigin: Sendable, Equatable {
    /// Below it a state may go to a member that expects each row under its key.
    static let featureLevel: Int64 = 2

    package let index: LogIndex
    /// This change makes the row: there is none of its key yet.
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
    /// No part of the state, nor of its digest.
    package let origin: RowOrigin?

    package init(collection: StateCollection, key: String, value: [UInt8]?, origin: RowOrigin? = nil) {
        self.collection = collection
        self.key = key
        self.value = value
        self.origin = origin
    }
}
