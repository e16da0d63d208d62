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
    /// True if a revocation of all tokens can be undone.
    package var isReversible: Bool = false
    /// Only revocations of subjects and certificates store it.
    package var group: RevocationGroup?
    /// The name and key of a CA, if the target is one of its certificates. All of them are then revoked.
    package var authority: String?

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
        var dated: Revoke = self
        switch target {
        case .subject(let subject, nil): dated.target = .subject(subject, before: latest)
        case .everything(nil): dated.target = .everything(before: latest)
        case .issuer(let name, nil): dated.target = .issuer(name, before: latest)
        case .subject, .everything, .certificate, .key, .issuer, .session: return nil
        }
        return dated
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        var flat = FlatTarget(target)
        flat.fields(&visit)
        visit("reason", &reason, .text, shown: true)
        if flat.kind == .everything { visit("keeps_api_keys", &keepsAPIKeys, absent: false) }
        visit("is_reversible", &isReversible, absent: false)
        visit("group", &group)
        visit("authority", &authority, .text, since: Feature.lastingRevocations.level)
        target = flat.target
    }

    /// Validates the fields of the target. The time only fills in defaults, so zero serves as a placeholder.
    func checkWhole() throws(CommandRefusal) { try target(at: 0).checkFields() }

    func summarize(to writer: inout RecordWriter) {
        if case .everything = target { writer.put("everything", true) }
        if keepsAPIKeys { writer.put("keeps_api_keys", true) }
    }

    func remnant(in state: TrustState) -> TrustChangeRecord? {
        switch target {
        case .subject(let name, _): state.remnant(ofOwner: name)
        case .issuer(let name, _): state.remnant(named: name)
        case .key(let kid): state.remnant(named: state.importedKeys[kid]?.name) ?? state.remnant(named: kid)
        case .certificate(let fingerprint):
            state.remnant(.revokedCertificateName, named: state.certificates[fingerprint]?.name)
        case .everything, .session: nil
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations", result?.id) }

    /// Revocations that can be undone are stacked. Any other target has one revocation, and a second revocation that
    /// covers nothing more returns the first one, which has been in effect since its own entry.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let target: RevocationTarget = target(at: step.now)
        try Self.check(target, in: step)
        switch target {
        case .everything(let before):
            let cutoffs = EverythingCutoffs(jwts: before, apiKeys: keepsAPIKeys ? 0 : before)
            return try step.revokeEverything(upTo: cutoffs, reason: reason, isReversible: isReversible)
        case .key(let kid):
            try Self.removeOrRetireKey(kid, &step)
        case .session:
            // At higher feature levels, the leader removes expired session revocations.
            if !step.state.follows(.signOutLimits) { step.forgetEndedSessions() }
        case .subject, .certificate, .issuer, .formerCertificate, .formerAuthority:
            break
        }

        var new: BroadRevocationRecord = step.newRevocation(of: target, reason: reason)
        if target.canAlwaysBeWithdrawn { new.group = group }
        if target.kind == .certificate { new.authority = authority }
        if let stacked: CommandResult = step.stackRevocation(new) { return stacked }
        return try step.mergeRevocation(new)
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
        let removesImportedKey: Bool = step.state.follows(.removedSecrets) && step.state.importedKeys[kid] != nil
        if removesImportedKey { _ = try RemoveImportedKey(id: kid).apply(to: &step) }

        let isSigningKey: Bool = step.state.signingKeys[kid] != nil
        let isAlreadyRevoked: Bool = step.state.broadRevocations[RevocationTarget.key(kid: kid).name] != nil
        let isUnknown: Bool = !isSigningKey && !removesImportedKey && !isAlreadyRevoked
        // For an unknown key, `RetireSigningKey` supplies the rejection.
        if isSigningKey || isUnknown { _ = try RetireSigningKey(kid: kid, retiringSeconds: 0).apply(to: &step) }
    }
}

extension TrustState {
    /// Nil unless the owner has a stored credential, and a CA or an owner at an issuer has the same name.
    fileprivate func remnant(ofOwner name: String) -> TrustChangeRecord? {
        let isAtIssuer: Bool = issuers.keys.contains { hasToken(of: "\($0):\(name)") }
        guard let record: TrustChangeRecord = remnant(.revokedOwnerName, named: name, hasOtherNamesake: isAtIssuer)
        else { return nil }
        let hasCredential: Bool =
            hasToken(of: name) || oauthClients.values.contains { $0.name == name }
            || addTokens.values.contains { $0.name == name } || certificates.values.contains { $0.name == name }
        return hasCredential ? record : nil
    }

    private func hasToken(of subject: String) -> Bool { tokens(ofSubject: subject).contains { _ in true } }
}
