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

    /// A further step of a renewal. Each has the position of a CA certificate.
    private enum FollowUp {
        case listByParent(Int)
        case revoke(Int)
        case remove(Int)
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
    /// Set if the cluster has accepted a command that it must reject, or the reverse.
    private(set) var wrongResult: (rule: AuthorityJudge.Rule, problem: String)?
    /// How often each situation has occurred.
    private(set) var counts: [String: Int] = [:]
    private(set) var log: [String] = []

    private let signers: [ModelSigner]
    private let usesPartitions: Bool
    private let usesDeltas: Bool
    private let usesNumbers: Bool
    private let tools: [AuthorityOracle.Tool]
    private var published: [AuthorityOracle.List] = []
    private var databases = Array(repeating: AuthorityOracle.Database(), count: AuthorityOracle.authorityCount)
    private var backups: [(authority: Int, database: AuthorityOracle.Database)] = []
    /// Each move gives both partitions of a CA new distribution points.
    private var moveCounts = Array(repeating: 0, count: AuthorityOracle.authorityCount)
    /// The thisUpdate of the last CRL. It runs a few seconds ahead of the cluster, so that no deadline passes unnoticed.
    private var signedAt: Int64 = 0
    private var followUps: [FollowUp] = []
    private var random: SplitMix64

    init(seed: UInt64, renewals: Renewals) throws {
        random = SplitMix64(seed: seed)
        usesPartitions = seed % 3 == 1
        usesDeltas = seed % 2 == 0
        usesNumbers = seed % 4 != 3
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
        wrongResult = nil
        let before = cluster.view
        if !followUps.isEmpty {
            switch followUps.removeFirst() {
            case .listByParent(let position): try listByParent(position)
            case .revoke(let position): return .plans(revokeAuthority(position))
            case .remove(let position): remove(position)
            }
            return .warnings(cluster.warnings(since: before))
        }
        let any = pick(oracle.certificates.indices)
        let trusted = oracle.certificates.indices.filter { oracle.certificates[$0].isTrusted }
        switch (pick(0..<100), trusted.randomElement(using: &random)) {
        case (0..<8, _): trust(any)
        case (8..<15, _): try renew(any)
        case (15..<19, _): trust(try certify(pick(signers.indices), by: pick(0..<AuthorityOracle.rootCount)))
        case (19..<30, let position?): remove(position)
        case (30..<52, let position?): try importList(under: position)
        case (52..<58, let position?): try fetch(under: position)
        case (58..<65, let position?): try restore(under: position)
        case (65..<68, let position?): try usesPartitions ? move(under: position) : restore(under: position)
        case (68..<72, let position?): try acceptRemovals(under: position)
        case (72..<76, let position?): togglePolicy(position)
        case (76..<80, _): return .plans(revokeAuthority(any))
        case (80..<85, _): undo()
        case (85..<86, _): return .plans(revokeClient())
        case (86..<88, _): enter(pick(oracle.clients.indices))
        case (_, nil): trust(any)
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

    private mutating func note(_ situation: String, if condition: Bool = true) {
        if condition { counts[situation, default: 0] += 1 }
    }

    private mutating func require(_ condition: Bool, _ rule: AuthorityJudge.Rule, _ problem: String) {
        if !condition { wrongResult = (rule, problem) }
    }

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
        let partition = point(of: issuer)
        let parent = newest(of: issuer)
        let serial = try encode(clientKey, by: signer(under: parent), until: end, partition: partition).serial
        oracle.clients.append(
            .init(serial: serial, issuer: issuer, expiresAt: end, issuedUnder: parent, point: partition, sent: sent)
        )
    }

    private mutating func point(of issuer: Int) -> Int? {
        guard usesPartitions else { return nil }
        return pick([nil, 1, 1, 2, 2]).map { $0 + 2 * moveCounts[issuer] }
    }

    /// The CA may revoke a certificate, put one on hold or release its holds.
    private mutating func decide(by issuer: Int) {
        let selfSigned = oracle.certificates.filter { $0.subject == $0.issuer }.map(\.serial)
        let own = oracle.serials(of: issuer, point: nil).subtracting(selfSigned).sorted()
        var database = databases[issuer]
        backups.append((issuer, database))
        var changed: Set = [pick(own)]
        switch pick(0..<10) {
        case 0..<2: database.revoked.formUnion(changed)
        case 2..<4:
            database.revoked.formUnion(changed)
            database.compromised.formUnion(changed)
        case 4..<7 where database.onHold.isEmpty, 4: database.onHold.formUnion(changed)
        default:
            changed = database.onHold
            database.onHold = []
        }
        database.onHold.subtract(database.revoked)
        for serial in changed { database.changedWith[serial] = database.lastNumber + 1 }
        databases[issuer] = database
    }

    /// A delta CRL lists every certificate whose status has changed at any time since its base (RFC 5280 §5.2.4).
    private mutating func sign(by issuer: Int, point: Int?, mayBeDelta: Bool) -> AuthorityOracle.List {
        databases[issuer].lastNumber += 1
        let database = databases[issuer]
        signedAt = max(oracle.now, signedAt + (usesNumbers ? pick(0...1) : 1))
        let covered = oracle.serials(of: issuer, point: point)
        var list = AuthorityOracle.List(
            issuer: issuer, number: usesNumbers ? database.lastNumber : nil,
            validity: signedAt...oracle.now + pick([4, 24, 168, 4_320]) * 3_600, point: point,
            issuedUnder: newest(of: issuer), revoked: database.revoked.intersection(covered),
            compromised: database.compromised.intersection(covered), onHold: database.onHold.intersection(covered))
        let bases = database.completeLists.filter { $0.point == point }.suffix(2)
        if usesDeltas, mayBeDelta, !bases.isEmpty, chance(70), let base = pick(bases).number {
            list.base = base
            list.changed = covered.filter { database.changedWith[$0, default: 0] > base }
            list.revoked.formIntersection(list.changed)
            list.compromised.formIntersection(list.changed)
        } else {
            list.announcesDelta = usesDeltas
            databases[issuer].completeLists.append(list)
        }
        published.append(list)
        return list
    }

    private mutating func publish(by issuer: Int) -> AuthorityOracle.List {
        decide(by: issuer)
        return sign(by: issuer, point: point(of: issuer), mayBeDelta: true)
    }

    private func bytes(of list: AuthorityOracle.List) throws -> [UInt8] {
        try signer(under: list.issuedUnder).list(
            number: list.number, validity: list.validity, revoked: list.revoked, compromised: list.compromised,
            onHold: list.writtenHolds, partition: list.point, base: list.base, removed: list.removed,
            deltaURLs: list.announcesDelta ? ["http://ca.example/+.crl"] : [])
    }

    /// The CA loses its later revocations, and uses their CRL numbers again.
    private mutating func restore(under position: Int) throws {
        let issuer = oracle.certificates[position].subject
        let own = backups.filter { $0.authority == issuer }
        if !own.isEmpty {
            databases[issuer] = pick(own).database
            signedAt += 1
            log.append("ca\(issuer) is restored to the CRL number \(databases[issuer].lastNumber)")
            note("lost revocations", if: !oracle.knowledge[issuer].revoked.isSubset(of: databases[issuer].revoked))
        }
        try importFile([publish(by: issuer)], under: position)
    }

    /// The CA's earlier clients keep their distribution points.
    private mutating func move(under position: Int) throws {
        let issuer = oracle.certificates[position].subject
        moveCounts[issuer] += 1
        log.append("ca\(issuer) moves its CRLs")
        note("moved CRLs", if: oracle.knowledge[issuer].hasActiveList)
        try addClient(of: issuer, sending: nil)
        try importFile([publish(by: issuer)], under: position, isMoved: chance(50))
    }

    // MARK: The operator

    private mutating func trust(_ position: Int) {
        let facts = oracle.certificates[position]
        guard !facts.isTrusted, oracle.now < facts.expiresAt else { return }
        let refuses = chance(60)
        let isAdded = cluster.trust(certificate(facts.serial), as: facts.name, overdue: refuses ? .refuse : .warn)
        log.append("add \(facts.name), refuses: \(refuses), added: \(isAdded)")
        note("additions of revoked CAs", if: oracle.isRevoked(facts.subject))
        guard isAdded else {
            let isSuspected = oracle.isListedByRemovedParent(facts, in: \.suspected)
            return require(isSuspected || oracle.mayBeRevoked(facts.subject), .commands, "a valid CA was not added")
        }
        require(!oracle.isListedByRemovedParent(facts, in: \.revoked), .serialStaysRevoked, "a listed CA was added")
        require(!oracle.isRevoked(facts.subject), .authorityStaysRevoked, "a revoked CA was added")
        oracle.add(position, refuses: refuses)
    }

    /// The old certificate stays, or is retired by the operator or by its issuer, whose own certificate may be removed next.
    private mutating func renew(_ old: Int) throws {
        let facts = oracle.certificates[old]
        let new = try certify(facts.subject, by: facts.issuer)
        trust(new)
        followUps = pick([
            [], [], [.remove(old)], [.revoke(old), .remove(old)], [.listByParent(old), .remove(old)],
            [.listByParent(old), .remove(facts.issuedUnder), .remove(new)],
        ])
    }

    private mutating func listByParent(_ position: Int) throws {
        let facts = oracle.certificates[position]
        let parent = oracle.certificates.firstIndex { $0.subject == facts.issuer && $0.isTrusted }
        guard let parent, facts.issuer != facts.subject else { return }
        databases[facts.issuer].revoked.insert(facts.serial)
        if chance(50) { databases[facts.issuer].compromised.insert(facts.serial) }
        databases[facts.issuer].changedWith[facts.serial] = databases[facts.issuer].lastNumber + 1
        try importFile([publish(by: facts.issuer)], under: parent)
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
        let isForced = chance(40)
        guard cluster.remove(certificate(facts.serial), isForced: isForced) else { return }
        log.append("remove \(facts.name), forced: \(isForced)")
        note("removals of revoked CAs", if: oracle.isRevoked(facts.subject))
        let revokedCount = oracle.revokedByRemoval.union(oracle.mayBeRevokedByRemoval).count
        oracle.remove(position)
        note(
            "removals that revoke", if: oracle.revokedByRemoval.union(oracle.mayBeRevokedByRemoval).count > revokedCount
        )
    }

    /// Sometimes the operator imports an outdated file. A delta CRL comes alone, or together with its base.
    @discardableResult private mutating func importList(under position: Int, isMoved: Bool = false) throws -> Bool {
        let issuer = oracle.certificates[position].subject
        let earlier = published.filter { $0.issuer == issuer && oracle.now < $0.validity.upperBound }
        let list = !earlier.isEmpty && chance(usesDeltas ? 30 : 15) ? pick(earlier) : publish(by: issuer)
        let base = earlier.last { list.base != nil && $0.base == nil && $0.number == list.base && $0.covers(list) }
        guard let base, base.point == list.point, base.isOlder(than: list), chance(40) else {
            return try importFile([list], under: position, isMoved: isMoved)
        }
        return try importFile([base, list], under: position, isMoved: isMoved)
    }

    @discardableResult private mutating func importFile(
        _ file: [AuthorityOracle.List], under position: Int, isMoved: Bool = false
    ) throws
        -> Bool
    {
        let facts = oracle.certificates[position]
        let known = oracle.knowledge[facts.subject]
        let plan = try cluster.importFile(file.map(bytes), of: certificate(facts.serial), isMoved: isMoved)
        let isDeltaApplied = plan != nil && plan?.deltaRefusal == nil
        log.append(
            "import under \(facts.name): \(file), moved: \(isMoved), accepted: \(plan != nil), with delta: \(isDeltaApplied)"
        )
        var withBase = known
        if let complete = file.first, complete.base == nil {
            let isOutdated = known.isOutdated(complete)
            require(isOutdated || plan != nil, .commands, "a CRL was rejected, although it is not outdated")
            require(!isOutdated || plan == nil || file.count > 1, .commands, "an outdated CRL was accepted")
            withBase.learn([complete], isDeltaApplied: false)
        }
        if let delta = file.last, delta.base != nil, withBase.fits(delta) {
            require(isDeltaApplied, .otherRevocations, "a delta CRL that fits its base was not applied")
        }
        guard plan != nil else { return false }
        oracle.knowledge[facts.subject].learn(file, isDeltaApplied: isDeltaApplied, isMoved: isMoved)
        note("released holds", if: !known.held.isSubset(of: oracle.knowledge[facts.subject].suspected))
        return true
    }

    /// The operator passes a new CRL for each scope, but may forget one.
    private mutating func acceptRemovals(under position: Int) throws {
        let facts = oracle.certificates[position]
        let known = oracle.knowledge[facts.subject]
        var points = known.scopes.map(\.complete.point).sorted { $0 ?? 0 < $1 ?? 0 }
        if points.isEmpty || chance(25) { points = [point(of: facts.subject)] }
        let file = points.map { sign(by: facts.subject, point: $0, mayBeDelta: false) }
        let plan = try cluster.importFile(file.map(bytes), of: certificate(facts.serial), acceptsRemovals: true)
        log.append("accept removals under \(facts.name): \(file), accepted: \(plan != nil)")
        require((plan != nil) == known.hasEveryList(in: file), .commands, "removals need exactly every current CRL")
        guard plan != nil else { return }
        oracle.knowledge[facts.subject].acceptRemovals(of: file)
        note("accepted removals", if: !known.revoked.isSubset(of: oracle.knowledge[facts.subject].revoked))
    }

    /// Sets a new URL, from which the fetch may fail.
    private mutating func fetch(under position: Int) throws {
        let facts = oracle.certificates[position]
        let certificate = certificate(facts.serial)
        log.append("set the URL of \(facts.name)")
        cluster.apply(ChangeAuthority(fingerprint: certificate.fingerprint, listURL: "http://ca.example/\(log.count)"))
        oracle.knowledge[facts.subject].hadURL = true
        _ = publish(by: facts.subject)
        let hasFailed = try chance(50) || !importList(under: position)
        cluster.noteFetch(of: certificate, error: hasFailed ? "the server returned status 404" : nil)
        lastFetch = (facts.serial, hasFailed)
    }

    /// An operator who trusts a certificate without its CA does not ask for that CA's revocations.
    private mutating func enter(_ index: Int) {
        let client = oracle.clients[index]
        guard !client.hasEntry, !oracle.trusted(client.issuer).isEmpty else { return }
        let isAdded = cluster.enter(certificate(client.serial), as: client.name)
        log.append("add an entry for \(client.name), added: \(isAdded)")
        oracle.clients[index].hasEntry = isAdded
        if isAdded {
            require(!oracle.isRevoked(client.issuer), .authorityStaysRevoked, "a revoked CA's client got an entry")
        } else if oracle.isValid(client) {
            require(oracle.mayBeRevoked(client.issuer), .commands, "a valid client got no entry")
        }
    }

    /// The certificate may be expired, removed, or unknown to the cluster.
    private mutating func revokeAuthority(_ position: Int) -> [RevocationPlan] {
        let facts = oracle.certificates[position]
        log.append("revoke \(facts.name)")
        note("revocations by file", if: !facts.isTrusted)
        oracle.certificates[position].isRevokedByOperator = true
        guard facts.isTrusted, chance(70) else { return cluster.revoke(fileOf: certificate(facts.serial)) }
        return cluster.revoke(chance(50) ? facts.name : certificate(facts.serial).fingerprint)
    }

    /// Undoes all revocations of one CA, or only one of several.
    private mutating func undo() {
        guard let authority = signers.indices.filter(oracle.mayBeRevoked).randomElement(using: &random) else { return }
        let own = oracle.certificates.indices.filter { oracle.certificates[$0].subject == authority }
        let revoked = own.filter { oracle.certificates[$0].isRevokedByOperator }
        let isPartial = revoked.count > 1 && chance(50)
        for position in isPartial ? [pick(revoked)] : own {
            log.append("undo the revocations of \(oracle.certificates[position].name)")
            cluster.undoRevocations(of: certificate(oracle.certificates[position].serial))
            oracle.certificates[position].isRevokedByOperator = false
        }
        if isPartial { return }
        cluster.undoRevocations(ofFormerAuthority: certificate(oracle.certificates[own[0]].serial))
        oracle.revokedByRemoval.remove(authority)
        oracle.mayBeRevokedByRemoval.remove(authority)
        note("undos", if: !oracle.isRevoked(authority))
    }

    /// Prefers a client that is on hold, because the revocation must outlast the hold.
    private mutating func revokeClient() -> [RevocationPlan] {
        let held = oracle.clients.firstIndex { $0.hasEntry && databases[$0.issuer].onHold.contains($0.serial) }
        let index = held ?? pick(oracle.clients.indices)
        let client = oracle.clients[index]
        log.append("revoke \(client.name)")
        oracle.clients[index].isRevokedByOperator = true
        return cluster.revoke(client.hasEntry ? client.name : certificate(client.serial).fingerprint)
    }

    private func deadlines(of list: AuthorityOracle.List) -> [Int64] {
        let deltaDueAt = list.validity.lowerBound + AuthorityOracle.Knowledge.deltaWaitSeconds
        return [list.validity.upperBound] + (list.announcesDelta ? [deltaDueAt] : [])
    }

    /// Advances just beyond the next time at which a CA certificate expires or a CRL is due.
    private mutating func passTime() -> Announcement {
        let times = oracle.certificates.map(\.expiresAt) + published.flatMap(deadlines)
        let next = times.filter { $0 > oracle.now }.min() ?? oracle.now + Self.day
        cluster.history.now = max(oracle.now, next - Self.noticeSeconds)
        let reported = oracle.certificates.filter { facts in
            cluster.status(of: certificate(facts.serial))?.problems.contains {
                ![.fetchFailed, .deltaMissing, .overridden].contains($0.kind)
            } ?? false
        }
        oracle.now = next + 1
        cluster.history.now = oracle.now
        log.append("the time is \(oracle.now - Self.start)")
        return .doctor(Set(reported.map(\.subject)))
    }
}
