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
    }

    /// The changes that took away access which the backup grants, and which are not repeated.
    var omittedRestrictions: [LoggedChange] {
        omitted.filter { AccessEffect.removesAccess($0.command, from: backup, to: latest) }
            .map { LoggedChange($0.command, at: $0.index) }
    }

    private mutating func follow(_ command: Command, at index: LogIndex) {
        let change: any Change = command.change
        let removedTokenExpiry: Int64? = (change as? RemoveNamedToken).flatMap { latest.namedTokens[$0.id]?.expiresAt }
        let effects = latest.apply(command, at: index)
        guard !effects.isRepeat, case .done(let result) = effects.outcome else { return }
        // Each change is created again, without the versions and roles that it referred to.
        switch change {
        case let token as RevokeToken:
            changes.append(RevokeToken(tokenID: token.tokenID, expiresAt: token.expiresAt, reason: token.reason))
        case let token as RemoveNamedToken:
            changes += [RevokeToken(tokenID: token.id, expiresAt: removedTokenExpiry, reason: token.reason), token]
        case is RevokeTokens, is RevokeDescendants, is RemoveIssuerRule: changes.append(change)
        case let client as RemoveOAuthClient: changes.append(RemoveOAuthClient(id: client.id))
        case let client as ChangeOAuthClient where client.secret != nil:
            let secret = client.secret.map { ChangeOAuthClient.NewSecret(hash: $0.hash, formerSeconds: 0) }
            changes.append(ChangeOAuthClient(id: client.id, secret: secret))
            if client.name != nil || client.scopes != nil || client.audiences != nil || client.exchangeFrom != nil {
                var edit: ChangeOAuthClient = client
                edit.secret = nil
                omit(edit, of: command, at: index)
            }
        case let rotation as RotateAPIKey:
            rotationTraces[rotation.hash] = command.actor.trace
            changes.append(rotation.withoutOverlap)
        case let renewal as RenewCertificate:
            let old: String = renewal.subject(nil).id ?? ""
            let first: String? = renewed.removeValue(forKey: old) ?? backup.certificates[old]?.fingerprint
            if !renewal.terms.isForced { renewed[result.id] = first }
        case let issuer as RemoveIssuer: changes.append(RemoveIssuer(name: issuer.name))
        case let authority as RemoveAuthority:
            changes.append(RemoveAuthority(fingerprint: authority.fingerprint, name: authority.name))
        // These follow from the difference between the two states.
        case is Revoke, is RemoveCertificate, is RemoveRole, is RemoveImportedKey, is RetireSigningKey: break
        // A restore removes all members, join tokens and enrollment tokens.
        case is RecordBackup, is ChangeMember, is RemoveJoinToken, is RemoveAddToken: break
        case var edit as ChangeCertificate:
            edit.replacement = nil
            omit(edit, of: command, at: index)
        default: if command.actor.method != "member" { omit(change, of: command, at: index) }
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
