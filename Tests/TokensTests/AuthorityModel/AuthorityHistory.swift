import Crypto
import HashTreeCollections
import Notation
import Tokens
import TrustStore

/// A random history of two roots and two issuing CAs. Each step changes the oracle and the cluster together.
struct AuthorityHistory {
    /// What the operator was told about a step.
    enum Announcement {
        /// The warnings of a command, which its dry run also has.
        case warnings([String])
        /// The plan of a revocation.
        case plans([RevocationPlan])
        /// The CAs about which the doctor warned before time passed.
        case doctor(Set<Int>)
    }

    enum Renewals {
        /// The same tool renews each CA, with the same key.
        case plain
        /// One issuing CA is the other with a new key.
        case newKey
        case otherTools
    }

    static let day: Int64 = 86_400
    private static let start: Int64 = 1_800_000_000
    /// The doctor must warn at least this long before clients are rejected.
    private static let noticeSeconds: Int64 = 600

    private(set) var oracle: AuthorityOracle
    private(set) var cluster: AuthorityCluster
    /// By serial number.
    private(set) var encoded: [Int: Certificate] = [:]
    private(set) var clientKey: ModelSigner
    /// For each CA, a client that is never revoked and never expires.
    private(set) var probes: [Certificate] = []
    /// The serial number of the CA certificate whose CRL the last step fetched, and the result.
    private(set) var lastFetch: (serial: Int, hasFailed: Bool)?
    /// Set if the last step brought a delta CRL that the cluster has to apply.
    private(set) var wasDeltaApplied: Bool?
    private(set) var log: [String] = []

    private let signers: [ModelSigner]
    private let usesPartitions: Bool
    private let usesDeltas: Bool
    private let tools: [AuthorityOracle.Tool]
    private var published: [AuthorityOracle.List] = []
    private var random: SplitMix64

    init(seed: UInt64, renewals: Renewals) throws {
        random = SplitMix64(seed: seed)
        usesPartitions = seed % 4 == 1
        usesDeltas = seed % 2 == 0
        tools = renewals == .otherTools ? AuthorityOracle.Tool.allCases + [.namingSerials] : [.plain]
        let hasNewKey = renewals == .newKey
        oracle = AuthorityOracle(now: Self.start)
        if hasNewKey { oracle.namesakes = [2: 3, 3: 2] }
        cluster = try AuthorityCluster(now: Self.start)
        var signers = try (0..<AuthorityOracle.authorityCount).map { try ModelSigner("ca\($0)", seed: seed) }
        if hasNewKey { signers[3].name = signers[2].name }
        self.signers = signers
        clientKey = try ModelSigner("client")
        for authority in signers.indices {
            let isRoot = authority < AuthorityOracle.rootCount
            let position = try certify(authority, by: isRoot ? authority : 0)
            if chance(75) { trust(position) }
            var anonymous = signers[authority]
            anonymous.writesAuthorityKeyID = tools.count == 1
            probes.append(try encode(clientKey, by: anonymous, until: Self.start + 8_000 * Self.day).certificate)
            for _ in 0..<3 { try addClient(of: authority, sending: isRoot ? nil : position) }
            enter(oracle.clients.count - 1)
        }
    }

    mutating func step() throws -> Announcement {
        lastFetch = nil
        wasDeltaApplied = nil
        let before = cluster.view
        let any = pick(oracle.certificates.indices)
        let trusted = oracle.certificates.indices.filter { oracle.certificates[$0].isTrusted }
        switch (pick(0..<100), trusted.randomElement(using: &random)) {
        case (0..<8, _), (_, nil): trust(any)
        case (8..<17, _): trust(try certify(oracle.certificates[any].subject, by: oracle.certificates[any].issuer))
        case (17..<23, _): trust(try certify(pick(signers.indices), by: pick(0..<AuthorityOracle.rootCount)))
        case (23..<35, let position?): remove(position)
        case (35..<62, let position?): try importList(under: position)
        case (62..<72, let position?): try fetch(under: position)
        case (72..<78, let position?): togglePolicy(position)
        case (78..<80, let position?): return .plans(revokeAuthority(position))
        case (80..<82, _): return .plans(revokeClient())
        case (82..<84, _): enter(pick(oracle.clients.indices))
        default: return passTime()
        }
        return .warnings(cluster.warnings(since: before))
    }

    func certificate(_ serial: Int) -> Certificate {
        guard let certificate = encoded[serial] else {
            preconditionFailure("no certificate has the serial number \(serial)")
        }
        return certificate
    }

    private mutating func pick<Values: Collection>(_ values: Values) -> Values.Element {
        Array(values)[Int.random(in: 0..<values.count, using: &random)]
    }

    private mutating func chance(_ percent: Int) -> Bool { pick(0..<100) < percent }

    // MARK: The CAs

    private func signer(of authority: Int, using tool: AuthorityOracle.Tool, serial: Int, issuer: Int) -> ModelSigner {
        var signer = signers[authority]
        if tool == .otherKeyID { signer.keyIDLength = 16 }
        if tool == .namingSerials { signer.namedSerial = UInt8(serial) }
        signer.namedIssuer = signers[issuer].name
        return signer
    }

    private func signer(under position: Int) -> ModelSigner {
        let facts = oracle.certificates[position]
        return signer(of: facts.subject, using: facts.tool, serial: facts.serial, issuer: facts.issuer)
    }

    /// The position of the certificate under which a CA signs now.
    private func newest(of authority: Int) -> Int { oracle.certificates.lastIndex { $0.subject == authority } ?? 0 }

    private mutating func encode(
        _ subject: ModelSigner, by issuer: ModelSigner, until end: Int64, partition: Int? = nil
    ) throws
        -> (serial: Int, certificate: Certificate)
    {
        let serial = encoded.count + 1
        encoded[serial] = try issuer.issue(
            to: subject, serial: serial, validity: oracle.now...end, isAuthority: subject.name != clientKey.name,
            partition: partition)
        return (serial, certificate(serial))
    }

    /// Issues, renews or cross-signs a CA certificate, and returns its position.
    private mutating func certify(_ subject: Int, by issuer: Int) throws -> Int {
        let end = oracle.now + pick([2, 10, 40, 400, 400]) * Self.day + pick(0..<20) * 3_600
        let tool = pick(tools)
        let own = signer(of: subject, using: tool, serial: encoded.count + 1, issuer: issuer)
        let parent = subject == issuer ? oracle.certificates.count : newest(of: issuer)
        let serial = try encode(own, by: subject == issuer ? own : signer(under: parent), until: end).serial
        oracle.certificates.append(
            .init(serial: serial, subject: subject, issuer: issuer, expiresAt: end, tool: tool, issuedUnder: parent))
        log.append(
            "\(oracle.certificates[parent].name) issues ca\(subject)-\(serial) until \(end - Self.start) with the tool \(tool)"
        )
        return oracle.certificates.count - 1
    }

    private mutating func addClient(of issuer: Int, sending sent: Int?) throws {
        let end = oracle.now + pick([20, 3_000, 3_000, 3_000]) * Self.day
        let partition = usesPartitions ? pick([1, 2]) : nil
        let parent = newest(of: issuer)
        let serial = try encode(clientKey, by: signer(under: parent), until: end, partition: partition).serial
        oracle.clients.append(
            .init(serial: serial, issuer: issuer, expiresAt: end, issuedUnder: parent, partition: partition, sent: sent)
        )
    }

    /// The CA may revoke a certificate, put one on hold or release a hold. It then signs a CRL.
    private mutating func publish(by issuer: Int) -> AuthorityOracle.List {
        let selfSigned = oracle.certificates.filter { $0.subject == $0.issuer }.map(\.serial)
        let own = oracle.serials(of: issuer, partition: nil).subtracting(selfSigned).sorted()
        switch pick(0..<10) {
        case 0..<2: oracle.revoked.insert(pick(own))
        case 2..<6: oracle.onHold.insert(pick(own))
        case 6..<9: oracle.onHold.subtract(own)
        default: break
        }
        let partition = usesPartitions ? pick([nil, 1, 2]) : nil
        let covered = oracle.serials(of: issuer, partition: partition)
        var list = AuthorityOracle.List(
            issuer: issuer, number: published.count + 1,
            validity: oracle.now...oracle.now + pick([4, 24, 168, 4_320]) * 3_600,
            partition: partition, revoked: oracle.revoked.intersection(covered),
            onHold: oracle.onHold.intersection(covered).subtracting(oracle.revoked))
        list.issuedUnder = newest(of: issuer)
        let bases = published.filter { $0.issuer == issuer && $0.base == nil }.suffix(2)
        if usesDeltas, !bases.isEmpty, chance(70) { list.base = pick(bases).number }
        published.append(list)
        return list
    }

    /// A delta CRL lists every certificate whose status has changed at any time since its base (RFC 5280 §5.2.4).
    private func bytes(of list: AuthorityOracle.List) throws -> [UInt8] {
        var changed = list.listed
        if let base = list.base {
            let since = published[base - 1..<list.number].filter { $0.issuer == list.issuer }
            changed = Set(since.flatMap { $0.listed.symmetricDifference(list.listed) })
        }
        return try signer(under: list.issuedUnder).list(
            number: list.number, validity: list.validity, revoked: list.revoked.intersection(changed),
            onHold: list.onHold.intersection(changed), partition: list.partition, base: list.base,
            removed: changed.subtracting(list.listed),
            deltaURLs: usesDeltas && list.base == nil ? ["http://ca.example/+.crl"] : [])
    }

    // MARK: The operator

    private mutating func trust(_ position: Int) {
        let facts = oracle.certificates[position]
        guard !facts.isTrusted, oracle.now < facts.expiresAt else { return }
        let refuses = chance(70)
        log.append("add \(facts.name), refuses: \(refuses)")
        cluster.trust(certificate(facts.serial), as: facts.name, overdue: refuses ? .refuse : .warn)
        oracle.certificates[position].isTrusted = true
        oracle.certificates[position].refuses = refuses
    }

    private mutating func togglePolicy(_ position: Int) {
        oracle.certificates[position].refuses.toggle()
        let facts = oracle.certificates[position]
        log.append("edit \(facts.name), refuses: \(facts.refuses)")
        cluster.apply(
            ChangeAuthority(
                fingerprint: certificate(facts.serial).fingerprint, overdue: facts.refuses ? .refuse : .warn))
    }

    private mutating func remove(_ position: Int) {
        let facts = oracle.certificates[position]
        let isForced = chance(30)
        guard cluster.remove(certificate(facts.serial), isForced: isForced) else { return }
        log.append("remove \(facts.name), forced: \(isForced)")
        for (index, client) in oracle.clients.enumerated() where client.hasEntry {
            let ancestors = oracle.ancestors(of: client.issuer)
            let chain = [client.serial] + oracle.certificates.filter { ancestors.contains($0.subject) }.map(\.serial)
            let isSuspected = ancestors.contains { !oracle.knowledge[$0].suspected.isDisjoint(with: chain) }
            if isSuspected, ancestors.contains(facts.subject) { oracle.clients[index].mayStayRevoked = true }
        }
        oracle.certificates[position].isTrusted = false
        guard oracle.trusted(facts.subject).isEmpty else { return }
        oracle.knowledge[facts.subject].outlivedNamesakeList = false
        if let other = oracle.namesakes[facts.subject], oracle.knowledge[facts.subject].lastList != nil,
            !oracle.trusted(other).isEmpty
        {
            oracle.knowledge[other].outlivedNamesakeList = oracle.knowledge[other].lastList == nil
        }
        oracle.knowledge[facts.subject].lastList = nil
        oracle.knowledge[facts.subject].lastDelta = nil
        oracle.knowledge[facts.subject].hadURL = false
        oracle.knowledge[facts.subject].awaitsList = false
    }

    /// Sometimes the operator imports an outdated file. A delta CRL comes alone, or together with its base.
    @discardableResult private mutating func importList(
        under position: Int, from source: RevocationListImport.Source = .request
    ) throws -> Bool {
        let facts = oracle.certificates[position]
        let earlier = published.filter { $0.issuer == facts.subject && oracle.now < $0.validity.upperBound }
        let list = !earlier.isEmpty && chance(usesDeltas ? 30 : 15) ? pick(earlier) : publish(by: facts.subject)
        var file = [list]
        if let base = earlier.first(where: { $0.number == list.base }), chance(40) { file = [base, list] }
        let plan = try cluster.importFile(file.map(bytes), of: certificate(facts.serial), from: source)
        let applied = plan == nil ? [] : file.filter { $0.base == nil || plan?.deltaRefusal == nil }
        log.append("import under \(facts.name): \(file), applied: \(applied.map(\.number))")
        let known = oracle.knowledge[facts.subject]
        if let base = list.base, let stored = known.lastList?.number,
            list.number > known.highestNumber
        {
            let fitsStored =
                file.count == 1
                ? base <= stored : base >= known.highestNumber || base == stored && known.lastDelta != nil
            if fitsStored { wasDeltaApplied = applied.count == file.count }
        }
        for list in applied { oracle.learn(list) }
        return plan != nil
    }

    /// Sets a new URL, from which the fetch may fail.
    private mutating func fetch(under position: Int) throws {
        let facts = oracle.certificates[position]
        let certificate = certificate(facts.serial)
        log.append("set the URL of \(facts.name)")
        cluster.apply(ChangeAuthority(fingerprint: certificate.fingerprint, listURL: "http://ca.example/\(log.count)"))
        oracle.knowledge[facts.subject].hadURL = true
        oracle.knowledge[facts.subject].awaitsList =
            oracle.knowledge[facts.subject].lastList == nil
        _ = publish(by: facts.subject)
        let hasFailed = try chance(50) || !importList(under: position, from: .storedURL)
        cluster.noteFetch(of: certificate, error: hasFailed ? "the server returned status 404" : nil)
        lastFetch = (facts.serial, hasFailed)
    }

    /// An operator who trusts a certificate without its CA does not ask for that CA's revocations.
    private mutating func enter(_ index: Int) {
        let client = oracle.clients[index]
        guard !client.hasEntry, !oracle.trusted(client.issuer).isEmpty else { return }
        let certificate = certificate(client.serial)
        log.append("add an entry for \(client.name)")
        let entry = NewCertificate(
            fingerprint: certificate.fingerprint, certificate: certificate.der, type: .client, name: client.name)
        oracle.clients[index].hasEntry = cluster.apply(entry) != nil
    }

    private mutating func revokeAuthority(_ position: Int) -> [RevocationPlan] {
        let facts = oracle.certificates[position]
        log.append("revoke \(facts.name)")
        oracle.certificates[position].isRevokedByOperator = true
        return cluster.revoke(chance(50) ? facts.name : certificate(facts.serial).fingerprint)
    }

    /// Prefers a client that is on hold, because the revocation must outlast the hold.
    private mutating func revokeClient() -> [RevocationPlan] {
        let held = oracle.clients.firstIndex { $0.hasEntry && oracle.onHold.contains($0.serial) }
        let index = held ?? pick(oracle.clients.indices)
        let client = oracle.clients[index]
        log.append("revoke \(client.name)")
        oracle.clients[index].isRevokedByOperator = true
        return cluster.revoke(client.hasEntry ? client.name : certificate(client.serial).fingerprint)
    }

    /// Advances just beyond the next time at which a CA certificate expires or a CRL is due.
    private mutating func passTime() -> Announcement {
        let times = oracle.certificates.map(\.expiresAt) + published.map(\.validity.upperBound)
        let next = times.filter { $0 > oracle.now }.min() ?? oracle.now + Self.day
        cluster.history.now = max(oracle.now, next - Self.noticeSeconds)
        let reported = oracle.certificates.filter { facts in
            cluster.status(of: certificate(facts.serial))?.problems.contains {
                ![.fetchFailed, .deltaMissing, .overridden, .listNarrowed].contains($0.kind)
            } ?? false
        }
        oracle.now = next + 1
        cluster.history.now = oracle.now
        log.append("the time is \(oracle.now - Self.start)")
        return .doctor(Set(reported.map(\.subject)))
    }
}
