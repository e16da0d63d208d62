internal import HashTreeCollections
internal import Intake
internal import JOSE
internal import TrustStore

/// A holder's stored credentials, and the stored credentials that descend from them at any depth.
package struct AccessGraph: Sendable {
    /// API keys that agree in these facts are counted together.
    private struct KeyClass: Hashable {
        let isMade: Bool
        let standing: CredentialStanding
        let isVisible: Bool
    }

    /// The holder's own items first, then the descendants, each oldest first.
    package private(set) var items: [AccessItem] = []
    /// The holder as typed, and each stored spelling of it that is the same text in another Unicode normalization.
    private(set) var spellings: [String]
    /// The fingerprint that the holder was given as, if it was given in full. A CA may admit it without an entry.
    let fingerprint: String?
    /// The principals whose descendants count, by digest.
    private(set) var sources: [String: RevokeDescendants.Source]

    /// The caller's roles, or nil for an administrator.
    private let roles: [RoleRecord]?
    /// For each class of API keys, how many are listed, and the position of the last one.
    private var listedKeys: [KeyClass: (count: Int, last: Int)] = [:]

    /// Further keys are only counted. They cannot issue anything, and a revocation reaches them by subject or by trace.
    static let listedKeysMax: Int = 1_000
    /// Members' clocks differ by less than this.
    private static let clockToleranceSeconds: Int64 = 2

    /// - Parameter since: what the holder issued before this second does not count.
    package init(of holder: Match, since: Int64 = 0, in view: TokenView, at now: Int64) {
        self.init(of: holder, since: since, knowing: [:], roles: nil, in: view, at: now)
    }

    /// - Parameter known: the sources of an earlier graph, whose records may have been removed since.
    init(
        of holder: Match, since: Int64, knowing known: [String: RevokeDescendants.Source], roles: [RoleRecord]?,
        in view: TokenView,
        at now: Int64
    ) {
        spellings = [holder.principal(in: view.state)].compactMap(\.self)
        sources = known
        self.roles = roles
        fingerprint =
            holder.kind == .certificate || holder.kind == .owner && holder.way == .id
            ? FingerprintText.whole(holder.id) : nil
        let isOwn: (AccessItem) -> Bool = holder.owns(in: view.state)
        var others: [AccessItem] = []
        // A leak can have thousands of tokens that are related to nothing else.
        let isUnrelated: Bool = holder.token != nil && spellings.isEmpty
        let certificates: CertificateItems? = isUnrelated ? nil : CertificateItems(in: view, at: now)
        let ownCertificates: [AccessItem] =
            certificates.map { $0.items(holder.candidates(among: $0, in: view.state)).filter(isOwn) } ?? []
        for item in isUnrelated ? [] : ownCertificates + view.accessItems(at: now) {
            if isOwn(item) {
                addOwn(view.judged(item, at: now), of: holder.id, since: since, in: view.state)
            } else {
                others.append(item)
            }
        }
        for record in holder.candidateTokens(in: view.state) where isOwn(view.item(of: record)) {
            addOwn(view.judged(view.item(of: record), at: now), of: holder.id, since: since, in: view.state)
            if record.apiKey != nil { foldLastKey(in: view.state) }
        }
        for name in spellings + [fingerprint].compactMap(\.self) { addSource(name, since: since) }
        for position in items.indices { items[position].isSelfIssued = covers(items[position].trace) }
        if !sources.isEmpty { addDescendants(among: others, except: isOwn, in: view, at: now) }
        items.sort { ($0.isMade ? 1 : 0, $0.createdAt, $0.id) < ($1.isMade ? 1 : 0, $1.createdAt, $1.id) }
    }

    /// Whether something with this trace descends from the holder.
    func covers(_ trace: IssuanceTrace) -> Bool { trace.steps.contains { counts($0.principal, at: $0.seconds) } }

    private mutating func addOwn(_ item: AccessItem, of holder: String, since: Int64, in state: TrustState) {
        items.append(item)
        let name = item.owner
        if name == holder, !spellings.contains(where: { $0.hasSameBytes(as: name) }) { spellings.append(name) }
        for principal in Self.principals(of: item, in: state) { addSource(principal, since: since) }
        guard item.kind == .certificate || item.kind == .oauthClient else { return }
        let firstName: String = Identifier.names(ofID: item.id, in: state).first ?? item.name
        if Principal.isTracedByName(firstName, trace: item.trace) {
            addSource(firstName, since: max(since, item.createdAt - Self.clockToleranceSeconds))
        }
    }

    private mutating func foldLastKey(in state: TrustState) {
        guard let key: AccessItem = items.last else { return }
        let kind = KeyClass(
            isMade: key.isMade, standing: key.standing, isVisible: Resolver.isVisible(key, to: roles, in: state))
        let listed: (count: Int, last: Int) = listedKeys[kind] ?? (0, 0)
        if listed.count < Self.listedKeysMax {
            listedKeys[kind] = (listed.count + 1, items.count - 1)
        } else {
            items.removeLast()
            items[listed.last].count += 1
        }
    }

    /// A trace names every principal above an item. An item from before traces names only its creator, so the items
    /// that it created in turn are found in a further pass.
    ///
    /// Stored tokens and certificates become candidates only once a principal above them is found.
    private mutating func addDescendants(
        among candidates: [AccessItem], except isOwn: (AccessItem) -> Bool, in view: TokenView, at now: Int64
    ) {
        let state: TrustState = view.state
        let untracedUntil = state.untracedUntil ?? -1
        func candidate(_ item: AccessItem) -> (item: AccessItem, creator: String?) {
            let isUntraced = item.trace.isEmpty || item.createdAt <= untracedUntil
            return (item: item, creator: isUntraced ? Principal.digest(of: item.createdBy) : nil)
        }
        let certificates = CertificateItems(in: view, at: now)
        var certificateTraces: [IssuanceTrace] = state.certificateTraces
        var reachedCertificates: Set<String> = certificates.untraced(through: untracedUntil)
        var rest = (candidates + certificates.items(reachedCertificates).filter { !isOwn($0) }).map(candidate)
        var tokenGroups: [(token: NamedTokenRecord, principals: [String])] = state.oneTokenOfEachIssuer.map {
            ($0, $0.trace.steps.map(\.principal) + [Principal.digest(of: $0.createdBy)])
        }
        // An admin token that expired before traces began issued only untraced items. Others may share its subject, so
        // only its own lifetime counts.
        var lifetimes: [String: [ClosedRange<Int64>]] = [:]
        var reachedGroups: [NamedTokenRecord] = []
        var countBefore: Int
        repeat {
            let start: Int = tokenGroups.partition { [sources, lifetimes] in
                $0.principals.contains { sources[$0] != nil || lifetimes[$0] != nil }
            }
            for group in tokenGroups[start...] {
                reachedGroups.append(group.token)
                rest += state.tokens(withIssuerOf: group.token).filter { $0.apiKey == nil || $0.trace.isEmpty }.map(
                    view.item
                ).filter { !isOwn($0) }.map(candidate)
            }
            tokenGroups.removeSubrange(start...)
            let firstReached: Int = certificateTraces.partition { [sources] in
                $0.steps.contains { sources[$0.principal] != nil }
            }
            for trace in certificateTraces[firstReached...] {
                let new = Set<String>(state.fingerprints(withPrincipalsOf: trace, createdThrough: .max))
                    .subtracting(reachedCertificates)
                reachedCertificates.formUnion(new)
                rest += certificates.items(new).filter { !isOwn($0) }.map(candidate)
            }
            certificateTraces.removeSubrange(firstReached...)
            countBefore = rest.count
            var unrelated: [(item: AccessItem, creator: String?)] = []
            for (var item, creator) in rest {
                let isTraced = covers(item.trace)
                let isCreated =
                    creator.map { creator in
                        counts(creator, at: item.createdAt)
                            || lifetimes[creator, default: []].contains { $0.contains(item.createdAt) }
                    } ?? false
                guard isTraced || isCreated else {
                    unrelated.append((item, creator))
                    continue
                }
                item = view.judged(item, at: now)
                item.isMade = true
                items.append(item)
                guard creator != nil else { continue }
                for name in Self.principals(of: item, in: state) {
                    if item.kind == .token, item.standing == .expired, let end = item.expiresAt, end <= untracedUntil {
                        lifetimes[Principal.digest(of: name), default: []].append(min(item.createdAt, end)...end)
                    } else {
                        addSource(name, since: item.createdAt)
                    }
                }
            }
            rest = unrelated
        } while rest.count < countBefore
        for record in reachedGroups.map(state.tokens(withIssuerOf:)).joined()
        where record.apiKey != nil && covers(record.trace) {
            var key: AccessItem = view.item(of: record)
            guard !isOwn(key) else { continue }
            key.isMade = true
            items.append(view.judged(key, at: now))
            foldLastKey(in: state)
        }
    }

    private func counts(_ principal: String, at seconds: Int64) -> Bool {
        sources[principal].map { $0.since <= seconds } ?? false
    }

    private mutating func addSource(_ name: String, since: Int64) {
        let principal = Principal.digest(of: name)
        guard !counts(principal, at: since) else { return }
        sources[principal] = RevokeDescendants.Source(name: name, principal: principal, since: since)
    }

    /// The principals under which the item can issue other credentials.
    private static func principals(of item: AccessItem, in state: TrustState) -> [String] {
        switch item.kind {
        case .certificate:
            [item.id, item.firstFingerprint ?? item.id] + (state.certificates[item.id]?.renewal?.former ?? [])
                + (state.certificates[item.id]?.history?.fingerprints ?? [])
        case .oauthClient: [item.id]
        case .token: ScopeSet(item.scopes ?? []).permits(ScopeSet.administration) ? [item.subject ?? ""] : []
        case .addToken, .joinToken, .authority, .issuer, .importedKey, .member, .role: []
        }
    }
}
