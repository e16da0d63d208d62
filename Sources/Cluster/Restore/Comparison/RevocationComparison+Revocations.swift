import HashTreeCollections
import Notation
import Raft
import Tokens
import TrustStore

/// Compares the stored revocations and suspensions.
extension RevocationComparison {
    func tokenRevocations(in target: TrustState, now: Int64) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        let lastCommonPlace = RevocationPlace(index: sinceIndex, ordinal: .max)
        let extended: [RevocationRecord] = interim.revokedTokenIDs.compactMap { after.revokedTokens[$0] }.filter {
            record in
            before.revokedTokens[record.tokenID].map { $0.expiresAt != record.expiresAt } ?? false
        }
        for record in Array(after.revokedTokens.records(past: lastCommonPlace, newestFirst: false)) + extended {
            let hasExpired: Bool = record.expiresAt.map { $0 + TrustState.endedSecondsMin < now } ?? false
            guard !hasExpired, !Self.isInEffect(record, in: target), !isCleanup(record) else { continue }
            let stored: NamedTokenRecord? = target.namedTokens[record.tokenID] ?? after.namedTokens[record.tokenID]
            let name: String = stored.map(Self.name(of:)) ?? "the token \(record.tokenID)"
            let token = RevokeTokens.Token(id: record.tokenID, expiresAt: record.expiresAt)
            let revocation = MissingRevocation("\(name) was revoked", .token(token, reason: record.reason))
            missing.append(revocation.made(by: record.createdBy, at: record.createdAt))
        }
        return missing
    }

    private static func isInEffect(_ record: RevocationRecord, in target: TrustState) -> Bool {
        guard let stored: RevocationRecord = target.revokedTokens[record.tokenID] else { return false }
        // The target ends the revocation of a stored token with that token.
        let end: Int64 = record.expiresAt ?? target.namedTokens[record.tokenID]?.expiresAt ?? .max
        return stored.expiresAt ?? .max >= end
    }

    /// The leader revokes the ID of a revoked key when it deletes the record. That may result from a dropped mistake.
    private func isCleanup(_ record: RevocationRecord) -> Bool {
        guard record.createdBy == TrustStore.Actor.system.id, let key = before.namedTokens[record.tokenID] else {
            return false
        }
        return before.isRevoked(apiKey: key)
    }

    static func name(of token: NamedTokenRecord) -> String {
        let kind: String = token.apiKey == nil ? "token" : "API key"
        let label: String = token.name.isEmpty ? "" : " (\(token.name))"
        return "the \(kind) \(token.id)\(label) of \(token.subject)"
    }

    // MARK: - Broad revocations

    func broadRevocations(in target: TrustState, now: Int64) -> [MissingRevocation] {
        let records: [BroadRevocationRecord] = after.broadRevocations(after: sinceIndex)
        guard !records.isEmpty else { return [] }
        let relatives = CertificateRelatives(in: target, of: after)
        var missing: [MissingRevocation] = []
        for record in records.map(\.alone) {
            var equivalents: [BroadRevocationRecord] = [record]
            if case .certificate(let fingerprint) = record.target {
                for relative in relatives.revokedTogether(with: fingerprint) {
                    var equivalent: BroadRevocationRecord = record
                    equivalent.target = .certificate(fingerprint: relative)
                    equivalents.append(equivalent)
                }
            }
            for equivalent in equivalents where !isInEffect(equivalent, in: target, now: now) {
                let changes: [any Change] = equivalent.repeatingChanges
                let revocation = MissingRevocation(
                    "\(name(of: equivalent.target, in: target)) was revoked",
                    changes.isEmpty ? .impossible : .changes(changes))
                missing.append(revocation.made(by: record.createdBy, at: record.createdAt))
            }
        }
        return missing
    }

    private func isInEffect(_ record: BroadRevocationRecord, in target: TrustState, now: Int64) -> Bool {
        let stored: BroadRevocationRecord? = target.broadRevocations[record.target.name]
        switch record.target {
        case .subject:
            return Self.reaches(stored, record)
        case .everything:
            return [false, true].allSatisfy { isAPIKey in
                guard let part = record.applying(toAPIKey: isAPIKey) else { return true }
                return Self.reaches(target.revocationOfEverything(forAPIKey: isAPIKey), part)
            }
        case .issuer(let name, _):
            return target.issuers[name] == nil || Self.reaches(stored, record)
        case .session(_, let issuer, let until):
            return target.issuers[issuer] == nil || until < now || stored != nil
        case .key(let kid):
            let isTrusted: Bool = target.signingKeys[kid] != nil || target.importedKeys[kid] != nil
            return !isTrusted || stored != nil
        case .certificate(let fingerprint):
            let reachesAuthority: Bool =
                record.authority == nil || target.authorities[fingerprint] != nil
                || record.authority.flatMap(target.revocation(ofAuthority:)) != nil
            return stored != nil && reachesAuthority
        case .formerCertificate(let fingerprint, let until):
            // An entry overrides the CAs. `certificateRestrictions` decides whether it stays.
            let hasEntry: Bool = target.certificates[fingerprint] != nil
            let isRevoked: Bool = target.broadRevocations[RevocationTarget.name(ofCertificate: fingerprint)] != nil
            return hasEntry || isRevoked || until < now || stored != nil
        case .formerAuthority:
            return target.authorities.isEmpty || stored != nil
        }
    }

    private static func reaches(_ stored: BroadRevocationRecord?, _ record: BroadRevocationRecord) -> Bool {
        guard let storedCutoff = stored?.target.before, let cutoff = record.target.before else { return false }
        return storedCutoff >= cutoff
    }

    private func name(of revoked: RevocationTarget, in target: TrustState) -> String {
        switch revoked {
        case .subject(let subject, _): return "the subject \(subject)"
        case .everything(let before): return "everything that was issued up to \(RFC3339.text(before))"
        case .issuer(let name, _): return "the issuer \(name)"
        case .session(_, let issuer, _): return "a session of the issuer \(issuer)"
        case .key(let kid): return "the key \(kid)"
        case .formerAuthority: return "a removed CA"
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _):
            if let authority = target.authorities[fingerprint] { return Self.name(of: authority) }
            return target.certificates[fingerprint].map(Self.name(of:)) ?? "the certificate \(fingerprint)"
        }
    }

    // MARK: - Descendants and suspensions

    func descendantRevocations(in target: TrustState) -> [MissingRevocation] {
        var missing: [MissingRevocation] = []
        for record in after.descendantRevocations.values.sorted(by: { $0.place < $1.place }) {
            let kept: [DescendantRevocationRecord.Period] = target.descendantRevocations(of: record.principal)
                .flatMap(\.periods)
            for period in record.periods where period.index > sinceIndex {
                guard !kept.contains(where: { $0.since <= period.since && $0.seconds >= period.seconds }) else {
                    continue
                }
                let source = RevokeDescendants.Source(
                    name: record.name, principal: record.principal, since: period.since)
                let revocation = MissingRevocation(
                    "the descendants of \(record.name) were revoked",
                    change: RevokeDescendants([source], reason: record.reason, group: record.group))
                missing.append(revocation.made(by: record.createdBy, at: period.seconds))
            }
        }
        return missing
    }

    func suspensions(in target: TrustState) -> [MissingRevocation] {
        after.suspensions(after: nil).compactMap { record in
            guard before.suspension(of: record.subject) != record, target.suspension(of: record.subject) == nil else {
                return nil
            }
            let suspension = MissingRevocation(
                "the subject \(record.subject) was suspended",
                change: SuspendSubject(
                    record.subject, reason: record.hold.reason, person: target.supports(.people) ? record.person : nil))
            return suspension.made(by: record.hold.createdBy, at: record.hold.createdAt)
        }
    }
}
