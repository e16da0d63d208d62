import HashTreeCollections
import Raft
import TrustStore

/// Derives the changes that repeat a revocation from a later state.
extension TrustState {
    /// The broad revocations that were created after an entry and have not been undone, in log order.
    func broadRevocations(after index: LogIndex) -> [BroadRevocationRecord] {
        broadRevocations.values.filter { $0.index > index }
            .sorted { ($0.index, $0.target.name) < ($1.index, $1.target.name) }
    }

    /// When this state stops verifying with the key of an earlier state. Nil if it still signs with that key, or if the
    /// earlier state already has the retirement.
    func retirementTime(of key: SigningKeyRecord, now: Int64) -> Int64? {
        // A key that was deleted is retired immediately.
        guard let later = signingKeys[key.kid] else { return now }
        let isUnchanged = later.state == key.state && later.retireAfter == key.retireAfter
        if isUnchanged { return nil }
        switch later.state {
        case .active, .pending: return nil
        case .retiring: return later.retireAfter ?? now
        case .retired: return now
        }
    }
}

extension BroadRevocationRecord {
    /// The changes that create this record again.
    var repeatingChanges: [any Change] {
        let repeated: Revoke.Target
        switch target {
        case .subject(let subject, let before): repeated = .subject(subject, before: before)
        case .certificate(let fingerprint), .formerCertificate(let fingerprint, _):
            repeated = .certificate(fingerprint: fingerprint)
        case .key(let kid): repeated = .key(kid: kid)
        case .everything(let before): repeated = .everything(before: before)
        case .issuer(let name, let before): repeated = .issuer(name, before: before)
        case .session(let id, let issuer, _): repeated = .session(id, issuer: issuer)
        // Only the removal of a CA creates it.
        case .formerAuthority: return []
        }
        var revocation = Revoke(repeated, reason: reason)
        revocation.group = group
        revocation.authority = authority
        revocation.isReversible = isReversible
        guard let keysBefore = apiKeysBefore else { return absorbedRevocations + [revocation] }
        revocation.keepsAPIKeys = true
        // A reversible revocation that keeps API keys keeps all of them.
        guard !isReversible else { return [revocation] }
        // API keys have an earlier cutoff than other tokens, so each cutoff needs its own revocation.
        return [Revoke(.everything(before: keysBefore), reason: reason), revocation]
    }

    private var absorbedRevocations: [any Change] {
        guard let cutoff: Int64 = absorbedCutoff else { return [] }
        let reason: String = "replaces earlier revocations"
        switch target {
        case .subject(let subject, _): return [Revoke(.subject(subject, before: cutoff), reason: reason)]
        case .certificate(let fingerprint): return [Revoke(.certificate(fingerprint: fingerprint), reason: reason)]
        case .key, .everything, .issuer, .session, .formerCertificate, .formerAuthority: return []
        }
    }
}
