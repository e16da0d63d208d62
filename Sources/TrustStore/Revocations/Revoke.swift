import HashTreeCollections
import Raft

/// Revokes a subject, a certificate, a key, an issuer, a session or all tokens. `RevokeToken` revokes a single token.
package struct Revoke: AppliedChange {
    static let kind = ChangeKind("revoke", event: "revocation-created")
    var facts: ChangeFacts { .removal }

    /// Like `RevocationTarget`, but the cutoff time is optional. Nil means the leader's timestamp.
    package enum Target: Sendable, Equatable {
        case subject(String, before: Int64?)
        case certificate(fingerprint: String)
        case key(kid: String)
        case everything(before: Int64?)
        case issuer(String, before: Int64?)
        case session(String, issuer: String)
    }

    package var target = Target.everything(before: nil)
    package var reason: String?
    /// True if a revocation of all tokens applies only to JWTs.
    package var keepsAPIKeys: Bool = false

    /// The maximum lifetime of an external issuer's token that belongs to a session.
    package static let sessionSecondsMax: Int64 = 30 * 86_400

    /// How far in the future `before` may be. It allows for issuers whose clocks are ahead.
    static let aheadSecondsMax: Int64 = 600

    init() {}

    package init(_ target: Target, reason: String?, keepsAPIKeys: Bool = false) {
        self.keepsAPIKeys = keepsAPIKeys
        self.target = target
        self.reason = reason
    }

    /// The target as it is stored when the change is applied at `now`.
    func target(at now: Int64) -> RevocationTarget {
        switch target {
        case .subject(let subject, let before): .subject(subject, before: before ?? now)
        case .certificate(let fingerprint): .certificate(fingerprint: fingerprint)
        case .key(let kid): .key(kid: kid)
        case .everything(let before): .everything(before: before ?? now)
        case .issuer(let name, let before): .issuer(name, before: before ?? now)
        case .session(let id, let issuer): .session(id, issuer: issuer, until: now + Self.sessionSecondsMax)
        }
    }

    /// Returns a copy with `latest` as the cutoff. Nil if the revocation already has a cutoff or needs none.
    ///
    /// The log's time can be behind the clock of a member that has just issued a token. `latest` is the latest issue
    /// time that any token can have.
    func dated(_ latest: Int64) -> Revoke? {
        switch target {
        case .subject(let subject, nil): Revoke(.subject(subject, before: latest), reason: reason)
        case .everything(nil): Revoke(.everything(before: latest), reason: reason, keepsAPIKeys: keepsAPIKeys)
        case .issuer(let name, nil): Revoke(.issuer(name, before: latest), reason: reason)
        case .subject, .everything, .certificate, .key, .issuer, .session: nil
        }
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        var flat = FlatTarget(target)
        flat.fields(&visit)
        visit("reason", &reason, .text, shown: true)
        if flat.kind == .everything { visit("keeps_api_keys", &keepsAPIKeys, absent: false, since: 5) }
        target = flat.target
    }

    /// Validates the fields of the target. The time only fills in defaults, so zero serves as a placeholder.
    func checkWhole() throws(CommandRefusal) { try target(at: 0).checkFields() }

    func summarize(to writer: inout RecordWriter) {
        if case .everything = target { writer.put("everything", true) }
        if keepsAPIKeys { writer.put("keeps_api_keys", true) }
    }

    /// A restore from an earlier backup keeps the effect of this change without repeating it.
    func repetition(in state: TrustState) -> Repetition { .implied }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations", result?.id) }

    /// Each target has at most one revocation, except for subjects. A second revocation that covers nothing more
    /// returns the first one, which has been in effect since its own entry.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let target: RevocationTarget = target(at: step.now)
        try Self.check(target, in: step)
        switch target {
        case .everything(let before):
            return try revokeEverything(before: before, &step)
        case .key(let kid):
            try Self.removeOrRetireKey(kid, &step)
        case .session:
            // At higher feature levels, the leader removes expired session revocations.
            if !step.state.supports(.signOutLimits) { step.forgetEndedSessions() }
        case .subject, .certificate, .issuer, .formerCertificate, .formerAuthority:
            break
        }

        if let stacked: CommandResult = step.stackRevocation(of: target, reason: reason) { return stacked }
        if let earlier = step.state.broadRevocations[target.name], earlier.target.includes(target) {
            return CommandResult(id: earlier.id, index: earlier.index)
        }
        try step.putRevocation(of: target, reason: reason)
        return step.done(String(step.index.rawValue))
    }

    /// Rejects a cutoff that is too far in the future, and an issuer that does not exist.
    private static func check(_ target: RevocationTarget, in step: Step) throws(CommandRefusal) {
        if let before = target.before, before > step.now + Self.aheadSecondsMax {
            throw .invalid(
                "before",
                "must be at most \(Self.aheadSecondsMax) s in the future: tokens not yet issued are not revoked")
        }
        switch target {
        case .issuer(let name, _), .session(_, let name, _): _ = try step.issuer(name)
        case .subject, .certificate, .key, .everything, .formerCertificate, .formerAuthority: break
        }
    }

    /// Runs even if the key is already revoked, so that the state always matches the revocation.
    private static func removeOrRetireKey(_ kid: String, _ step: inout Step) throws(CommandRefusal) {
        let removesImportedKey: Bool = step.state.supports(.removedSecrets) && step.state.importedKeys[kid] != nil
        if removesImportedKey { _ = try RemoveImportedKey(id: kid).apply(to: &step) }

        let isSigningKey: Bool = step.state.signingKeys[kid] != nil
        let isAlreadyRevoked: Bool = step.state.broadRevocations[RevocationTarget.key(kid: kid).name] != nil
        let isUnknown: Bool = !isSigningKey && !removesImportedKey && !isAlreadyRevoked
        // For an unknown key, `RetireSigningKey` supplies the rejection.
        if isSigningKey || isUnknown { _ = try RetireSigningKey(kid: kid, retiringSeconds: 0).apply(to: &step) }
    }

    /// Neither the cutoff for JWTs nor the one for API keys ever moves back.
    private func revokeEverything(before: Int64, _ step: inout Step) throws(CommandRefusal) -> CommandResult {
        let earlier: BroadRevocationRecord? = step.state.revocationOfEverything(forAPIKey: false)
        // A cutoff of zero stands for no revocation. Here, "key" means an API key.
        let earlierKeyCutoff: Int64 = step.state.revocationOfEverything(forAPIKey: true)?.target.before ?? 0
        let jwtCutoff: Int64 = max(earlier?.target.before ?? 0, before)
        let keyCutoff: Int64 = keepsAPIKeys ? earlierKeyCutoff : max(earlierKeyCutoff, before)
        if let earlier, earlier.target.before == jwtCutoff, earlierKeyCutoff == keyCutoff {
            return CommandResult(id: earlier.id, index: earlier.index)
        }
        // Tokens of the cluster's own imported key have no issue time. The key is therefore deleted, and its
        // replacement is newer than the revocation.
        if let clusterKey = step.state.clusterImportedKey { step.remove(ImportedKeyRecord.self, clusterKey.id) }
        try step.putRevocation(of: .everything(before: jwtCutoff), reason: reason)
        if keyCutoff < jwtCutoff, var record = step.state.revocationOfEverything(forAPIKey: false) {
            record.apiKeysBefore = keyCutoff
            step.put(record)
        }
        return step.done(String(step.index.rawValue))
    }
}
