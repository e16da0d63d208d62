package import Crypto
internal import HashTreeCollections
internal import Synchronization
package import TrustStore

/// The authorities of one state, ready to trace certificates to them. Made again whenever one comes or goes; who keeps what
/// was found by an earlier set compares the sets.
///
/// A path ends at the topmost authority that it leads to, so that an authority below it is bound by the constraints and the
/// revocation lists of those above; the conditions are those of the nearest one. Authorities that certified each other in a
/// ring have no topmost one: each of them ends a path, bound by the lists of the others.
package final class AuthoritySet: Sendable {
    /// One certificate and whoever issued it.
    struct Link: Sendable, Equatable {
        let issuer: AuthorityIdentity
        /// In the form of `SerialNumber.key`.
        let serial: [UInt8]
        /// Unlike `isSubordinate`, this includes the issuer's own certificates.
        let isAuthority: Bool
        /// Of a CA below its issuer, of which a list for users' certificates says nothing.
        let isSubordinate: Bool
        /// Where the certificate says that its issuer's list is.
        let points: [String]
        /// True if no chain can use the link, because the certificate names a certificate of its issuer that is not
        /// trusted. The issuer's CRL can still revoke it, but is not required.
        private(set) var onlyRevokes: Bool = false

        var onlyRevoking: Link {
            var link: Link = self
            link.onlyRevokes = true
            return link
        }

        init(_ certificate: Certificate, issuer: AuthorityIdentity) {
            self.issuer = issuer
            serial = SerialNumber.key(for: certificate.serial)
            isAuthority = certificate.isAuthority
            isSubordinate = isAuthority && certificate.issuerIdentity != issuer
            points = certificate.revocationListPoints
        }

        /// Stands for any certificate of the issuer that no CRL lists.
        init(unlistedBy issuer: AuthorityIdentity, isSubordinate: Bool = false, points: [String] = []) {
            self.issuer = issuer
            serial = []
            isAuthority = isSubordinate
            self.isSubordinate = isSubordinate
            self.points = points
        }
    }

    private struct Authority: Sendable {
        let certificate: Certificate
        let identity: AuthorityIdentity
        /// `Certificate.issuerName`.
        let name: String
        /// What it was issued by, if that is an authority too; nil for one that was issued by itself or by a stranger.
        var link: Link?
        /// Set instead of `link` if that link only revokes.
        var revokingLink: Link?
        let isSelfIssued: Bool
        let access: ClientAccess
    }

    /// By fingerprint.
    private let authorities: [String: Authority]
    private let anchors: TrustAnchors?
    /// The fingerprints of the certificates at which a path ends.
    let anchorFingerprints: Set<String>
    /// Whether any CA has `AuthorityRecord.requiresList`.
    let requiresList: Bool
    /// Whether several trusted certificates have the same subject.
    let hasNamesakes: Bool
    /// Each list begins with the certificate that expires last.
    private let fingerprintsByIdentity: [AuthorityIdentity: [String]]
    /// Filled on first use, because the set is created on the cluster loop.
    private let chainsByIdentity = Mutex<[AuthorityIdentity: [AuthorityChain]]>([:])

    static let empty = AuthoritySet(of: TrustState())

    /// A record whose bytes are not the certificate they are stored as vouches for nobody.
    package init(of state: TrustState) {
        let records = Array(state.authorities.values)
        let certificates = records.compactMap { record in
            (try? Certificate(der: record.certificate)).flatMap { $0.fingerprint == record.fingerprint ? $0 : nil }
        }.sorted { $0.fingerprint < $1.fingerprint }
        var authorities: [String: Authority] = [:]
        let access = Dictionary(records.map { ($0.fingerprint, ClientAccess(of: $0)) }) { first, _ in first }
        for certificate in certificates {
            guard let own = access[certificate.fingerprint] else { continue }
            let identity = certificate.issuerIdentity
            let issuer = certificates.first { $0.issuerIdentity != identity && certificate.isIssued(by: $0) }
            authorities[certificate.fingerprint] = Authority(
                certificate: certificate, identity: identity, name: certificate.issuerName,
                link: issuer.map { Link(certificate, issuer: $0.issuerIdentity) },
                isSelfIssued: certificate.isIssued(by: certificate), access: own)
            if issuer == nil, let signer = certificates.first(where: { certificate.isSigned(by: $0) && $0.issuerIdentity != identity }) {
                authorities[certificate.fingerprint]?.revokingLink = Link(certificate, issuer: signer.issuerIdentity).onlyRevoking
            }
        }
        let rings = Self.ringed(authorities)
        let tops = certificates.filter { authorities[$0.fingerprint]?.link == nil || rings.contains($0.fingerprint) }
        let others = certificates.filter { !tops.contains($0) }
        self.authorities = authorities
        anchorFingerprints = Set(tops.map(\.fingerprint))
        requiresList = records.contains(where: \.requiresList)
        hasNamesakes = Set(authorities.values.map(\.name)).count < authorities.count
        let latestFirst: [Certificate] = certificates.sorted { $0.notAfterAt > $1.notAfterAt }
        fingerprintsByIdentity = Dictionary(grouping: latestFirst, by: \.issuerIdentity).mapValues { $0.map(\.fingerprint) }
        anchors = tops.isEmpty ? nil : try? TrustAnchors(anchors: tops, helpers: others)
    }

    /// The fingerprints of those from which no way up ends: cross-certified ones, none of which was issued by itself or by a stranger.
    private static func ringed(_ authorities: [String: Authority]) -> Set<String> {
        var ended = Set(authorities.values.filter { $0.link == nil }.map(\.identity))
        var grew = true
        while grew {
            let more = authorities.values.filter { !ended.contains($0.identity) && $0.link.map { ended.contains($0.issuer) } ?? false }
            grew = !more.isEmpty
            ended.formUnion(more.map(\.identity))
        }
        return Set(authorities.filter { !ended.contains($0.value.identity) }.keys)
    }

    package var isEmpty: Bool { authorities.isEmpty }

    var identities: some Sequence<AuthorityIdentity> { fingerprintsByIdentity.keys }

    /// The fingerprints of those with this name and key.
    func fingerprints(ofIssuer identity: AuthorityIdentity) -> [String] {
        fingerprintsByIdentity[identity] ?? []
    }

    func certificate(_ fingerprint: String) -> Certificate? { authorities[fingerprint]?.certificate }

    /// The name and key of a trusted CA certificate.
    func identity(of fingerprint: String) -> AuthorityIdentity? { authorities[fingerprint]?.identity }

    /// The other trusted certificates with the same name and key. The one that expires last comes first.
    package func siblings(of fingerprint: String) -> [String] {
        guard let identity: AuthorityIdentity = identity(of: fingerprint) else { return [] }
        return fingerprints(ofIssuer: identity).filter { $0 != fingerprint }
    }

    /// The chains that begin with a certificate of this name and key.
    func chains(ofIssuer identity: AuthorityIdentity) -> [AuthorityChain] {
        if let known = chainsByIdentity.withLock({ $0[identity] }) { return known }
        let chains: [AuthorityChain] = AuthorityChain.all(ofIssuer: identity, in: self)
        chainsByIdentity.withLock { $0[identity] = chains }
        return chains
    }

    /// The certificates of other trusted CAs that this CA has signed.
    func subordinates(ofIssuer identity: AuthorityIdentity) -> [Certificate] {
        authorities.values.filter { ($0.link ?? $0.revokingLink)?.issuer == identity }.map(\.certificate)
    }

    /// Whether any CA has several trusted certificates.
    var hasSiblings: Bool { fingerprintsByIdentity.count < authorities.count }

    /// The authority that signed a certificate, if any did.
    func link(of certificate: Certificate) -> Link? {
        let issuer = authorities.values.first { certificate.isIssued(by: $0.certificate) }
        if let issuer { return Link(certificate, issuer: issuer.identity) }
        let signer = authorities.values.first { certificate.isSigned(by: $0.certificate) }
        return signer.map { Link(certificate, issuer: $0.identity).onlyRevoking }
    }

    /// Of an authority: one in a ring ends a path and has others above it nevertheless.
    func link(above authority: Certificate) -> Link? { authorities[authority.fingerprint].flatMap { $0.link ?? $0.revokingLink } }

    /// `link`, and those of the authorities above it.
    func links(from link: Link) -> [Link] {
        var links = [link]
        var position = 0
        while position < links.count {
            for authority in authorities.values where authority.identity == links[position].issuer {
                guard var above: Link = authority.link ?? authority.revokingLink else { continue }
                if links[position].onlyRevokes { above = above.onlyRevoking }
                if !links.contains(above) { links.append(above) }
            }
            position += 1
        }
        return links
    }

    /// The fingerprints of authorities that would vouch in the place of this one, and for more than it does: without it, the
    /// clients under it that lead to one of these gain by its going. When its issuer is not known here, any topmost authority may
    /// be above it.
    ///
    /// - Parameter includingEqual: also those that would vouch for no more.
    package func successors(of fingerprint: String, includingEqual: Bool = false) -> [String] {
        guard let own = authorities[fingerprint] else { return [] }
        func counts(_ other: Authority) -> Bool { includingEqual || !own.access.includes(other.access) }
        let others = authorities.values.filter { $0.certificate.fingerprint != fingerprint }
        let namesakes = others.filter { $0.identity == own.identity }
        let next: [Authority]
        if !namesakes.isEmpty {
            next = namesakes
        } else if let link = own.link {
            next = others.filter { $0.identity == link.issuer }
        } else if own.isSelfIssued {
            next = []
        } else {
            return others.filter { $0.link == nil && counts($0) }.map(\.certificate.fingerprint).sorted()
        }
        // Of several with one name and key the strictest decides.
        let decides = next.min { Self.isStricter($0, $1) }
        return decides.flatMap { counts($0) ? [$0.certificate.fingerprint] : nil } ?? []
    }

    /// An authority's own certificate, and those of the authorities above it.
    package func certificates(from fingerprint: String) -> [Certificate] {
        guard let own = authorities[fingerprint] else { return [] }
        let issuers = own.link.map { Set(links(from: $0).map(\.issuer)) } ?? []
        return [own.certificate] + authorities.values.filter { issuers.contains($0.identity) && $0.identity != own.identity }.map(\.certificate)
    }

    /// The fingerprints of authorities that this one alone issued, as far as is known here: without it they end a path themselves.
    func dependents(on fingerprint: String) -> [String] {
        guard let own = authorities[fingerprint] else { return [] }
        let remaining: [Certificate] = siblings(of: fingerprint).compactMap(certificate)
        let dependents: [Authority] = authorities.values.filter { other in
            if other.revokingLink?.issuer == own.identity { return remaining.isEmpty }
            return other.link?.issuer == own.identity && !remaining.contains(where: other.certificate.isIssued(by:))
        }
        return dependents.map(\.certificate.fingerprint).sorted()
    }

    private static func isStricter(_ one: Authority, _ other: Authority) -> Bool {
        (one.access.level, one.certificate.fingerprint) < (other.access.level, other.certificate.fingerprint)
    }

    func path(of certificate: Certificate, sent: [Certificate], at now: Int64) throws(RejectionReason) -> VouchedPath {
        guard let anchors else { throw .unknownCertificate }
        let chain: [Certificate]
        do throws(PathError) {
            chain = try anchors.path(from: certificate, sent: sent, at: now)
        } catch {
            switch error {
            case .expired: throw .certificateExpired
            case .refused, .isAuthority, .anybodysKey: throw .unknownCertificate
            }
        }
        guard let path = VouchedPath(chain, in: self) else { throw .unknownCertificate }
        return path
    }

    /// Why no path leads from a certificate to an authority; nil where one does, and where there is none to lead to.
    func flaw(of certificate: Certificate, sent: [Certificate], at now: Int64) -> PathError? {
        do throws(PathError) {
            _ = try anchors?.path(from: certificate, sent: sent, at: now)
            return nil
        } catch {
            return error
        }
    }

    /// The authority whose conditions hold for a client below these CAs, the nearest first. It is the first of them that is
    /// trusted; of several with its name and key the strictest. One that is not trusted but has a trusted one's name is that one
    /// with a new key: its clients get no more by that.
    func conditions(below issuers: [Certificate]) -> (authority: String, strangers: [String])? {
        conditions(below: issuers.lazy.map { ($0.issuerIdentity, $0.issuerName) }).map { ($0.authority, $0.untrustedNames) }
    }

    func conditions(below issuers: some Sequence<(identity: AuthorityIdentity, name: String)>) -> (authority: String, untrustedNames: [String])? {
        var candidates: [Authority] = []
        var strangers: [String] = []
        for (identity, name) in issuers {
            if let own = authorities.values.filter({ $0.identity == identity }).min(by: Self.isStricter) {
                candidates.append(own)
                break
            }
            strangers.append(name)
            if let namesake = authorities.values.filter({ $0.name == name }).min(by: Self.isStricter) { candidates.append(namesake) }
        }
        guard var strictest = candidates.first else { return nil }
        for other in candidates.dropFirst() where other.access.level < strictest.access.level { strictest = other }
        return (strictest.certificate.fingerprint, strangers)
    }
}

/// A client's certificate and those above it, up to an authority, with every signature and constraint checked.
struct VouchedPath: Sendable {
    /// The authority whose conditions hold.
    let authority: String
    /// The names of the CAs below it that are no authorities.
    let strangers: [String]
    /// Of all of them, by which any may be revoked.
    let fingerprints: [String]
    /// The CAs whose revocation rejects the path.
    let identities: [AuthorityIdentity]
    /// Of the certificate that is the client's but for the form of its issuer's signature.
    let leafTwin: String?
    /// Who issued each, as far as the path tells; the top of one that ends below a root has no issuer in it.
    let links: [AuthoritySet.Link]
    /// In which all of them are valid, both ends included.
    let validity: ClosedRange<Int64>

    init?(_ chain: [Certificate], in set: AuthoritySet) {
        self.init(leaf: chain.first, issuers: Array(chain.dropFirst()), in: set)
    }

    /// - Parameter leaf: Nil stands for any valid client of the first issuer.
    init?(leaf: Certificate?, issuers: [Certificate], in set: AuthoritySet) {
        guard let top = issuers.last, let (authority, strangers) = set.conditions(below: issuers) else { return nil }
        let chain: [Certificate] = [leaf].compactMap(\.self) + issuers
        self.authority = authority
        self.strangers = strangers
        // A path's owner chooses what it is made of: other certificates for the same authority's name and key, and those that
        // differ in an ECDSA signature's form. Whatever is said of one of them is said of all.
        let twins = zip(chain, chain.dropFirst() + [top]).map { $0.twin(issuer: $1)?.fingerprint }
        leafTwin = leaf == nil ? nil : twins[0]
        fingerprints = chain.map(\.fingerprint) + twins.compactMap(\.self)
        var links = zip(chain, chain.dropFirst()).map { AuthoritySet.Link($0, issuer: $1.issuerIdentity) }
        if leaf == nil { links.insert(AuthoritySet.Link(unlistedBy: issuers[0].issuerIdentity), at: 0) }
        if top.isIssued(by: top) {
            links.append(AuthoritySet.Link(top, issuer: top.issuerIdentity))
        } else if let above = set.link(above: top) {
            links += set.links(from: above).filter { !links.contains($0) }
        }
        self.links = links
        identities = issuers.map(\.issuerIdentity) + links.filter(\.onlyRevokes).map(\.issuer)
        let from = chain.map(\.notBeforeAt).max() ?? 0
        let through = chain.map(\.notAfterAt).min() ?? 0
        guard from <= through else { return nil }
        validity = from...through
    }
}
