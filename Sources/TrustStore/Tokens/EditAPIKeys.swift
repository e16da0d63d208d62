import HashTreeCollections
import JOSE

/// New values for one API key. A nil field keeps its value.
package struct APIKeyEdit: Sendable, Equatable, Record {
    package private(set) var id: String = ""
    /// The subject before the edit, for the audit log.
    package private(set) var subject: String = ""
    /// Corrects an import.
    package var newSubject: String?
    package var name: String?
    package var scopes: [String]?
    package var audiences: [String]?
    /// A JSON object. No bytes remove the metadata.
    package var metadata: [UInt8]?
    package var lastFour: String?
    package var expiresAt: Int64?
    package var isDisabled: Bool?
    /// An empty ID removes the key from its role.
    package var roleID: String?

    init() {}

    package init(of record: NamedTokenRecord) {
        id = record.id
        subject = record.subject
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: "token_id")
        visit("subject", &subject, .text, shown: true)
        visit("new_subject", &newSubject, .text, shown: true)
        visit("name", &name, .text, shown: true)
        visit("scopes", &scopes, .scopes, shown: true)
        visit("audiences", &audiences, shown: "audience", max: StateLimits.audiencesMax)
        visit("metadata", &metadata, max: StoredAPIKey.metadataBytesMax)
        visit("last_four", &lastFour, .key, shown: true)
        visit("expires_at", &expiresAt, .time, shown: true)
        visit("disabled", &isDisabled, shown: true)
        visit("role_id", &roleID, shown: true)
    }

    /// Whether the edit can let the key do something new. Services can base decisions on the metadata.
    static func widens(_ old: NamedTokenRecord, to new: NamedTokenRecord) -> Bool {
        let isEnabled: Bool = old.apiKey?.disabled != nil && new.apiKey?.disabled == nil
        let hasNewAudience: Bool = (new.audiences ?? []).contains { name in
            old.audiences?.contains { $0.hasSameBytes(as: name) } != true
        }
        return isEnabled || hasNewAudience || new.expiresAt > old.expiresAt
            || !new.scopes.allSatisfy(old.scopes.contains)
            || new.apiKey?.metadata != old.apiKey?.metadata || new.roleID != old.roleID
            || !new.subject.hasSameBytes(as: old.subject)
    }

    /// Throws if the log would reject the edit from an administrator.
    package func check(in state: TrustState) throws(CommandRefusal) {
        _ = try result(in: state, hold: Hold(), caller: IssuanceTrace())
    }

    fileprivate func result(in state: TrustState, hold: Hold, caller: IssuanceTrace) throws(CommandRefusal)
        -> NamedTokenRecord
    {
        guard let old: NamedTokenRecord = state.namedTokens[id], var key: StoredAPIKey = old.apiKey else {
            throw CommandRefusal(.apiKeyUnknown)
        }
        guard !state.isRevoked(apiKey: old) else { throw CommandRefusal(.apiKeyRevoked) }
        if let newSubject, state.broadRevocations[RevocationTarget.name(ofSubject: newSubject)] != nil {
            throw CommandRefusal(.apiKeySubjectRevoked)
        }
        if let metadata { key.metadata = metadata.isEmpty ? nil : metadata }
        key.lastFour = lastFour ?? key.lastFour
        if isDisabled == false { key.holds = [] }
        // An administrator takes over a role's hold, so that the role can no longer lift it.
        if isDisabled == true, key.disabled.map({ $0.roleID != nil && hold.roleID == nil }) ?? true {
            key.holds = [hold]
        }
        var new: NamedTokenRecord = old
        new.token.name = name ?? old.name
        new.token.subject = newSubject ?? old.subject
        new.token.apiKey = key
        new.token.scopes = scopes ?? old.scopes
        new.token.audiences = audiences ?? old.audiences
        new.token.expiresAt = expiresAt ?? old.expiresAt
        if let roleID { new.roleID = roleID.isEmpty ? nil : roleID }
        try key.checkWhole()
        try StoredAPIKey.checkGrant(scopes: new.scopes, audiences: new.audiences ?? [])
        let secondsMax: Int64 = state.settings.apiKeySecondsMax
        guard secondsMax == 0 || new.expiresAt <= max(old.expiresAt, old.issuedAt + secondsMax) else {
            throw CommandRefusal(.apiKeyLifetime)
        }

        func checkRole(_ record: NamedTokenRecord) throws(CommandRefusal) {
            try record.roleID.map(state.role(withID:))?.checkToken(record)
        }
        // A key that exceeds a narrowed role works again once it fits.
        let beginsToFit: Bool = (try? checkRole(old)) == nil && (try? checkRole(new)) != nil
        guard beginsToFit || Self.widens(old, to: new) else { return new }
        try checkRole(new)
        try new.descend(from: caller)
        return new
    }
}

/// Changes API keys without changing their secrets. The issue time stays, so no edit escapes a revocation.
package struct EditAPIKeys: AppliedChange {
    static let kind = ChangeKind("edit_api_keys", event: "tokens-updated", since: 5)
    var facts: ChangeFacts { ChangeFacts(access: .edited(narrows: narrows), trust: .unchanged) }
    var recordsTrace: Bool { true }

    private(set) var edits: [APIKeyEdit] = []
    private var reason: String?

    init() {}

    package init(_ edits: [APIKeyEdit], reason: String? = nil) {
        self.edits = edits
        self.reason = reason
    }

    /// Divides the edits among changes that each fit into one log entry.
    package static func parts(of edits: [APIKeyEdit]) -> [EditAPIKeys] {
        ImportAPIKeys.batches(of: edits) { RecordEncoder.encode($0).count + 1 }.map { EditAPIKeys($0) }
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("edits", &edits, max: ImportAPIKeys.countMax)
        visit("reason", &reason, .text, shown: true)
    }

    func summarize(to writer: inout RecordWriter) {
        guard edits.count == 1 else { return ForgetRevocations.summarize(edits.map(\.id), to: &writer) }
        var edit: APIKeyEdit = edits[0]
        var summary = FieldSummary(writer: writer)
        edit.fields(&summary)
        writer = summary.writer
        if edit.metadata != nil { writer.put("metadata_changed", true) }
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        edits.contains { edit in
            guard let old = before.namedTokens[edit.id], let new = after.namedTokens[edit.id] else { return false }
            // A key that was widened may since have been revoked as a descendant of its editor.
            return APIKeyEdit.widens(new, to: old) || after.revocation(covering: new.trace) != nil
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("tokens", edits.count == 1 ? edits[0].id : nil) }

    func tokenSubjects(in state: TrustState) -> [String] { edits.map(\.subject) + edits.compactMap(\.newSubject) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for edit in edits {
            step.put(try edit.result(in: step.state, hold: step.hold(reason: reason), caller: step.trace))
        }
        return step.done("")
    }
}

extension TrustState {
    func role(withID id: String) throws(CommandRefusal) -> RoleRecord {
        guard let role: RoleRecord = roles[id] else { throw CommandRefusal(.roleUnknown) }
        return role
    }
}
