import HashTreeCollections
import Notation
package import Raft

/// The stored CRLs of a CA, without their serial numbers. A list is uploaded in many log entries. The previous one stays in effect
/// until the last entry commits the new one.
package struct RevocationListRecord: Sendable, Equatable {
    package enum State: Sendable {
        /// Its upload is in progress, and it has no effect.
        case uploading
        /// It revokes, but does not count as the CA's CRL until a `NewAuthority` or `ActivateRevocationLists` follows.
        case staged
        case active
        /// It revokes, but does not count as the CA's CRL, and is never overdue.
        case retained
        /// Like `retained`, for revocations that the CA lost when it was restored.
        case lost
    }

    /// The index of the log entry that began the upload. It identifies the CRL.
    package var index = LogIndex.zero
    /// The fingerprint of its holder, which is one certificate of the CA. Empty if the list is retained or lost.
    package var authority = ""
    /// The newest of `crls`, with the count of all stored serial numbers.
    package var contents = RevocationListContents()
    /// Nil before `Feature.lastingRevocations`.
    package var merged: MergedCRLs?
    var isInForce = false
    /// The time of the last log entry that changed this CRL.
    package var changedAt: Int64 = 0
    package var createdBy = ""
    /// The CA's name and key, if the list is staged, retained or lost. Activating a list clears it.
    package var inactiveFor: String?
    /// True if it was stored under another certificate of its CA, which has been removed.
    package var isInherited: Bool = false
    /// The ID of the earlier CRL whose stored serial numbers this one has taken over and amended.
    var amends: String?
    /// When a CRL with this scope replaced one that it does not cover.
    var narrowedAt: Int64?
    var isLostByIssuer: Bool = false

    package var id: String { Self.id(index) }
    /// The CA's last CRL for each scope.
    package var crls: [RevocationListContents] { merged?.crls ?? [contents] }
    /// How many of its serial numbers only earlier CRLs list. It is too low by those that several CRLs list.
    package var keptCount: Int64 { max(0, crls.reduce(contents.count) { $0 - $1.count - ($1.delta?.count ?? 0) }) }
    var isStaged: Bool { inactiveFor != nil && !authority.isEmpty }
    var serialsID: String { amends ?? id }

    package var state: State {
        guard isInForce else { return .uploading }
        guard inactiveFor != nil else { return .active }
        if isStaged { return .staged }
        return isLostByIssuer ? .lost : .retained
    }

    package static func id(_ index: LogIndex) -> String { Hex.digits(index.rawValue) }
}

extension RevocationListRecord: TableRow {
    static let collection = StateCollection("revocation_lists")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, RevocationListRecord>>? { \.revocationLists }
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("index", &index)
        visit("authority", &authority)
        visit("contents", &contents)
        visit("is_in_force", &isInForce)
        visit("changed_at", &changedAt)
        visit("created_by", &createdBy)
        visit("retained_for", &inactiveFor)
        visit("is_inherited", &isInherited, absent: false)
        visit("amends", &amends)
        visit("narrowed_at", &narrowedAt)
        visit("is_lost_by_issuer", &isLostByIssuer, absent: false)
        visit("merged", &merged)
    }
}

extension TrustState {
    /// A CRL that revokes no certificate has no stored serial numbers.
    package func serials(of list: RevocationListRecord) -> RevokedSerials {
        revokedSerials[list.serialsID] ?? RevokedSerials()
    }
}
