internal import HashTreeCollections
internal import Intake
internal import JOSE
internal import TrustStore

/// A holder's stored credentials, and the stored credentials that descend from them at any depth.
///
/// A credential descends from the holder if the holder issued it, or if another descendant did. Access lists show this
/// graph, and `AccessRevocation` revokes its items.
package struct AccessGraph: Sendable {
    /// API keys that agree in these facts are counted together.
    private struct KeyClass: Hashable {
        /// True for a descendant, and false for one of the holder's own keys.
        let isMade: Bool
        let standing: CredentialStanding
        /// Whether the caller's roles may see the key.
        let isVisible: Bool
    }

    /// The API keys of one class that have their own element in `items`.
    private struct ListedKeys {
        var count: Int = 0
        /// The position in `items` of the last listed key, which also stands for the keys that are only counted.
        var lastPosition: Int = 0
    }

    /// The holder's own items first, then the descendants, each oldest first.
    package private(set) var items: [AccessItem] = []
    /// The holder as typed, and each stored spelling of it that is the same text in another Unicode normalization.
    private(set) var spellings: [String]
    /// The fingerprint that the holder was given as, if it was given in full. A CA may admit it without an entry.
    let fingerprint: String?
    /// The principals whose descendants count, by digest. A principal is a name under which credentials are issued,
    /// such as a subject or a fingerprint. Each source has the first second from which its descendants count.
    private(set) var sources: [String: RevokeDescendants.Source]

    /// The caller's roles, or nil for an administrator.
    private let roles: [RoleRecord]?
    private var listedKeys: [KeyClass: ListedKeys] = [:]

    /// Further keys are only counted. They cannot issue anything, and a revocation reaches them by subject or by trace.
    static let listedKeysMax: Int = 1_000
    /// Members' clocks differ by less than this.
    private static let clockToleranceSeconds: Int64 = 2

    /// - Parameter since: what the holder issued before this second does not count.
    package init(of holder: Match, since: Int64 = 0, in view: TokenView, at now: Int64) {
        self.init(of: holder, since: since, earlierSources: [:], roles: nil, in: view, at: now)
    }

    /// - Parameter earlierSources: the sources of an earlier graph, whose records may have been removed since.
    init(
        of holder: Match, since: Int64, earlierSources: [String: RevokeDescendants.Source], roles: [RoleRecord]?,
        in view: TokenView, at now: Int64
    ) {
        spellings = [holder.principal(in: view.state)].compactMap(\.self)
        sources = earlierSources
        self.roles = roles
        let mayBeFingerprint = holder.kind == .certificate || (holder.kind == .owner && holder.way == .id)
        fingerprint = mayBeFingerprint ? FingerprintText.whole(holder.id) : nil

        let isOwn: (StoredItem) -> Bool = holder.owns(in: view.state)
        var otherItems: [StoredItem] = []
        for item in itemsToExamine(for: holder, isOwn: isOwn, in: view, at: now) {
            if isOwn(item) {
                addOwn(view.judged(item, at: now), of: holder.id, since: since, in: view.state)
            } else {
                otherItems.append(item)
            }
        }
        for record in holder.candidateTokens(in: view.state) where isOwn(view.item(of: record)) {
            addOwn(view.judged(view.item(of: record), at: now), of: holder.id, since: since, in: view.state)
            if record.apiKey != nil { foldLastKey(in: view.state) }
        }

        for name in spellings { addSource(name, since: since) }
        if let fingerprint { addSource(fingerprint, since: since) }
        for position in items.indices { items[position].isSelfIssued = covers(items[position].trace) }

        if !sources.isEmpty {
            var search = DescendantSearch(among: otherItems, except: isOwn, in: view, at: now)
            addDescendants(from: &search, in: view, at: now)
            addTracedKeys(ofGroups: search.reachedTokenGroups, except: isOwn, in: view, at: now)
        }
        items.sort(by: Self.isListedBefore)
    }

    /// Whether something with this trace descends from the holder.
    func covers(_ trace: IssuanceTrace) -> Bool { trace.steps.contains { isSource($0.principal, at: $0.seconds) } }

    private static func isListedBefore(_ left: AccessItem, _ right: AccessItem) -> Bool {
        guard left.isMade == right.isMade else { return right.isMade }
        return (left.createdAt, left.id) < (right.createdAt, right.id)
    }

    // MARK: The holder's own credentials

    /// The holder's certificates, and every stored item that is neither a certificate nor a stored token.
    private func itemsToExamine(for holder: Match, isOwn: (StoredItem) -> Bool, in view: TokenView, at now: Int64)
        -> [StoredItem]
    {
        // A leak can have thousands of tokens that are related to nothing else.
        let isUnrelatedToken = holder.token != nil && spellings.isEmpty
        if isUnrelatedToken { return [] }

        let certificates = CertificateItems(in: view, at: now)
        let candidates: [StoredItem] = certificates.items(holder.candidates(among: certificates, in: view.state))
        return candidates.filter(isOwn) + view.accessItems
    }

    /// Adds one of the holder's own items. The principals under which it can issue credentials become sources.
    private mutating func addOwn(_ item: AccessItem, of holder: String, since: Int64, in state: TrustState) {
        items.append(item)
        let name: String = item.owner
        // `==` ignores Unicode normalization, but revocations and traces compare bytes.
        let isNewSpelling = name == holder && !spellings.contains { $0.hasSameBytes(as: name) }
        if isNewSpelling { spellings.append(name) }
        for principal in Self.principals(of: item, in: state) { addSource(principal, since: since) }

        guard item.kind == .certificate || item.kind == .oauthClient else { return }
        let firstName: String = Identifier.names(ofID: item.id, in: state).first ?? item.name
        // In a long chain of successors, traces contain only the credential's first name, and not its ID.
        if Principal.isTracedByName(firstName, trace: item.trace) {
            addSource(firstName, since: max(since, item.createdAt - Self.clockToleranceSeconds))
        }
    }

    /// Limits the number of listed API keys. If the class of the key that was just appended is full, this removes the key
    /// again and adds it to the `count` of the last listed key of that class.
    private mutating func foldLastKey(in state: TrustState) {
        guard let key: AccessItem = items.last else { return }
        let keyClass = KeyClass(
            isMade: key.isMade, standing: key.standing, isVisible: Resolver.isVisible(key.stored, to: roles, in: state))
        let listed: ListedKeys = listedKeys[keyClass] ?? ListedKeys()
        if listed.count < Self.listedKeysMax {
            listedKeys[keyClass] = ListedKeys(count: listed.count + 1, lastPosition: items.count - 1)
        } else {
            items.removeLast()
            items[listed.lastPosition].count += 1
        }
    }

    // MARK: Descendants

    /// Adds every descendant except for API keys with a trace.
    ///
    /// A trace names every principal above an item. An item from before traces names only its creator, so the items
    /// that it created in turn are found in a further pass. The search ends with the first pass that finds nothing.
    private mutating func addDescendants(from search: inout DescendantSearch, in view: TokenView, at now: Int64) {
        var hasFoundDescendant: Bool
        repeat {
            hasFoundDescendant = false
            for candidate in search.takeCandidates(below: sources) {
                if isDescendant(candidate, in: search) {
                    addDescendant(candidate, to: &search, in: view, at: now)
                    hasFoundDescendant = true
                } else {
                    search.keepForNextPass(candidate)
                }
            }
        } while hasFoundDescendant
    }

    private func isDescendant(_ candidate: DescendantSearch.Candidate, in search: DescendantSearch) -> Bool {
        if covers(candidate.item.trace) { return true }
        guard let creator: String = candidate.untracedCreator else { return false }
        let createdAt: Int64 = candidate.item.createdAt
        return isSource(creator, at: createdAt) || search.hadExpiredToken(creator, at: createdAt)
    }

    private mutating func addDescendant(
        _ candidate: DescendantSearch.Candidate, to search: inout DescendantSearch, in view: TokenView, at now: Int64
    ) {
        var item: AccessItem = view.judged(candidate.item, at: now)
        item.isMade = true
        items.append(item)

        // What a traced item issued names the holder in its own trace, so only an untraced item becomes a source.
        guard candidate.untracedCreator != nil else { return }
        for name in Self.principals(of: item, in: view.state) {
            if let lifetime: ClosedRange<Int64> = search.lifetime(ifExpiredBeforeTraces: item) {
                search.addExpiredToken(ofSubject: name, lifetime: lifetime)
            } else {
                addSource(name, since: item.createdAt)
            }
        }
    }

    /// API keys cannot issue anything, so one scan at the end finds them. There can be a million of them.
    ///
    /// - Parameter groups: one token of each group that can contain descendants.
    private mutating func addTracedKeys(
        ofGroups groups: [NamedTokenRecord], except isOwn: (StoredItem) -> Bool, in view: TokenView, at now: Int64
    ) {
        let state: TrustState = view.state
        let records = groups.map(state.tokens(withIssuerOf:)).joined()
        for record in records where record.apiKey != nil && covers(record.trace) {
            let stored: StoredItem = view.item(of: record)
            guard !isOwn(stored) else { continue }
            var key: AccessItem = view.judged(stored, at: now)
            key.isMade = true
            items.append(key)
            foldLastKey(in: state)
        }
    }

    // MARK: Sources

    /// Whether what the principal with this digest issued in this second descends from the holder.
    private func isSource(_ principal: String, at seconds: Int64) -> Bool {
        guard let source: RevokeDescendants.Source = sources[principal] else { return false }
        return source.since <= seconds
    }

    /// If the name already is a source, the earlier of the two times counts.
    private mutating func addSource(_ name: String, since: Int64) {
        let principal: String = Principal.digest(of: name)
        guard !isSource(principal, at: since) else { return }
        sources[principal] = RevokeDescendants.Source(name: name, principal: principal, since: since)
    }

    /// The principals under which the item can issue other credentials.
    private static func principals(of item: AccessItem, in state: TrustState) -> [String] {
        switch item.kind {
        case .certificate:
            let entry: TrustedCertificateRecord? = state.certificates[item.id]
            return [item.id, item.firstFingerprint ?? item.id] + (entry?.earlierFingerprints ?? [])
        case .oauthClient:
            return [item.id]
        case .token:
            let isAdminToken: Bool = ScopeSet(item.scopes ?? []).permits(ScopeSet.administration)
            return isAdminToken ? [item.subject ?? ""] : []
        case .addToken, .joinToken, .authority, .issuer, .importedKey, .member, .role:
            return []
        }
    }
}

extension TrustedCertificateRecord {
    /// The fingerprints of the entry's earlier certificates, as far as they are stored in full.
    var earlierFingerprints: [String] { (renewal?.former ?? []) + (history?.fingerprints ?? []) }
}
