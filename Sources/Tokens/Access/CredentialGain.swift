internal import HashTreeCollections
internal import TrustStore

/// Counts the stored credentials that the undo of a revocation brings back.
package struct CredentialGain: Sendable {
    /// Further administrators are only counted.
    package static let listedAdministratorsMax: Int = 100

    package private(set) var apiKeyCount: Int = 0
    /// Stored JWTs. The cluster does not know how many others exist.
    package private(set) var tokenCount: Int = 0
    package private(set) var certificateCount: Int = 0
    /// How many of all these are still blocked, for example because they are disabled.
    package private(set) var blockedCount: Int = 0
    package private(set) var administratorCount: Int = 0
    /// Each has the command that revokes it separately.
    package private(set) var administrators: [PlanEntry] = []
    /// About the clients of trusted CAs, which are not stored.
    package private(set) var warnings: [String] = []

    package init(undoing id: String, from before: TokenView, to after: TokenView, at now: Int64) {
        let certificates: [TrustedCertificateRecord] = Self.certificates(unrevokedFrom: before, to: after)
        let items = CertificateItems(in: after, at: now)
        for record in certificates {
            guard let item: StoredItem = items.items([record.fingerprint]).first else { continue }
            let isAdministrator: Bool = record.access == .administrator
            if add(after.judged(item, at: now), isAdministrator: isAdministrator) { certificateCount += 1 }
        }
        for record in Self.tokens(coveredBy: id, certificates: certificates, in: before.state) {
            guard before.standing(of: record, at: now) == .revoked else { continue }
            let isAdministrator: Bool = ScopeSet(record.scopes).permits(ScopeSet.administration)
            guard add(after.judged(after.item(of: record), at: now), isAdministrator: isAdministrator) else { continue }
            if record.apiKey == nil { tokenCount += 1 } else { apiKeyCount += 1 }
        }
        let restoresAuthority: Bool = after.state.authorities.keys.contains {
            before.revocation(ofCertificate: $0) != nil && after.revocation(ofCertificate: $0) == nil
        }
        if restoresAuthority { warnings = AuthorityImpact(from: before, to: after, at: now).warnings }
        administrators.sort { ($0.summary, $0.id) < ($1.summary, $1.id) }
    }

    /// Returns false if the item has ended anyway.
    private mutating func add(_ item: AccessItem, isAdministrator: Bool) -> Bool {
        guard !item.standing.hasEnded else { return false }
        if item.standing != .works { blockedCount += 1 }
        guard isAdministrator else { return true }
        administratorCount += 1
        if administrators.count < Self.listedAdministratorsMax { administrators.append(PlanEntry(item)) }
        return true
    }

    private static func certificates(unrevokedFrom before: TokenView, to after: TokenView) -> [TrustedCertificateRecord]
    {
        after.state.certificates.values.filter { record in
            before.revocation(ofCertificate: record.fingerprint) != nil
                && after.revocation(ofCertificate: record.fingerprint) == nil
        }
    }

    /// Includes every stored token that the revocation covers. Only the undo of one subject has an index for them.
    private static func tokens(coveredBy id: String, certificates: [TrustedCertificateRecord], in state: TrustState)
        -> AnySequence<NamedTokenRecord>
    {
        if certificates.isEmpty, case .subject(let subject, _)? = state.broadRevocation(id: id)?.target {
            return state.tokens(ofSubject: subject)
        }
        return AnySequence(state.namedTokens.values)
    }
}
