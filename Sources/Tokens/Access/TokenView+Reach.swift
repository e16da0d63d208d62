internal import HashTreeCollections
internal import JOSE
internal import TrustStore

extension TokenView {
    /// The stored credentials, clients, rules and roles that have, or can get, a token for this audience. Administrators
    /// can create one, so they are included. This reads every stored token, so it must not run on a request loop.
    package func items(reaching requested: String, at now: Int64) -> [AccessItem] {
        let audience: String = state.resolved(audiences: [requested])[0]
        let tokens: [StoredItem] = state.namedTokens.values.filter { reaches($0, audience) }.map(item(of:))
        let entries: [String] = state.certificates.values.filter { entry in
            entry.access == .restricted && reaches(restrictedTo: entry.projects, through: entry.roleID, audience)
        }.map(\.fingerprint)
        let stored: [StoredItem] =
            tokens + CertificateItems(in: self, at: now).items(Set(entries))
            + accessItems.flatMap { parts(of: $0, reaching: audience) }

        let direct: [AccessItem] = stored.map { judged($0, at: now) }.filter(\.standing.isCurrent)
        let listedIDs: Set<String> = Set(direct.map(\.id))
        let indirect: [AccessItem] = administrators(at: now).filter { !listedIDs.contains($0.id) && reachesAPI($0) }
        return (direct + indirect).sortedByKindAndName
    }

    /// False for a token or a client that has the admin scope only for another service.
    private func reachesAPI(_ administrator: AccessItem) -> Bool {
        let cluster: String = state.cluster?.issuer ?? ""
        switch administrator.kind {
        case .token: return state.namedTokens[administrator.id].map { reaches($0, cluster) } ?? true
        case .oauthClient: return reaches(administrator.stored, cluster)
        default: return true
        }
    }

    /// Whether a token that matches the rule can administer the cluster.
    func administers(_ rule: IssuerRule, of issuer: IssuerRecord) -> Bool {
        rule.grantsAdministration && reaches(rule, of: issuer, state.cluster?.issuer ?? "")
    }

    private func reaches(_ token: NamedTokenRecord, _ audience: String) -> Bool {
        let audiences: [String] = token.audiences ?? []
        guard isOwnAudience(audience) else { return has(audience: audience, among: audiences) }
        guard token.apiKey == nil else { return false }
        if audiences.isEmpty { return state.settings.apiAudience != ClusterSettings.audienceRequired }
        return has(audience: Audiences.cluster, among: audiences)
    }

    /// The owner of a certificate signs its own JWT for any audience, but a service accepts it only for a project.
    private func reaches(restrictedTo projects: [String], through roleID: String?, _ audience: String) -> Bool {
        guard let limit = AudienceLimit(ofRestrictedCertificateThrough: roleID, in: state) else { return true }
        return limit.allows([audience], in: self) || (!limit.isOfRole && !projects.isEmpty)
    }

    /// The item itself, each rule of an issuer as an item of its own, or nothing.
    private func parts(of item: StoredItem, reaching audience: String) -> [StoredItem] {
        guard item.kind == .issuer, let issuer: IssuerRecord = state.issuers[item.id] else {
            return reaches(item, audience) ? [item] : []
        }
        return issuer.rules.filter { reaches($0, of: issuer, audience) || administers($0, of: issuer) }.map { rule in
            StoredItem(
                kind: .issuer, id: item.id, name: "\(issuer.name)/\(rule.name)", scopes: rule.scopes,
                createdAt: item.createdAt, createdBy: item.createdBy, trace: item.trace)
        }
    }

    private func reaches(_ rule: IssuerRule, of issuer: IssuerRecord, _ audience: String) -> Bool {
        guard !state.supports(.namedAccess) || !issuer.lacksOwner(rule) else { return false }
        let isListed: Bool = AudienceLimit(listed: rule.audiences, in: state)?.allows([audience], in: self) ?? true
        let isDirect: Bool = accepts(audiences: [audience], from: issuer)
        guard isOwnAudience(audience), state.supports(.namedAccess) else { return isListed || isDirect }
        return isListed && (isDirect || issuer.clientID != nil)
    }

    private func reaches(_ item: StoredItem, _ audience: String) -> Bool {
        switch item.kind {
        case .oauthClient:
            guard let client: OAuthClientRecord = state.oauthClients[item.id] else { return false }
            return AudienceLimit(listed: client.audiences, in: state)?.allows([audience], in: self) ?? true
        case .addToken:
            guard let token: AddTokenRecord = state.addTokens[item.id] else { return false }
            return reaches(restrictedTo: token.projects, through: token.roleID, audience)
        // Only a certificate with its own entry can sign a JWT.
        case .authority:
            let admitsClients: Bool = state.authorities[item.id]?.access == .restricted
            return admitsClients && reaches(restrictedTo: [], through: nil, audience)
        case .role:
            guard let role: RoleRecord = state.roles[item.id] else { return false }
            let issues: Bool = [.tokens, .certificates, .clients].contains(where: role.allows)
            return issues && RolePattern.matches(audience, anyOf: role.limits.audiences)
        case .importedKey: return !isOwnAudience(audience) && state.importedKeys[item.id].map(signsForServices) == true
        case .certificate, .token, .issuer, .joinToken, .member: return false
        }
    }
}
