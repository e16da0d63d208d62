import HashTreeCollections
import Raft
import TrustStore

/// Applies the revocations and removals after the backup for `--audit-export`, which grants no access.
package struct AuditExportReview: Sendable {
    /// How many changes of each kind were applied.
    package private(set) var counts: [String: Int] = [:]
    /// How many changes of each kind users made that the option does not repeat.
    package private(set) var lostCounts: [String: Int] = [:]
    /// The revocations and removals that could not be applied.
    package private(set) var failures: [String] = []
    /// The further changes that may have taken access away, and are undone.
    package private(set) var undone: [String] = []

    /// The option fails if a user took access away with a change of any other kind.
    private static let repeatedKinds: [any Change.Type] = [
        Revoke.self, RevokeToken.self, RevokeTokens.self, RevokeDescendants.self, SuspendSubject.self,
        RotateAPIKey.self,
        ForgetAPIKeys.self, RenewCertificate.self, RetireSigningKey.self, RemoveAddToken.self, RemoveAuthority.self,
        RemoveCertificate.self, RemoveImportedKey.self, RemoveIssuer.self, RemoveIssuerRule.self, RemoveJoinToken.self,
        RemoveNamedToken.self, RemoveOAuthClient.self, RemoveRole.self, ChangeMember.self, NoteRequest.self,
        RecordBackup.self, RecordKeyExport.self,
    ]

    init(_ later: LaterEntries, after backup: Replay, in rebuilding: inout Rebuilding, custody: KeyCustody) throws {
        var branch = Branch(from: backup, commonIndex: backup.applied.index, droppedThrough: .zero)
        var omitted: [(index: LogIndex, command: Command)] = []
        var removals: [MissingRevocation] = []
        var level: Int64 = rebuilding.state.featureLevel
        try branch.follow(later.entries, after: backup) { command, index in
            // Below its own level, the removal of a renewed CA's old certificate would delete the CA's CRL.
            if command.change is RemoveAuthority { level = max(level, command.change.featureLevel) }
            if let removal: MissingRevocation = Self.removal(by: command.change) { removals.append(removal) }
            if let part: Command = Self.omittedPart(of: command) { omitted.append((index, part)) }
        }
        var comparison: RevocationComparison = branch.whole
        comparison.grantsNothing = true
        for (index, command) in omitted {
            if comparison.losesRestriction(without: command) {
                throw StartError.cannotReplay(
                    "--audit-export cannot repeat entry \(index), which took access away (\(LoggedChange(command, at: index).summary)); "
                        + "nothing was restored; pass the export with --replay instead")
            }
            lostCounts[command.kind.name, default: 0] += 1
        }

        if level > rebuilding.state.featureLevel { _ = rebuilding.attempt(RaiseFeatureLevel(level)) }
        let firstPosition: Int = rebuilding.entries.count
        rebuilding.repeatRevocations(of: comparison)
        rebuilding.remedy(removals)
        for entry in rebuilding.entries[firstPosition...] {
            counts[try Command(decoding: entry.payload).kind.name, default: 0] += 1
        }
        // The successor of a retired key is not in the backup. Without a new key, the cluster could not issue tokens.
        try RestoredSecrets.createMissingKeys(like: comparison.after, with: custody, in: &rebuilding)
        let remaining: [MissingRevocation] = rebuilding.missing(comparison)
        failures = remaining.filter { !$0.needsDecision }.map(\.text)
        undone = remaining.filter(\.needsDecision).map(\.text)
    }

    /// These are repeated even if their target was added again, because scripts add it again after the restore.
    private static func removal(by change: any Change) -> MissingRevocation? {
        let remedy: MissingRevocation.Remedy
        switch change {
        case let removal as RemoveAuthority: remedy = .authorityRemoval(fingerprint: removal.fingerprint)
        case let removal as RemoveIssuer: remedy = .changes([RemoveIssuer(name: removal.name)])
        case let removal as RemoveIssuerRule: remedy = .changes([RemoveIssuerRule(removal.name, of: removal.issuer)])
        default: return nil
        }
        return MissingRevocation(change.kind.name, remedy)
    }

    /// Nil if the whole command is repeated, or if no user made it.
    private static func omittedPart(of command: Command) -> Command? {
        let isRepeated: Bool = repeatedKinds.contains { $0 == type(of: command.change) }
        guard !isRepeated, command.actor.method != TrustStore.Actor.system.method else { return nil }
        var part: any Change = command.change
        if var edit = part as? ChangeCertificate {
            edit.replacement = nil
            part = edit
        } else if var edit = part as? ChangeOAuthClient, edit.secret != nil {
            edit.secret = nil
            edit.expectedVersion = nil
            if edit == ChangeOAuthClient(id: edit.id) { return nil }
            part = edit
        }
        let proposal = TrustStore.Proposal(
            requestID: command.requestID, proposedAfter: command.proposedAfter, actor: command.actor, change: part)
        return Command(proposal, stampedAtMilliseconds: command.stampedAtMilliseconds)
    }
}

extension RevocationComparison {
    /// Whether the command took access away from the first state, or brought a CRL or a CRL URL to one of its CAs.
    fileprivate func losesRestriction(without command: Command) -> Bool {
        guard let added = command.change as? NewAuthority else { return command.removesAccess(from: before, to: after) }
        let kept: [AuthorityRecord] = before.authorities(withIdentity: added.identity).filter {
            after.authorities[$0.fingerprint] != nil
        }
        guard !kept.isEmpty, before.authorities[added.fingerprint] == nil else { return false }
        let urls: [String] = [added.listURL, after.authorities[added.fingerprint]?.listURL].compactMap(\.self)
        let hasNewURL: Bool = urls.contains { url in !kept.contains { $0.listURL == url } }
        return hasNewURL || after.revocationList(ofAuthority: added.fingerprint) != nil
    }
}
