import HashTreeCollections

/// When an upgraded cluster began to record in each token whether it acts as a person.
struct PeopleStartRecord: TableRow {
    static let collection: StateCollection = StateCollection("people_start")
    fileprivate static let onlyKey: String = "start"

    var seconds: Int64 = 0

    var key: String { Self.onlyKey }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("seconds", &seconds) }
}

extension TrustState {
    /// A token that was issued up to this second can act as a person without a claim that says so. Nil unless an issuer's
    /// users could be administrators when the cluster began to support `Feature.people`.
    package var unattributedUntil: Int64? { self[PeopleStartRecord.self][PeopleStartRecord.onlyKey]?.seconds }
}

extension Step {
    /// Called when the feature level reaches that of `Feature.people`.
    mutating func beginAttributingTokens() {
        let hasAdministrators: Bool = state.issuers.values.flatMap(\.rules).contains { $0.scopes.contains("admin") }
        if hasAdministrators { put(PeopleStartRecord(seconds: now)) }
    }
}
