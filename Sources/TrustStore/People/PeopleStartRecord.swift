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
    /// A token that was issued up to this second can act as a person without a claim that says so. Nil unless people
    /// could issue tokens when the cluster began to support `Feature.people`.
    package var unattributedUntil: Int64? { self[PeopleStartRecord.self][PeopleStartRecord.onlyKey]?.seconds }

    /// Whether the subject is an issuer's user, or may be the address of one who signs in now or later.
    package func mayBePerson(_ subject: String) -> Bool {
        issuer(ofPrefixedSubject: subject) != nil || subject.contains("@")
    }
}

extension NamedTokenRecord {
    /// Whether it has the admin scope or a role.
    package var mayIssueTokens: Bool { scopes.contains { $0 == "admin" || RoleScope.name(in: $0) != nil } }
}

extension Step {
    /// Called when the feature level reaches that of `Feature.people`.
    mutating func beginAttributingTokens() {
        let hasAdministrators: Bool = state.issuers.values.flatMap(\.rules).contains { $0.scopes.contains("admin") }
        let hasIssuingTokens: Bool = state.namedTokens.values.contains {
            $0.mayIssueTokens && state.mayBePerson($0.subject)
        }
        let hasIssuingRoles: Bool = state.roles.values.contains { $0.allows(.tokens) }
        if hasAdministrators || hasIssuingTokens || hasIssuingRoles { put(PeopleStartRecord(seconds: now)) }
    }
}
