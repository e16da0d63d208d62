internal import HashTreeCollections
internal import TrustStore

/// Counts the stored credentials that the undo of a revocation brings back.
package struct CredentialGain: Sendable {
    /// The most entries in `administrators`, and in `issuing`. Further ones are only counted.
    package static let listedMax: Int = 100

    /// What a credential can do to others.
    private enum Power {
        case none, issuing, administration
    }

    package private(set) var apiKeyCount: Int = 0
    /// Stored JWTs. The cluster does not know how many others exist.
    package private(set) var tokenCount: Int = 0
    package private(set) var certificateCount: Int = 0
    /// How many of all these are still blocked, for example because they are disabled.
    package private(set) var blockedCount: Int = 0
    package private(set) var administratorCount: Int = 0
    /// Each has the command that revokes it separately.
    package private(set) var administrators: [PlanEntry] = []
    package private(set) var issuingCount: Int = 0
    /// The other credentials that can issue credentials, with the same commands.
    package private(set) var issuing: [PlanEntry] = []
    /// About the clients of trusted CAs, which are not stored.
    package private(set) var warnings: [String] = []

    package init(undoing id: String, from before: TokenView, to after: TokenView, at now: Int64) {
        let certificates: [TrustedCertificateRecord] = Self.certificates(unrevokedFrom: before, to: after)
        let items = CertificateItems(in: after, at: now)
        for record in certificates {
            guard let item: StoredItem = items.items([record.fingerprint]).first else { continue }
            let power: Power = record.access == .administrator ? .administration : .none
            if add(after.judged(item, at: now), with: power) { certificateCount += 1 }
        }
        for record in Self.tokens(coveredBy: id, certificates: certificates, in: before.state) {
            guard before.standing(of: record, at: now) == .revoked else { continue }
            let power: Power = Self.power(of: record, in: after)
            guard add(after.judged(after.item(of: record), at: now), with: power) else { continue }
            if record.apiKey == nil { tokenCount += 1 } else { apiKeyCount += 1 }
        }
        let authorities: [StoredItem] = after.authorityItems.filter {
            before.authority(ofCertificate: $0.id).isRevoked && !after.authority(ofCertificate: $0.id).isRevoked
        }
        for item in authorities.map({ after.judged($0, at: now) }) where !item.standing.hasEnded {
            list(item, with: .issuing)
        }
        if !authorities.isEmpty { warnings = AuthorityImpact(from: before, to: after, at: now).warnings }
        administrators.sort { ($0.summary, $0.id) < ($1.summary, $1.id) }
        issuing.sort { ($0.summary, $0.id) < ($1.summary, $1.id) }
    }

    private static func power(of record: NamedTokenRecord, in view: TokenView) -> Power {
        if ScopeSet(record.scopes).permits(ScopeSet.administration) { return .administration }
        // A record does not say which of the roles in its scopes the token holds, so all of them count.
        let roles: [RoleRecord] = view.roles(namedIn: record.scopes)
        let canIssue: Bool = roles.contains { $0.allows(.tokens) || $0.allows(.certificates) }
        return canIssue ? .issuing : .none
    }

    /// Returns false if the item has ended anyway.
    private mutating func add(_ item: AccessItem, with power: Power) -> Bool {
        guard !item.standing.hasEnded else { return false }
        if item.standing != .works { blockedCount += 1 }
        list(item, with: power)
        return true
    }

    private mutating func list(_ item: AccessItem, with power: Power) {
        switch power {
        case .none:
            break
        case .issuing:
            issuingCount += 1
            if issuing.count < Self.listedMax { issuing.append(PlanEntry(item)) }
        case .administration:
            administratorCount += 1
            if administrators.count < Self.listedMax { administrators.append(PlanEntry(item)) }
        }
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
