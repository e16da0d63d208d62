internal import Crypto
internal import HashTreeCollections
internal import Raft
internal import TrustStore

/// Counts the stored credentials that a change ends or blocks. That includes those that do not work at the moment, but
/// could have worked again.
package struct CredentialLoss: Sendable, Equatable {
    package private(set) var apiKeyCount: Int = 0
    /// Stored JWTs. The cluster does not know how many others exist.
    package private(set) var tokenCount: Int = 0
    package private(set) var certificateCount: Int = 0
    /// How many of all these were blocked before the change.
    package private(set) var blockedCount: Int = 0
    /// False if reversing the change makes the credentials work again.
    package let isPermanent: Bool
    /// What stays lost, in words, if the rest of the change can be reversed.
    package private(set) var permanentPart: String?

    /// The names of the clients that their role no longer covers.
    package private(set) var stoppedClients: [String] = []

    /// What the deletion of the cluster's own imported key ends.
    package static let clusterKeyTokens: String = "the tokens from `credence auth create-token`"

    package init(from before: TokenView, to after: TokenView, at now: Int64) {
        isPermanent = Self.isPermanent(from: before.state, to: after.state)
        let removesClusterKey: Bool = before.state.clusterImportedKey != nil && after.state.clusterImportedKey == nil
        let parts: [String] =
            (removesClusterKey ? [Self.clusterKeyTokens] : []) + Self.endedSessions(from: before.state, to: after.state)
        if !isPermanent, !parts.isEmpty { permanentPart = parts.joined(separator: " and ") }
        stoppedClients = after.state.oauthClients.values.filter { client in
            !after.state.isWithinItsRole(client)
                && before.state.oauthClients[client.id].map(before.state.isWithinItsRole) == true
        }.map(\.name).sorted()
        for record in before.state.certificates.values where Self.isLost(record, from: before, to: after, at: now) {
            certificateCount += 1
            if before.standing(of: record, at: now) != .works { blockedCount += 1 }
        }
        for record in before.state.namedTokens.values where Self.isWorse(record, from: before, to: after, at: now) {
            let standing: CredentialStanding = before.standing(of: record, at: now)
            guard !standing.hasEnded else { continue }
            if record.apiKey == nil { tokenCount += 1 } else { apiKeyCount += 1 }
            if standing != .works { blockedCount += 1 }
        }
    }

    /// Counts the items that a plan stops. An item may appear more than once.
    init(of items: [AccessItem], in state: TrustState, isPermanent: Bool) {
        self.isPermanent = isPermanent
        var seenIDs: Set<String> = []
        for item in items where (item.kind == .token || item.kind == .certificate) && seenIDs.insert(item.id).inserted {
            if item.kind == .certificate {
                certificateCount += item.count
            } else if state.namedTokens[item.id]?.apiKey == nil {
                tokenCount += item.count
            } else {
                apiKeyCount += item.count
            }
            if item.standing != .works { blockedCount += item.count }
        }
    }

    /// The sum of the plans of one request.
    package init(of plans: [RevocationPlan]) {
        isPermanent = plans.allSatisfy(\.loss.isPermanent)
        if !isPermanent { permanentPart = plans.flatMap(\.stops).distinct.permanentLoss }
        for loss in plans.map(\.loss) {
            apiKeyCount += loss.apiKeyCount
            tokenCount += loss.tokenCount
            certificateCount += loss.certificateCount
            blockedCount += loss.blockedCount
        }
    }

    private static func isPermanent(from old: TrustState, to new: TrustState) -> Bool {
        if old.permanentRevocationOfEverything?.id != new.permanentRevocationOfEverything?.id { return true }
        if old.revokedTokens.count < new.revokedTokens.count { return true }

        // A role, client or issuer that is created again has another identity.
        if old.roles.keys.contains(where: { new.roles[$0] == nil }) { return true }
        if old.issuers.keys.contains(where: { new.issuers[$0] == nil }) { return true }
        if old.oauthClients.keys.contains(where: { new.oauthClients[$0] == nil }) { return true }

        return old.signingKeys.values.contains { $0.state != .retired && new.signingKeys[$0.kid]?.state == .retired }
    }

    /// A rule that is changed back has a new version, so its sessions do not return.
    private static func endedSessions(from old: TrustState, to new: TrustState) -> [String] {
        old.issuers.values.sorted { $0.name < $1.name }.compactMap { former in
            guard let issuer: IssuerRecord = new.issuers[former.name] else { return nil }
            guard issuer.versions.settings == former.versions.settings else {
                return "the sessions from the issuer \(former.name)"
            }
            let ended: [String] = former.rules.map(\.name).filter { name in
                !issuer.rules.contains { $0.name == name }
                    || issuer.versions.version(ofRule: name) != former.versions.version(ofRule: name)
            }
            guard !ended.isEmpty else { return nil }
            return
                "the sessions from \(ended.count == 1 ? "rule" : "rules") \(ended.joined(separator: ", ")) of the issuer \(former.name)"
        }
    }

    private static func isLost(
        _ record: TrustedCertificateRecord, from before: TokenView, to after: TokenView, at now: Int64
    ) -> Bool {
        guard let entry = after.state.certificateEntry(everNamed: record.fingerprint) else {
            return !before.standing(of: record, at: now).hasEnded
        }
        let standing: CredentialStanding = after.standing(of: entry, at: now)
        guard standing != .works else { return false }
        let earlier: CredentialStanding = before.standing(of: record, at: now)
        return !earlier.hasEnded && earlier != standing
    }

    private static func isWorse(_ record: NamedTokenRecord, from before: TokenView, to after: TokenView, at now: Int64)
        -> Bool
    {
        let standing: CredentialStanding = after.standing(of: record, at: now)
        guard standing != .works else { return false }
        guard !standing.hasEnded, let token = StoredTokenRules.token(of: record, in: after, at: now) else {
            return true
        }
        // A blocked token counts only if the change gave it a new fault.
        let earlierFaults: [TokenFault] = before.faults(of: token, at: now)
        return after.faults(of: token, at: now).contains { !earlierFaults.contains($0) }
    }
}
