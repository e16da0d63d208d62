import Crypto
import HashTreeCollections
import Raft
import Tokens
import TrustStore

/// Derives the changes that repeat, in a restored state, the revocations and removals from after the backup.
///
/// An export does not say which commands were rejected or undone. The commands are therefore applied to a copy of the
/// backup's state, and the changes are derived from the result.
struct LaterRevocations {
    /// The part of a logged command that is not repeated.
    private struct Omission {
        let index: LogIndex
        let command: Command
    }

    private let backup: TrustState
    /// The state at the end of the export.
    private(set) var latest: TrustState
    /// In the order in which they must be applied.
    private(set) var changes: [any Change] = []
    /// How many changes of each kind users made that are not repeated.
    private(set) var lostCounts: [String: Int] = [:]
    private var omissions: [Omission] = []
    /// The callers that rotated API keys, by the hash of the new secret. A revocation of a caller's descendants must
    /// still reach the key.
    private(set) var rotationTraces: [APIKeyHash: IssuanceTrace] = [:]
    /// Maps the current fingerprint of a renewed certificate to its fingerprint in the backup. A certificate is left
    /// out if any of its renewals was forced.
    private var backupFingerprints: [String: String] = [:]

    init(_ entries: LaterEntries, after backup: TrustState, now: Int64) throws(CommandError) {
        self.backup = backup
        latest = backup
        for entry in entries.entries where entry.kind == .command {
            follow(try Command(decoding: entry.payload), at: entry.index)
        }
        changes += certificateRemovals(now: now)
        changes += roleAndImportedKeyRemovals()
        changes += signingKeyRetirements(now: now)
        changes += laterBroadRevocations.map(\.alone).flatMap(\.repeatingChanges)
        changes += renewedAuthorityRevocations
        changes = changes.map(backup.storable)
        for record in latest.suspensions(after: nil) where backup.suspension(of: record.subject) != record {
            changes.append(SuspendSubject(record.subject, reason: record.hold.reason))
        }
    }

    /// The changes that took away access which the backup grants, and which are not repeated.
    var omittedRestrictions: [LoggedChange] {
        let restrictions: [Omission] = omissions.filter { omission in
            if let added = omission.command.change as? NewAuthority, bringsListToKeptAuthority(added) { return true }
            return omission.command.removesAccess(from: backup, to: latest)
        }
        return restrictions.map { LoggedChange($0.command, at: $0.index) }
    }

    // MARK: - Applying the export

    /// Applies a command to `latest`. If it takes effect, notes which parts of it are repeated and which are lost.
    private mutating func follow(_ command: Command, at index: LogIndex) {
        // `changes` are what the restore applies in place of the command, and `lost` is the part that it omits.
        let repetition: Repetition = command.repetition(in: latest)
        let withdrawal = command.change as? WithdrawRevocation
        let undoneGroup: RevocationGroup? = withdrawal.flatMap { latest.descendantRevocation(id: $0.id)?.group }
        let effects = latest.apply(command, at: index)
        guard !effects.isRepeat, case .done(let result) = effects.outcome else { return }
        changes += repetition.changes
        if let undoneGroup { changes.removeAll { ($0 as? RevokeDescendants)?.group?.id == undoneGroup.id } }
        let isByUser = command.actor.method != TrustStore.Actor.system.method
        if let lost: any Change = repetition.lost, isByUser {
            omit(lost, of: command, at: index)
        }
        if let rotation = command.change as? RotateAPIKey { rotationTraces[rotation.hash] = command.actor.trace }
        if let renewal = command.change as? RenewCertificate { follow(renewal, newFingerprint: result.id) }
    }

    private mutating func follow(_ renewal: RenewCertificate, newFingerprint: String) {
        let oldFingerprint: String = renewal.subject(nil).id ?? ""
        let backupFingerprint: String? =
            backupFingerprints.removeValue(forKey: oldFingerprint) ?? backup.certificates[oldFingerprint]?.fingerprint
        // A forced renewal means that the previous key may have leaked.
        if !renewal.terms.isForced { backupFingerprints[newFingerprint] = backupFingerprint }
    }

    private mutating func omit(_ part: any Change, of command: Command, at index: LogIndex) {
        lostCounts[part.kind.name, default: 0] += 1
        let proposal = TrustStore.Proposal(
            requestID: command.requestID, proposedAfter: command.proposedAfter, actor: command.actor, change: part)
        let omitted = Command(proposal, stampedAtMilliseconds: command.stampedAtMilliseconds)
        omissions.append(Omission(index: index, command: omitted))
    }

    // MARK: - Comparing the two states

    /// Pairs each CA certificate that the restore keeps with the later certificates of the same CA, which it loses.
    private var authorityRenewals: [(kept: String, later: String)] {
        let set = AuthoritySet(of: latest)
        return backup.authorities.keys.sorted().flatMap { kept in
            set.siblings(of: kept).filter { backup.authorities[$0] == nil }.map { (kept, $0) }
        }
    }

    /// Whether a CA that the restore keeps would lose its CRL, or a new CRL URL, with this renewed certificate.
    private func bringsListToKeptAuthority(_ added: NewAuthority) -> Bool {
        func identity(_ der: [UInt8]) -> String? { (try? Certificate(der: der))?.issuerIdentity }
        guard let issuer: String = identity(added.certificate) else { return false }
        let kept: [AuthorityRecord] = backup.authorities.values.filter {
            latest.authorities[$0.fingerprint] != nil && identity($0.certificate) == issuer
        }
        guard !kept.isEmpty, backup.authorities[added.fingerprint] == nil else { return false }
        let urls: [String] = [added.listURL, latest.authorities[added.fingerprint]?.listURL].compactMap(\.self)
        let hasNewURL: Bool = urls.contains { url in !kept.contains { $0.listURL == url } }
        return hasNewURL || latest.revocationList(ofAuthority: added.fingerprint) != nil
    }

    /// Revoking one certificate of a CA revokes the CA, but only while that certificate is trusted.
    private var renewedAuthorityRevocations: [any Change] {
        authorityRenewals.compactMap { kept, later in
            guard let record = latest.broadRevocations[RevocationTarget.name(ofCertificate: later)] else { return nil }
            return Revoke(.certificate(fingerprint: kept), reason: record.reason)
        }
    }

    /// Returns the fingerprints in the backup whose owners have renewed, and could still renew at the end of the
    /// export. These clients regain access without an operator.
    private func stillRenewing(now: Int64) -> Set<String> {
        // `conflictAt` is set if a superseded certificate has tried to renew with another key.
        let trusted: [String: String] = backupFingerprints.filter { current, _ in
            guard let entry = latest.certificates[current], entry.history?.conflictAt == nil else { return false }
            switch CertificateRenewalRules.obstacle(to: entry, on: RenewalTerms(), in: latest, at: now) {
            case nil, .tooEarly, .expired: return true
            case .unknown, .notRenewable, .revoked, .roleForbids, .tooOften: return false
            }
        }
        return Set(trusted.values)
    }

    /// Removes the certificates that the latest state lacks, except those that are still renewing. This includes others
    /// that were renewed or replaced, because their keys or their successors may be compromised.
    private func certificateRemovals(now: Int64) -> [any Change] {
        var removals: [any Change] = []
        let kept: Set<String> = stillRenewing(now: now)
        for fingerprint in backup.certificates.keys.sorted()
        where latest.certificates[fingerprint] == nil && !kept.contains(fingerprint) {
            var until: Int64?
            let name: String = RevocationTarget.name(ofFormerCertificate: fingerprint)
            if case .formerCertificate(_, let end)? = latest.broadRevocations[name]?.target { until = end }
            removals.append(RemoveCertificate(fingerprint: fingerprint, expectedVersion: nil, until: until))
        }
        return removals
    }

    private func roleAndImportedKeyRemovals() -> [any Change] {
        var removals: [any Change] = []
        for role in backup.roles.values.sorted(by: { $0.id < $1.id }) where latest.roles[role.id] == nil {
            removals.append(RemoveRole(name: role.name))
        }
        for id in backup.importedKeys.keys.sorted() where latest.importedKeys[id] == nil {
            removals.append(RemoveImportedKey(id: id))
        }
        return removals
    }

    /// Retires each signing key at the time at which it would have stopped verifying in the old cluster.
    private func signingKeyRetirements(now: Int64) -> [any Change] {
        var retirements: [any Change] = []
        for key in backup.signingKeys.values.sorted(by: { $0.kid < $1.kid }) where key.state != .retired {
            guard let end = latest.retirementTime(of: key, now: now) else { continue }
            retirements.append(RetireSigningKey(kid: key.kid, retiringSeconds: max(0, end - now)))
        }
        return retirements
    }

    private var laterBroadRevocations: [BroadRevocationRecord] {
        latest.broadRevocations(after: backup.lastCommandIndex).filter { record in
            // `certificateRemovals` decides about the certificates that the backup has.
            guard case .formerCertificate(let fingerprint, _) = record.target else { return true }
            return backup.certificates[fingerprint] == nil
        }
    }
}
