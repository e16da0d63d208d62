internal import TrustStore

/// The items that `AccessGraph` still has to test while it searches for a holder's descendants.
///
/// There are too many stored tokens and certificates to test them all. Indexes group them by the principals above them,
/// and the items of a group become candidates only once the search has reached one of those principals. The principals
/// that it has reached are the *sources*, which are keyed by digest.
struct DescendantSearch {
    struct Candidate {
        let item: StoredItem
        /// The digest of the item's creator. It is set only if the item's trace is empty or may be incomplete.
        let untracedCreator: String?
    }

    /// The stored tokens that have the same creator and the same principals in their traces.
    private struct TokenGroup {
        let sample: NamedTokenRecord
        /// The digests of the creator and of those principals.
        let principals: [String]

        init(of sample: NamedTokenRecord) {
            self.sample = sample
            principals = sample.trace.steps.map(\.principal) + [Principal.digest(of: sample.createdBy)]
        }
    }

    /// One token of each group that the search has reached.
    private(set) var reachedTokenGroups: [NamedTokenRecord] = []

    private let view: TokenView
    private let certificates: CertificateItems
    /// The holder's own items are never candidates.
    private let isOwn: (StoredItem) -> Bool
    /// Items that were created up to this second can lack a trace. It is -1 if the cluster has always had traces.
    private let untracedUntil: Int64

    private var candidates: [Candidate] = []
    private var unreachedTokenGroups: [TokenGroup]
    /// One trace for each group of certificates that the search has not reached.
    private var unreachedCertificateTraces: [IssuanceTrace]
    /// The fingerprints that are or were candidates.
    private var reachedCertificates: Set<String>
    /// The lifetimes of the descendant admin tokens that expired before traces began, by the digest of their subject.
    private var expiredTokenLifetimes: [String: [ClosedRange<Int64>]] = [:]

    /// - Parameter items: the first candidates. They include no stored tokens and no certificates.
    init(among items: [StoredItem], except isOwn: @escaping (StoredItem) -> Bool, in view: TokenView, at now: Int64) {
        self.view = view
        self.isOwn = isOwn
        certificates = CertificateItems(in: view, at: now)
        untracedUntil = view.state.untracedUntil ?? -1
        unreachedTokenGroups = view.state.oneTokenOfEachIssuer.map(TokenGroup.init(of:))
        unreachedCertificateTraces = view.state.certificateTraces
        reachedCertificates = certificates.untraced(through: untracedUntil)

        candidates = items.map(candidate)
        addCandidates(certificates.items(reachedCertificates))
    }

    /// Removes and returns the candidates for one pass: those that the previous pass kept, and the items of every group
    /// that the search has reached since.
    mutating func takeCandidates(below sources: [String: RevokeDescendants.Source]) -> [Candidate] {
        addTokenGroups(below: sources)
        addCertificateGroups(below: sources)
        return exchange(&candidates, with: [])
    }

    /// Keeps a candidate that does not descend from any of the sources that are known so far.
    mutating func keepForNextPass(_ candidate: Candidate) { candidates.append(candidate) }

    // MARK: Admin tokens that expired before traces began

    /// The lifetime of a token that expired before traces began, or nil for any other item.
    ///
    /// Such a token issued only untraced items. Others may share its subject, so only its own lifetime counts.
    func lifetime(ifExpiredBeforeTraces item: AccessItem) -> ClosedRange<Int64>? {
        guard item.kind == .token, item.standing == .expired else { return nil }
        guard let expiresAt: Int64 = item.expiresAt, expiresAt <= untracedUntil else { return nil }
        return min(item.createdAt, expiresAt)...expiresAt
    }

    mutating func addExpiredToken(ofSubject subject: String, lifetime: ClosedRange<Int64>) {
        expiredTokenLifetimes[Principal.digest(of: subject), default: []].append(lifetime)
    }

    /// Whether one of those tokens had the subject with this digest, and this second is within its lifetime.
    func hadExpiredToken(_ principal: String, at seconds: Int64) -> Bool {
        expiredTokenLifetimes[principal, default: []].contains { $0.contains(seconds) }
    }

    // MARK: Adding candidates

    private mutating func addTokenGroups(below sources: [String: RevokeDescendants.Source]) {
        let firstReached: Int = unreachedTokenGroups.partition { [expiredTokenLifetimes] group in
            group.principals.contains { sources[$0] != nil || expiredTokenLifetimes[$0] != nil }
        }
        for group in unreachedTokenGroups[firstReached...] {
            reachedTokenGroups.append(group.sample)
            // API keys with a trace are too many to keep here. `AccessGraph` scans them once, after the search.
            let records: [NamedTokenRecord] = view.state.tokens(withIssuerOf: group.sample).filter {
                $0.apiKey == nil || $0.trace.isEmpty
            }
            addCandidates(records.map(view.item))
        }
        unreachedTokenGroups.removeSubrange(firstReached...)
    }

    private mutating func addCertificateGroups(below sources: [String: RevokeDescendants.Source]) {
        let firstReached: Int = unreachedCertificateTraces.partition { trace in
            trace.steps.contains { sources[$0.principal] != nil }
        }
        for trace in unreachedCertificateTraces[firstReached...] {
            let group = Set<String>(view.state.fingerprints(withPrincipalsOf: trace, createdThrough: .max))
            let newFingerprints: Set<String> = group.subtracting(reachedCertificates)
            reachedCertificates.formUnion(newFingerprints)
            addCandidates(certificates.items(newFingerprints))
        }
        unreachedCertificateTraces.removeSubrange(firstReached...)
    }

    private mutating func addCandidates(_ items: [StoredItem]) {
        let newCandidates: [Candidate] = items.filter { !isOwn($0) }.map(candidate)
        candidates += newCandidates
    }

    private func candidate(_ item: StoredItem) -> Candidate {
        let isUntraced = item.trace.isEmpty || item.createdAt <= untracedUntil
        return Candidate(item: item, untracedCreator: isUntraced ? Principal.digest(of: item.createdBy) : nil)
    }
}
