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
        var partition: Int?
        /// The position of the CA certificate that it sends over TLS.
        var sent: Int?
        var hasEntry = false
        var isRevokedByOperator = false
        /// A CA was removed while a CRL rejected this entry, which may have revoked it in the cluster.
        var mayStayRevoked = false

        var name: String { "client\(serial)" }
    }

    struct List {
        let issuer: Int
        let number: Int
        let validity: ClosedRange<Int64>
        let partition: Int?
        /// Both are complete, even if only a delta CRL is published.
        let revoked: Set<Int>
        let onHold: Set<Int>
        /// Set for a delta CRL: the number of its base.
        var base: Int?
        /// The position of the CA certificate that its authority key identifier names.
        var issuedUnder = 0

        var listed: Set<Int> { revoked.union(onHold) }
    }

    /// What the cluster has been told about one CA.
    struct Knowledge {
        /// The last complete CRL.
        var lastList: List?
        /// The delta CRL that is newer than every other CRL.
        var lastDelta: List?
        var hadURL = false
        /// A URL was set, and no CRL has arrived.
        var awaitsList = false
        /// The serial numbers that must be rejected.
        var listed: Set<Int> = []
        /// The serial numbers that may be rejected. Only a complete CRL clears them.
        var suspected: Set<Int> = []
        var highestNumber = 0
        /// It was trusted without a CRL when a CA with its name, another key and a CRL was removed.
        var outlivedNamesakeList = false
    }

    static let rootCount = 2
    static let authorityCount = 4

    var certificates: [AuthorityCertificate] = []
    var clients: [Client] = []
    var knowledge = Array(repeating: Knowledge(), count: authorityCount)
    /// What the CAs have decided, whether or not they have published it.
    var revoked: Set<Int> = []
    var onHold: Set<Int> = []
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
        let evidence = [named.issuedUnder, knowledge[client.issuer].lastList?.issuedUnder].compactMap(\.self)
        return named.tool == .namingSerials && !evidence.contains { certificates[$0].tool == .namingSerials }
    }

    /// Whether the operator may think that a CRL applies to this CA, because it did before the CA got a new key.
    func lacksListOfNamesake(_ authority: Int) -> Bool {
        let known = knowledge[authority]
        guard let other = namesakes[authority], known.lastList == nil, !known.hadURL else { return false }
        return known.outlivedNamesakeList || knowledge[other].lastList != nil || knowledge[other].hadURL
    }

    func trusted(_ authority: Int) -> [AuthorityCertificate] {
        certificates.filter { $0.isTrusted && $0.subject == authority }
    }

    /// The serial numbers to which a CRL of this CA and partition applies.
    func serials(of issuer: Int, partition: Int?) -> Set<Int> {
        let covered = clients.filter {
            $0.issuer == issuer && (partition == nil || $0.partition == nil || $0.partition == partition)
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

    /// Records a CRL whose import was reported as a success.
    mutating func learn(_ list: List) {
        var known = knowledge[list.issuer]
        let listed = list.listed
        if list.number >= known.highestNumber {
            known.highestNumber = list.number
            known.lastDelta = list.base == nil ? nil : list
            known.listed.subtract(serials(of: list.issuer, partition: list.partition))
            known.listed.formUnion(listed)
            if list.partition == nil { known.suspected = [] }
        }
        known.suspected.formUnion(listed)
        if list.base == nil { known.lastList = list }
        known.awaitsList = false
        knowledge[list.issuer] = known
    }

    /// Whether nothing is wrong with the client's own certificate.
    func isValid(_ client: Client) -> Bool {
        let isSuspected = knowledge[client.issuer].suspected.contains(client.serial)
        return now < client.expiresAt && !isSuspected && !client.isRevokedByOperator && !client.mayStayRevoked
    }

    /// Why the client must be rejected, or nil if it need not be.
    func revocation(of client: Client, sendsChain: Bool) -> String? {
        if client.isRevokedByOperator { return "the operator revoked it" }
        let known = knowledge[client.issuer]
        if known.listed.contains(client.serial) { return "its CA revoked it" }
        var issuers = trusted(client.issuer)
        if known.awaitsList, revoked.contains(client.serial), issuers.contains(where: \.refuses) {
            return "its CA revoked it in a CRL that was never fetched"
        }
        if !client.hasEntry {
            if issuers.contains(where: \.isRevokedByOperator) { return "the operator revoked its CA" }
            if sendsChain, let sent = client.sent { issuers.append(certificates[sent]) }
        }
        let current = issuers.filter { now < $0.expiresAt }
        let areListed = current.allSatisfy {
            knowledge[$0.issuer].listed.contains($0.serial) && !trusted($0.issuer).isEmpty
        }
        return !current.isEmpty && areListed ? "every certificate of its CA is in a CRL" : nil
    }

    /// Whether the client has a chain of valid, trusted CAs, of which either all or none have a CRL.
    func mustAccept(_ client: Client) -> Bool {
        guard isValid(client) else { return false }
        return soundChains(under: client.issuedUnder, below: []).contains { chain in
            let known = chain.map { knowledge[$0] }
            if known.allSatisfy({ $0.lastList == nil && !$0.hadURL }) { return true }
            return known.allSatisfy { known in
                let isCurrent = [known.lastList, known.lastDelta].contains { now < $0?.validity.upperBound ?? 0 }
                return isCurrent && known.lastList?.partition == nil
            }
        }
    }

    private func soundChains(under position: Int, below: [Int]) -> [[Int]] {
        let authority = certificates[position].subject
        let candidates = trusted(authority)
        if below.contains(authority) || candidates.contains(where: \.isRevokedByOperator) { return [] }
        let sound = candidates.filter { now < $0.expiresAt && !knowledge[$0.issuer].suspected.contains($0.serial) }
        return sound.filter { canUse($0, issuedUnder: position) }.flatMap { certificate in
            let isAnchor = certificate.issuer == authority || trusted(certificate.issuer).isEmpty
            return isAnchor
                ? [below + [authority]] : soundChains(under: certificate.issuedUnder, below: below + [authority])
        }
    }
}
