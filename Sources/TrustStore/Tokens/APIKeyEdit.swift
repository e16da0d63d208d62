import HashTreeCollections
import JOSE

/// New values for one API key. A nil field keeps its value.
package struct APIKeyEdit: Sendable, Equatable, Record {
    package private(set) var id: String = ""
    /// The subject before the edit, for the audit log.
    package private(set) var subject: String = ""
    /// Replaces the subject, to correct a key that was imported with the wrong one.
    package var newSubject: String?
    package var name: String?
    package var scopes: [String]?
    package var audiences: [String]?
    /// A JSON object. An empty array removes the metadata.
    package var metadata: [UInt8]?
    package var lastFour: String?
    package var expiresAt: Int64?
    package var isDisabled: Bool?
    /// An empty ID removes the key from its role.
    package var roleID: String?
    /// True ends every secret that a rotation replaced.
    package var endsOverlap: Bool?

    init() {}

    package init(of record: NamedTokenRecord) {
        id = record.id
        subject = record.subject
    }

    var onlyDisablingOrEnabling: APIKeyEdit {
        var edit = APIKeyEdit()
        edit.id = id
        edit.subject = subject
        edit.isDisabled = isDisabled
        return edit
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
        visit("end_overlap", &endsOverlap, shown: true)
    }

    /// Whether the key could do something as `new` that it could not do as `old`.
    static func widens(_ old: NamedTokenRecord, to new: NamedTokenRecord, ignoringMetadata: Bool = false) -> Bool {
        let becomesEnabled: Bool = old.apiKey?.disabled != nil && new.apiKey?.disabled == nil
        let livesLonger: Bool = new.expiresAt > old.expiresAt
        let gainsScope: Bool = old.scopes.lacksAny(of: new.scopes)
        let oldAudiences: [String] = old.audiences ?? []
        let gainsAudience: Bool = (new.audiences ?? []).contains { audience in
            !oldAudiences.contains { $0.hasSameBytes(as: audience) }
        }
        // Services can base decisions on the metadata, so any change to it counts.
        let changesMetadata: Bool = !ignoringMetadata && new.apiKey?.metadata != old.apiKey?.metadata
        let changesOwner: Bool = new.roleID != old.roleID || !new.subject.hasSameBytes(as: old.subject)
        let gainsSecret: Bool = (new.apiKey?.previousSecrets.count ?? 0) > (old.apiKey?.previousSecrets.count ?? 0)
        return becomesEnabled || livesLonger || gainsScope || gainsAudience || changesMetadata || changesOwner
            || gainsSecret
    }

    /// Whether the edit narrows the key in a way that the key's role could reverse. A role cannot enable a key that an
    /// administrator disabled, bring back a secret, or change the subject.
    package func isReversibleByRole(in state: TrustState) -> Bool {
        guard let old: NamedTokenRecord = state.namedTokens[id], var key: StoredAPIKey = old.apiKey else {
            return false
        }
        if let metadata { key.metadata = metadata.isEmpty ? nil : metadata }
        var new: NamedTokenRecord = applied(to: old, key: key)
        guard let roleID: String = new.roleID, state.roles[roleID]?.allows(.tokens) == true else { return false }
        new.roleID = old.roleID
        new.token.subject = old.subject
        return Self.widens(new, to: old)
    }

    /// Throws if the log would reject the edit from an administrator.
    package func check(in state: TrustState) throws(CommandRefusal) {
        _ = try editedRecord(in: state, hold: Hold(), caller: IssuanceTrace())
    }

    /// Whether the key could do something after the edit that it cannot do in this state.
    package func givesAccess(in state: TrustState) -> Bool {
        guard let old: NamedTokenRecord = state.namedTokens[id], let key: StoredAPIKey = old.apiKey else {
            return false
        }
        return Self.givesAccess(old, to: applied(to: old, key: applied(to: key, hold: Hold())), in: state)
    }

    /// A key that exceeds a narrowed role works again once it fits, so even a narrowing edit can give it access.
    private static func givesAccess(_ old: NamedTokenRecord, to new: NamedTokenRecord, in state: TrustState) -> Bool {
        let beginsToFitRole: Bool = !state.fitsRole(old) && state.fitsRole(new)
        return beginsToFitRole || widens(old, to: new)
    }

    /// Returns the key's record after the edit, or throws the reason for rejecting the edit.
    ///
    /// - Parameters:
    ///   - hold: The hold to store if the edit disables the key.
    ///   - caller: The trace of the caller. A key that gains access becomes a descendant of the caller.
    func editedRecord(
        in state: TrustState, hold: Hold, caller: IssuanceTrace
    ) throws(CommandRefusal) -> NamedTokenRecord {
        guard let old: NamedTokenRecord = state.namedTokens[id], let oldKey: StoredAPIKey = old.apiKey else {
            throw CommandRefusal(.apiKeyUnknown)
        }
        guard !state.isRevoked(apiKey: old) else { throw CommandRefusal(.apiKeyRevoked) }
        if let newSubject, state.broadRevocations[RevocationTarget.name(ofSubject: newSubject)] != nil {
            throw CommandRefusal(.apiKeySubjectRevoked)
        }

        let newKey: StoredAPIKey = applied(to: oldKey, hold: hold)
        var new: NamedTokenRecord = applied(to: old, key: newKey)
        try newKey.checkWhole()
        try StoredAPIKey.checkGrant(scopes: new.scopes, audiences: new.audiences ?? [])
        try Self.checkExpiry(new.expiresAt, of: old, secondsMax: state.settings.apiKeySecondsMax)

        if Self.givesAccess(old, to: new, in: state) {
            try state.checkRole(of: new)
            try new.descend(from: caller)
        }
        return new
    }

    private func applied(to old: StoredAPIKey, hold: Hold) -> StoredAPIKey {
        var key: StoredAPIKey = old
        if let metadata { key.metadata = metadata.isEmpty ? nil : metadata }
        if let lastFour { key.lastFour = lastFour }
        if endsOverlap == true { key.previousSecrets = [] }
        if let isDisabled { key.holds = isDisabled ? [Self.prevailingHold(old.disabled, adding: hold)] : [] }
        return key
    }

    private func applied(to old: NamedTokenRecord, key: StoredAPIKey) -> NamedTokenRecord {
        var record: NamedTokenRecord = old
        record.token.apiKey = key
        if let name { record.token.name = name }
        if let newSubject { record.token.subject = newSubject }
        if let scopes { record.token.scopes = scopes }
        if let audiences { record.token.audiences = audiences }
        if let expiresAt { record.token.expiresAt = expiresAt }
        if let roleID { record.roleID = roleID.isEmpty ? nil : roleID }
        return record
    }

    /// A hold records who disabled a key. A disabled key keeps its first hold, except that an administrator's hold
    /// replaces that of a role. The role can then no longer enable the key.
    private static func prevailingHold(_ current: Hold?, adding new: Hold) -> Hold {
        guard let current else { return new }
        let overridesRole: Bool = new.isByAdministrator && !current.isByAdministrator
        return overridesRole ? new : current
    }

    /// A key that already lives longer than `secondsMax` may keep its expiry. Zero means that there is no limit.
    private static func checkExpiry(
        _ expiresAt: Int64, of old: NamedTokenRecord, secondsMax: Int64
    ) throws(CommandRefusal) {
        guard secondsMax != 0 else { return }
        let latestExpiry: Int64 = max(old.expiresAt, old.issuedAt + secondsMax)
        guard expiresAt <= latestExpiry else { throw CommandRefusal(.apiKeyLifetime) }
    }
}

extension TrustState {
    /// Throws if the token exceeds the limits of its role, or if that role was removed. A token without a role passes.
    fileprivate func checkRole(of token: NamedTokenRecord) throws(CommandRefusal) {
        guard let roleID: String = token.roleID else { return }
        try role(withID: roleID).checkToken(token)
    }

    fileprivate func fitsRole(_ token: NamedTokenRecord) -> Bool { (try? checkRole(of: token)) != nil }
}
