/// What a company's CAs have issued, and what its operator has told the cluster. It imports nothing from the product.
///
/// CAs are numbered, and serial numbers are unique among all of them.
struct AuthorityOracle {
    /// The software that created a CA certificate. It also signs whatever is issued under that certificate.
    enum Tool: CaseIterable {
        case plain
        /// Its authority key identifiers name the serial number of the CA certificate, as those of easy-rsa do.
        case namingSerials
        /// It derives another key identifier from the same key.
        case otherKeyID
    }

    struct AuthorityCertificate {
        let serial: Int
        let subject: Int
        let issuer: Int
        let expiresAt: Int64
        let tool: Tool
        /// The position of the certificate that its authority key identifier names.
        let issuedUnder: Int
        var isTrusted = false
        var refuses = true
        var isRevokedByOperator = false

        var name: String { "ca\(subject)-\(serial)" }
    }

    struct Client {
        let serial: Int
        let issuer: Int
        let expiresAt: Int64
        let issuedUnder: Int
        /// Its distribution point.
        var point: Int?
        /// The position of the CA certificate that it sends over TLS.
        var sent: Int?
        var hasEntry = false
        var isRevokedByOperator = false
        /// A CA was removed while a CRL rejected this entry, which may have revoked it in the cluster.
        var mayStayRevoked = false

        var name: String { "client\(serial)" }
    }

    /// A reason why a client must be rejected.
    enum Cause {
        case serialRevoked, issuerCertificatesRevoked
        case authorityRevoked
        case onHold, revokedByOperator, listNeverFetched, newKeyWithoutList
    }

    static let rootCount = 2
    static let authorityCount = 4

    var certificates: [AuthorityCertificate] = []
    var clients: [Client] = []
    var knowledge = Array(repeating: Knowledge(), count: authorityCount)
    /// The CAs that a removal has revoked, because it would have ended what their parent says about them.
    var revokedByRemoval: Set<Int> = []
    /// The same, where the oracle cannot know what the cluster has kept from a CRL.
    var mayBeRevokedByRemoval: Set<Int> = []
    var now: Int64
    /// Pairs of CAs with one name. The second is the first with a new key.
    var namesakes: [Int: Int] = [:]

    /// Whether something that was issued under one CA certificate can be verified with another one of that CA.
    func canUse(_ candidate: AuthorityCertificate, issuedUnder position: Int) -> Bool {
        let named = certificates[position]
        if named.tool == .namingSerials { return candidate.serial == named.serial }
        return (candidate.tool == .otherKeyID) == (named.tool == .otherKeyID)
    }

    /// Whether the client names a serial number, although nothing that the cluster has from its CA does.
    func hasHiddenDependence(_ client: Client) -> Bool {
        let named = certificates[client.issuedUnder]
        let evidence = [named.issuedUnder, knowledge[client.issuer].newestList?.issuedUnder].compactMap(\.self)
        return named.tool == .namingSerials && !evidence.contains { certificates[$0].tool == .namingSerials }
    }

    /// Whether a CA with this one's name and another key has or had a CRL.
    func hasCheckedNamesake(_ authority: Int) -> Bool {
        guard let other = namesakes[authority].map({ knowledge[$0] }) else { return false }
        return !other.scopes.isEmpty || other.hadURL || other.succeedsCheckedKey
    }

    func trusted(_ authority: Int) -> [AuthorityCertificate] {
        certificates.filter { $0.isTrusted && $0.subject == authority }
    }

    /// The serial numbers that a CRL with this distribution point lists. Odd points serve one partition, and even ones the other.
    func serials(of issuer: Int, point: Int?) -> Set<Int> {
        let covered = clients.filter { client in
            guard let point, let own = client.point else { return client.issuer == issuer }
            return client.issuer == issuer && own % 2 == point % 2
        }
        return Set(covered.map(\.serial) + certificates.filter { $0.issuer == issuer }.map(\.serial))
    }

    /// The CA itself, and every CA that has certified it directly or indirectly.
    func ancestors(of authority: Int) -> Set<Int> {
        var found: Set = [authority]
        for _ in 0..<Self.authorityCount {
            found.formUnion(certificates.filter { found.contains($0.subject) }.map(\.issuer))
        }
        return found
    }

    // MARK: Revoked CAs

    func isRevoked(_ authority: Int) -> Bool {
        let isRevokedByOperator = certificates.contains { $0.subject == authority && $0.isRevokedByOperator }
        return isRevokedByOperator || revokedByRemoval.contains(authority) || isListed(authority, in: \.compromised)
    }

    func mayBeRevoked(_ authority: Int) -> Bool {
        isRevoked(authority) || mayBeRevokedByRemoval.contains(authority) || isListed(authority, in: \.doubted)
    }

    /// Whether a trusted parent has any trusted certificate of the CA among these serial numbers.
    private func isListed(_ authority: Int, in serials: KeyPath<Knowledge, Set<Int>>) -> Bool {
        trusted(authority).contains {
            hasTrustedParent($0) && knowledge[$0.issuer][keyPath: serials].contains($0.serial)
        }
    }

    private func hasTrustedParent(_ certificate: AuthorityCertificate) -> Bool {
        certificate.issuer != certificate.subject && !trusted(certificate.issuer).isEmpty
    }

    /// Whether the CA's certificate is listed, and its issuer is no longer there to show that.
    func isListedByRemovedParent(_ certificate: AuthorityCertificate, in serials: KeyPath<Knowledge, Set<Int>>) -> Bool
    {
        !hasTrustedParent(certificate) && knowledge[certificate.issuer][keyPath: serials].contains(certificate.serial)
    }

    mutating func add(_ position: Int, refuses: Bool) {
        let authority = certificates[position].subject
        if trusted(authority).isEmpty { knowledge[authority].succeedsCheckedKey = hasCheckedNamesake(authority) }
        certificates[position].isTrusted = true
        certificates[position].refuses = refuses
    }

    mutating func remove(_ position: Int) {
        let before = self
        let removed = certificates[position].subject
        for (index, client) in clients.enumerated() where client.hasEntry {
            let ancestors = ancestors(of: client.issuer)
            let chain = [client.serial] + certificates.filter { ancestors.contains($0.subject) }.map(\.serial)
            let isSuspected = ancestors.contains { !knowledge[$0].suspected.isDisjoint(with: chain) }
            if isSuspected, ancestors.contains(removed) { clients[index].mayStayRevoked = true }
        }
        certificates[position].isTrusted = false
        if trusted(removed).isEmpty { knowledge[removed].forgetSettings() }
        for authority in 0..<Self.authorityCount {
            if before.isRevoked(authority), !isRevoked(authority) { revokedByRemoval.insert(authority) }
            if before.mayBeRevoked(authority), !mayBeRevoked(authority) { mayBeRevokedByRemoval.insert(authority) }
            // A CA that was rejected through the removed one must not be released.
            let above = ancestors(of: authority)
            guard authority != removed, above.contains(removed), !trusted(authority).isEmpty else { continue }
            let hasListedLink = certificates.contains {
                above.contains($0.subject) && before.knowledge[$0.issuer].suspected.contains($0.serial)
            }
            if hasListedLink || above.contains(where: before.mayBeRevoked) { mayBeRevokedByRemoval.insert(authority) }
        }
    }

    // MARK: Verdicts

    /// Whether nothing is wrong with the client's own certificate.
    func isValid(_ client: Client) -> Bool {
        let isSuspected = knowledge[client.issuer].suspected.contains(client.serial)
        return now < client.expiresAt && !isSuspected && !client.isRevokedByOperator && !client.mayStayRevoked
    }

    /// Why the client must be rejected. An entry is trusted for itself, so only CRLs and its own revocation reach it.
    func causes(ofRejecting client: Client, sendsChain: Bool) -> [Cause] {
        let known = knowledge[client.issuer]
        let sent = sendsChain && !client.hasEntry ? client.sent : nil
        let lacksList = !known.hasActiveList && trusted(client.issuer).contains(where: \.refuses)
        let conditions: [(Cause, Bool)] = [
            (.serialRevoked, known.revoked.contains(client.serial)),
            (.issuerCertificatesRevoked, hasOnlyCertificates(client.issuer, sent: sent, in: \.revoked)),
            (.authorityRevoked, !client.hasEntry && hasOnlyRevokedChains(client.issuer, sent: sent, below: [])),
            (.onHold, known.held.contains(client.serial) || hasOnlyHeldCertificates(client.issuer, sent: sent)),
            (.revokedByOperator, client.isRevokedByOperator),
            (.listNeverFetched, lacksList && known.hadURL),
            (.newKeyWithoutList, lacksList && known.succeedsCheckedKey),
        ]
        return conditions.filter(\.1).map(\.0)
    }

    private func currentCertificates(of authority: Int, sent: Int?) -> [AuthorityCertificate] {
        (trusted(authority) + [sent].compactMap(\.self).map { certificates[$0] }).filter { now < $0.expiresAt }
    }

    private func hasOnlyCertificates(_ authority: Int, sent: Int?, in serials: KeyPath<Knowledge, Set<Int>>) -> Bool {
        let current = currentCertificates(of: authority, sent: sent)
        return !current.isEmpty && current.allSatisfy { knowledge[$0.issuer][keyPath: serials].contains($0.serial) }
    }

    /// A removed parent can no longer release a hold, so the hold need not last.
    private func hasOnlyHeldCertificates(_ authority: Int, sent: Int?) -> Bool {
        hasOnlyCertificates(authority, sent: sent, in: \.listed)
            && currentCertificates(of: authority, sent: sent).allSatisfy(hasTrustedParent)
    }

    private func hasOnlyRevokedChains(_ authority: Int, sent: Int?, below: [Int]) -> Bool {
        if isRevoked(authority) { return true }
        let current = currentCertificates(of: authority, sent: sent)
        guard !below.contains(authority), !current.isEmpty else { return false }
        return current.allSatisfy {
            hasTrustedParent($0) && hasOnlyRevokedChains($0.issuer, sent: nil, below: below + [authority])
        }
    }

    /// Whether the client has a chain of valid, trusted CAs, of which none has a CRL, or each has what its policy needs.
    func mustAccept(_ client: Client) -> Bool {
        guard isValid(client) else { return false }
        return soundChains(under: client.issuedUnder, below: []).contains { chain in
            if chain.allSatisfy({ knowledge[$0].needsNoList }) { return true }
            return chain.allSatisfy { authority in
                let point = authority == client.issuer ? client.point : nil
                return knowledge[authority].covers(point, at: now) || !trusted(authority).contains(where: \.refuses)
            }
        }
    }

    private func soundChains(under position: Int, below: [Int]) -> [[Int]] {
        let authority = certificates[position].subject
        if below.contains(authority) || mayBeRevoked(authority) { return [] }
        let sound = trusted(authority).filter {
            now < $0.expiresAt && !knowledge[$0.issuer].suspected.contains($0.serial)
        }
        return sound.filter { canUse($0, issuedUnder: position) }.flatMap { certificate in
            hasTrustedParent(certificate)
                ? soundChains(under: certificate.issuedUnder, below: below + [authority]) : [below + [authority]]
        }
    }
}
