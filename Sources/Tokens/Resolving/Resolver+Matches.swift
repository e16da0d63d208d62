internal import HashTreeCollections
internal import Intake
internal import JOSE
package import TrustStore

/// Finds everything that a text can identify, before the rules for ambiguity choose among the results.
extension Resolver {
    /// The length of a SHA-256 key thumbprint in base64url.
    private static let thumbprintLength: Int = 43

    /// Everything that the text identifies, sorted by kind and ID.
    func matches(of text: String, kind: Match.Kind? = nil) -> [Match] {
        let identifier = Identifier(text)
        var found: [Match] =
            secrets(among: Self.candidates(in: text)) + credentials(identifier, kind: kind) + signers(identifier)
        // A way is unique if users cannot choose the text, as with a secret or an ID.
        if !found.contains(where: \.way.isUnique) { found += tracedClient(identifier) }
        if let owner: Match = owner(text, way: .name) { found.append(owner) }
        let people: [Match] = people(withAddress: text)
        let users: [Match] = view.state.issuers.keys.compactMap { owner("\($0):\(text)", way: .subjectWithoutIssuer) }
        found += people + users.filter { user in !people.contains { $0.id == user.id } }
        return found.filter { kind == nil || $0.kind == kind }.sorted {
            ($0.kind.rawValue, $0.id) < ($1.kind.rawValue, $1.id)
        }
    }

    /// The tokens that have not ended, without expired API keys. A million keys can have the same name, so the result
    /// is limited.
    static func current(_ tokens: some Sequence<NamedTokenRecord>, _ view: TokenView, _ now: Int64)
        -> [NamedTokenRecord]
    {
        Array(tokens.lazy.filter { view.standing(of: $0, at: now).isCurrent }.prefix(namesakesMax))
    }

    /// The stored tokens that a text identifies. This uses indexes, and needs no scan.
    ///
    /// Among tokens with the same name, the current ones win, except over those that `competes` selects.
    package static func storedTokens(
        _ text: String, in view: TokenView, at now: Int64, where isVisible: (NamedTokenRecord) -> Bool
    ) -> [NamedTokenRecord] {
        if let record: NamedTokenRecord = Identifier.token(for: text, in: view.state) {
            return [record].filter(isVisible)
        }
        return withoutActuallyEscaping(isVisible) { isVisible in
            let named = view.state.tokens(withNameOrID: text).lazy.filter(isVisible)
            let active: [NamedTokenRecord] = current(named, view, now)
            guard let subject: String = active.first?.subject else { return Array(named.prefix(namesakesMax)) }
            // Several current tokens are ambiguous already, and searching a million namesakes again would be slow.
            guard active.count == 1 else { return active }
            let ofOthers = named.filter { competes($0, withTokensOf: [subject], in: view.state) }.prefix(namesakesMax)
            return (active + ofOthers).sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
        }
    }

    /// Whether the token makes a name ambiguous although it is not current. Customers choose the same names, so the user
    /// may mean another subject's API key that can work again, for example to extend it.
    static func competes(_ token: NamedTokenRecord, withTokensOf subjects: Set<String>, in state: TrustState) -> Bool {
        guard token.apiKey != nil, !subjects.contains(token.subject) else { return false }
        return !state.isPermanentlyRevoked(apiKey: token)
    }

    /// The stored credentials that the text identifies by an ID or by a name.
    private func credentials(_ identifier: Identifier, kind: Match.Kind?) -> [Match] {
        let items: [StoredItem] = candidates(for: identifier)
        // A renewed entry stands for its earlier certificates, even after it is deleted.
        let certificates: [StoredItem] = items.filter {
            $0.kind == .certificate && identifier.wayByID(to: $0, in: view.state) != nil
        }
        let hasEntry: Bool = certificates.contains { !$0.isDeleted }
        let supersededIDs: [String] = certificates.filter { $0.firstFingerprint != $0.id }.compactMap(
            \.firstFingerprint)
        let tokenID: String? = Identifier.token(for: identifier.text, in: view.state)?.id

        func way(to item: StoredItem) -> Match.Way? {
            if item.kind == .token, item.id == tokenID { return .id }
            if let way: Match.Way = identifier.wayByID(to: item, in: view.state) {
                let isRepresentedByEntry = item.isDeleted && (hasEntry || supersededIDs.contains(item.id))
                return isRepresentedByEntry ? nil : way
            }
            return isNamed(item, by: identifier, kind: kind) ? .name : nil
        }
        return (items + candidateTokens(for: identifier).map(view.item)).compactMap { item in
            guard let way: Match.Way = way(to: item) else { return nil }
            return Match(view.judged(item, at: now), way: way)
        }
    }

    /// Includes tokens that have ended, because a revoked token can have descendants that still work.
    private func candidateTokens(for identifier: Identifier) -> [NamedTokenRecord] {
        let preferred: [NamedTokenRecord] = Self.storedTokens(identifier.text, in: view, at: now) {
            isVisible($0.subject)
        }
        let others: [NamedTokenRecord] = view.state.tokens(withNameOrID: identifier.text).prefix(Self.namesakesMax)
            .filter { record in isVisible(record.subject) && !preferred.contains { $0.id == record.id } }
        return preferred + others
    }

    private func isNamed(_ item: StoredItem, by identifier: Identifier, kind: Match.Kind?) -> Bool {
        if item.kind == .token || item.kind == .joinToken { return item.name == identifier.text }
        // Other names identify their owner, unless the caller asks for one kind.
        return kind != nil && !item.isDeleted && identifier.isOwner(of: item, in: view.state)
    }

    /// The certificates of trusted CAs. Revoking one affects many clients, so any other meaning of the text wins.
    func authorities(_ identifier: Identifier) -> [Match] {
        var found: [Match] = items.filter { $0.kind == .authority }.compactMap { item in
            guard let way: Match.Way = identifier.way(toAuthority: item.id, named: item.name) else { return nil }
            return Match(
                kind: .certificate, id: item.id, name: item.name, way: way,
                standing: view.judged(item, at: now).standing)
        }
        let isOneCA: Bool = Set(found.map { view.keys.authorities.identity(of: $0.id) }).count == 1
        for position in found.indices { found[position].isJoint = isOneCA }
        return found.sorted { $0.id < $1.id }
    }

    /// The keys and issuers that the text identifies. A caller with roles sees none of them.
    private func signers(_ identifier: Identifier) -> [Match] {
        guard roles == nil else { return [] }
        var found: [Match] = []
        if let key = view.state.signingKeys[identifier.id] {
            // Users choose the ID of a key that they import, so only a thumbprint wins over names.
            let isThumbprint: Bool = key.kid.utf8.count == Self.thumbprintLength && TokenIDText.isStandard(key.kid)
            found.append(
                Match(
                    kind: .key, id: key.kid, name: key.algorithm.rawValue, way: isThumbprint ? .id : .name,
                    standing: key.isRetired(at: now) ? .revoked : .works))
        }
        for key in view.state.importedKeys.values where key.id == identifier.id || key.name == identifier.text {
            found.append(
                Match(kind: .key, id: key.id, name: key.name ?? "", way: key.id == identifier.id ? .id : .name))
        }
        if let issuer = view.state.issuers[identifier.text] {
            found.append(Match(kind: .issuer, id: issuer.name, name: issuer.name, way: .name))
        }
        return found
    }

    /// A client that was removed, but whose ID is still in the trace of something that is stored. A fingerprint is not
    /// matched in this way, because its entry may have been renewed since.
    private func tracedClient(_ identifier: Identifier) -> [Match] {
        guard OAuthClientID.isValid(identifier.id), isTraced(identifier.id) else { return [] }
        return [Match(kind: .client, id: identifier.id, name: "", way: .id)]
    }
}
