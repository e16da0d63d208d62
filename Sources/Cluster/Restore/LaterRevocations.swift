import HashTreeCollections
import Raft
import TrustStore

/// The changes that take away from a restored state what its cluster revoked or removed after the backup.
///
/// An export does not say which commands were rejected or undone. The commands are therefore applied to a copy of the
/// backup's state, and the changes are derived from the result.
struct LaterRevocations {
    private let backup: TrustState
    /// The state at the end of the export.
    private(set) var latest: TrustState
    /// In the order in which they must be applied.
    private(set) var changes: [any Change] = []
    /// How many changes of each kind users made that are not repeated.
    private(set) var lostCounts: [String: Int] = [:]
    /// The commands that are not repeated in full.
    private var omitted: [(index: LogIndex, command: Command)] = []
    /// The callers that rotated API keys, by the new secret. A revocation of their descendants must still reach the key.
    private(set) var rotationTraces: [APIKeyHash: IssuanceTrace] = [:]
    /// The current fingerprint of each entry that has only been renewed without force, with its fingerprint in the backup.
    private var renewed: [String: String] = [:]

    init(_ entries: LaterEntries, after backup: TrustState, now: Int64) throws(CommandError) {
        self.backup = backup
        latest = backup
        for entry in entries.entries where entry.kind == .command {
            follow(try Command(decoding: entry.payload), at: entry.index)
        }
        changes += removals(now: now) + retirements(now: now) + broadRevocations.flatMap(Self.revocations)
        for record in latest.suspensions(after: nil) where backup.suspension(of: record.subject) != record {
            changes.append(SuspendSubject(record.subject, reason: record.hold.reason))
        }
    }

    /// The changes that took away access which the backup grants, and which are not repeated.
    var omittedRestrictions: [LoggedChange] {
        omitted.filter { $0.command.removesAccess(from: backup, to: latest) }
            .map { LoggedChange($0.command, at: $0.index) }
    }

    private mutating func follow(_ command: Command, at index: LogIndex) {
        let repetition: Repetition = command.repetition(in: latest)
        let effects = latest.apply(command, at: index)
        guard !effects.isRepeat, case .done(let result) = effects.outcome else { return }
        changes += repetition.changes
        if let lost: any Change = repetition.lost, command.actor.method != "member" {
            omit(lost, of: command, at: index)
        }
        if let rotation = command.change as? RotateAPIKey { rotationTraces[rotation.hash] = command.actor.trace }
        if let renewal = command.change as? RenewCertificate {
            let old: String = renewal.subject(nil).id ?? ""
            let first: String? = renewed.removeValue(forKey: old) ?? backup.certificates[old]?.fingerprint
            if !renewal.terms.isForced { renewed[result.id] = first }
        }
    }

    private mutating func omit(_ part: any Change, of command: Command, at index: LogIndex) {
        lostCounts[part.kind.name, default: 0] += 1
        let proposal = TrustStore.Proposal(
            requestID: command.requestID, proposedAfter: command.proposedAfter, actor: command.actor, change: part)
        omitted.append((index, Command(proposal, stampedAtMilliseconds: command.stampedAtMilliseconds)))
    }

    /// The entries of the backup whose holders have renewed, and could still renew in the end. They get back in by themselves.
    private func stillRenewing(now: Int64) -> Set<String> {
        let trusted: [String: String] = renewed.filter { current, _ in
            guard let entry = latest.certificates[current], entry.history?.conflictAt == nil else { return false }
            switch CertificateRenewalRules.obstacle(to: entry, on: RenewalTerms(), in: latest, at: now) {
            case nil, .tooEarly, .expired: return true
            case .unknown, .notRenewable, .revoked, .roleForbids, .tooOften: return false
            }
        }
        return Set(trusted.values)
    }

    /// Any other certificate that was renewed or replaced is removed, because its key or its successor may be compromised.
    private func removals(now: Int64) -> [any Change] {
        var removals: [any Change] = []
        let kept: Set<String> = stillRenewing(now: now)
        for fingerprint in backup.certificates.keys.sorted()
        where latest.certificates[fingerprint] == nil && !kept.contains(fingerprint) {
            var until: Int64?
            let name: String = RevocationTarget.name(ofFormerCertificate: fingerprint)
            if case .formerCertificate(_, let end)? = latest.broadRevocations[name]?.target { until = end }
            removals.append(RemoveCertificate(fingerprint: fingerprint, expectedVersion: nil, until: until))
        }
        for role in backup.roles.values.sorted(by: { $0.id < $1.id }) where latest.roles[role.id] == nil {
            removals.append(RemoveRole(name: role.name))
        }
        for id in backup.importedKeys.keys.sorted() where latest.importedKeys[id] == nil {
            removals.append(RemoveImportedKey(id: id))
        }
        return removals
    }

    /// A key stops verifying when it would have in the old cluster.
    private func retirements(now: Int64) -> [any Change] {
        var retirements: [any Change] = []
        for key in backup.signingKeys.values.sorted(by: { $0.kid < $1.kid }) where key.state != .retired {
            let later: SigningKeyRecord? = latest.signingKeys[key.kid]
            guard later?.state != .active, later?.state != .pending else { continue }
            guard later?.state != key.state || later?.retireAfter != key.retireAfter else { continue }
            let end: Int64 = later?.state == .retiring ? later?.retireAfter ?? now : now
            retirements.append(RetireSigningKey(kid: key.kid, retiringSeconds: max(0, end - now)))
        }
        return retirements
    }

    /// Those that were created after the backup and have not been undone.
    private var broadRevocations: [BroadRevocationRecord] {
        let records: [BroadRevocationRecord] = latest.broadRevocations.values.filter { record in
            if case .formerCertificate(let fingerprint, _) = record.target, backup.certificates[fingerprint] != nil {
                return false
            }
            return record.index > backup.lastCommandIndex
        }
        return records.sorted { ($0.index, $0.target.name) < ($1.index, $1.target.name) }
    }

    private static func revocations(_ record: BroadRevocationRecord) -> [any Change] {
        let target: Revoke.Target
        switch record.target {
        case .subject(let subject, let before): target = .subject(subject, before: before)
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _):
            target = .certificate(fingerprint: fingerprint)
        case .key(let kid): target = .key(kid: kid)
        case .everything(let before): target = .everything(before: before)
        case .issuer(let name, let before): target = .issuer(name, before: before)
        case .session(let id, let issuer, _): target = .session(id, issuer: issuer)
        // Only the removal of a CA creates it.
        case .formerAuthority: return []
        }
        var revocation = Revoke(target, reason: record.reason)
        guard let keysBefore = record.apiKeysBefore else { return [revocation] }
        revocation.keepsAPIKeys = true
        return [Revoke(.everything(before: keysBefore), reason: record.reason), revocation]
    }
}
