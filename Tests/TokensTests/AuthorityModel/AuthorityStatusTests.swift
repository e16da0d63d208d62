import Crypto
import HashTreeCollections
import TestTraits
import Testing
import TrustStore

@testable import Tokens

@Suite("The status of a trusted CA")
struct AuthorityStatusTests {
    private static let hour: Int64 = 3_600
    private static let day: Int64 = 86_400
    private let start: Int64 = 1_800_000_000
    private let root: ModelSigner
    private let issuing: ModelSigner
    private let client: Certificate
    private var cluster: AuthorityCluster

    init() throws {
        root = try ModelSigner("root")
        issuing = try ModelSigner("issuing")
        client = try issuing.issue(
            to: ModelSigner("laptop"), serial: 900, validity: start...start + 999 * Self.day, isAuthority: false)
        cluster = try AuthorityCluster(now: start)
    }

    @discardableResult
    private mutating func trust(
        _ subject: ModelSigner, by issuer: ModelSigner, serial: Int = 1, days: Int64 = 3_650, pathLength: Int? = nil
    )
        throws -> Certificate
    {
        let certificate = try issuer.issue(
            to: subject, serial: serial, validity: start...start + days * Self.day, isAuthority: true,
            pathLength: pathLength)
        cluster.trust(certificate, as: subject.name)
        return certificate
    }

    private mutating func problems(of certificate: Certificate, after seconds: Int64) -> [AuthorityProblem.Kind]? {
        cluster.history.now = start + seconds
        return cluster.status(of: certificate)?.problems.map(\.kind)
    }

    @Test(
        "a CA is reported in the last tenth of its lifetime, for 7 to 180 days",
        arguments: [(30, 7), (400, 40), (3_650, 180)] as [(Int64, Int64)])
    mutating func expiry(days: Int64, warningDays: Int64) throws {
        let old = try trust(root, by: root, days: days)
        #expect(problems(of: old, after: (days - warningDays) * Self.day) == [])
        #expect(problems(of: old, after: (days - warningDays) * Self.day + 1) == [.expiring])
        #expect(problems(of: old, after: days * Self.day) == [.clientsRejected])
        try trust(root, by: root, serial: 2, days: 2 * days)
        #expect(problems(of: old, after: days * Self.day) == [])
        #expect(cluster.status(of: old)?.standing == .expired)
    }

    @Test("a defective renewal is reported at once, and does not hide the expiry of the old certificate")
    mutating func defectiveRenewal() throws {
        try trust(root, by: root)
        let old = try trust(issuing, by: root, serial: 2, days: 100)
        let new = try root.issue(
            to: issuing, serial: 3, validity: start...start + 900 * Self.day, isAuthority: true, isForServers: true)
        cluster.trust(new, as: "new")
        #expect(problems(of: old, after: 0) == [] && problems(of: new, after: 0) == [.defective])
        #expect(problems(of: old, after: 100 * Self.day) == [.clientsRejected])
    }

    @Test(
        "a CRL is reported in proportion to its lifetime",
        arguments: [(20, false, 4), (160, false, 32), (160, true, 10)] as [(Int64, Bool, Int64)])
    mutating func due(hours: Int64, isFetched: Bool, warningHours: Int64) throws {
        let authority = try trust(root, by: root)
        if isFetched {
            cluster.apply(ChangeAuthority(fingerprint: authority.fingerprint, listURL: "http://ca.example/"))
        }
        try cluster.importList(root.list(number: 1, validity: start...start + hours * Self.hour), of: authority)
        #expect(problems(of: authority, after: (hours - warningHours) * Self.hour - 1) == [])
        #expect(problems(of: authority, after: (hours - warningHours) * Self.hour) == [.listDue])
        #expect(problems(of: authority, after: hours * Self.hour) == [.listOverdue])
    }

    @Test("a CA that its parent's path length forbids is blocked")
    mutating func pathLength() throws {
        try trust(root, by: root, pathLength: 0)
        let authority = try trust(issuing, by: root, serial: 2)
        #expect(cluster.view.refusal(of: client, at: start) == .unknownCertificate)
        #expect(cluster.status(of: authority)?.standing == .blocked(.unknownCertificate))
    }

    @Test("after a cross-signed rollover, the old root's overdue CRL rejects no entry")
    mutating func rollover() throws {
        let old = try trust(root, by: root, days: 10)
        try trust(issuing, by: root, serial: 2, days: 10)
        try trust(issuing, by: issuing, serial: 3)
        try cluster.importList(root.list(number: 1, validity: start...start + 10 * Self.day), of: old)
        cluster.apply(
            NewCertificate(fingerprint: client.fingerprint, certificate: client.der, type: .client, name: "laptop"))
        #expect(cluster.view.refusal(of: client, at: start + 11 * Self.day) == nil)
    }

    @Test("a renewed CA's CRL revokes the entries and CAs that name its removed certificate")
    mutating func namedSerial() throws {
        var naming = root
        naming.namedSerial = 1
        let old = try trust(root, by: root)
        let new = try trust(root, by: root, serial: 2)
        try trust(issuing, by: naming, serial: 3)
        let entry = try naming.issue(
            to: ModelSigner("kiosk"), serial: 4, validity: start...start + Self.day, isAuthority: false)
        cluster.apply(
            NewCertificate(fingerprint: entry.fingerprint, certificate: entry.der, type: .client, name: "kiosk"))
        let before = cluster.view
        cluster.remove(old)
        #expect(cluster.warnings(since: before).joined().contains("serial number"))
        #expect([entry, client].map { cluster.view.refusal(of: $0, at: start) } == [nil, nil])
        let direct = try naming.issue(
            to: ModelSigner("till"), serial: 5, validity: start...start + Self.day, isAuthority: false)
        let steps = CertificateExplainer.explain(direct, sent: [], in: cluster.view, now: start).steps
        #expect(steps.first { $0.outcome == .fail }?.hint?.contains("names another certificate of that CA") == true)
        var revoked = cluster
        _ = revoked.revoke(new.fingerprint)
        #expect(revoked.view.refusal(of: client, at: start) == .certificateRevoked)
        try cluster.importList(root.list(number: 1, validity: start...start + Self.day, revoked: [3, 4]), of: new)
        #expect(cluster.view.removal(ofAuthority: new.fingerprint, at: start).freed.count == 1)
        #expect(
            [entry, client].map { cluster.view.refusal(of: $0, at: start) } == [
                .certificateRevoked, .certificateRevoked,
            ])
    }

    @Test("a cached path ends in the same second as one that is built again")
    mutating func lastSecond() throws {
        let authority = try trust(issuing, by: issuing, days: 1)
        let paths = PathCache()
        #expect(cluster.view.refusal(of: client, at: start, paths: paths) == nil)
        let verdicts = [paths, nil].map { cluster.view.refusal(of: client, at: authority.notAfterAt, paths: $0) }
        #expect(verdicts == [.certificateExpired, .certificateExpired])
    }

    @Test("a CRL covers another only if it has all of its distribution points")
    func coverage() {
        func list(_ points: String...) -> RevocationListContents {
            RevocationListContents(number: nil, thisUpdateAt: 0, nextUpdateAt: 1, hash: [], count: 0, points: points)
        }
        #expect(list().covers(list("1")) && list("1", "2").covers(list("1")))
        #expect(!list("1").covers(list()) && !list("2", "all").covers(list("1", "all")))
    }

    @Test("beyond the limit on chains, the newest certificates still admit clients", .slow)
    mutating func manyChains() throws {
        for serial in 1...7 {
            try trust(root, by: root, serial: serial, days: Int64(serial))
            try trust(issuing, by: root, serial: 10 + serial, days: Int64(serial))
        }
        let newest = try trust(issuing, by: root, serial: 20)
        #expect(cluster.view.keys.authorities.chains(ofIssuer: newest.issuerIdentity).count == AuthorityChain.countMax)
        #expect(cluster.status(of: newest)?.acceptedUntil == start + 7 * Self.day)
        #expect(cluster.view.refusal(of: client, at: start + 7 * Self.day - 1) == nil)
    }

    @Test("a change says so if the trust store is too large to compare", .slow)
    mutating func manyEntries() throws {
        let authority = try trust(root, by: root)
        for number in 0...AuthorityImpact.comparedEntriesMax {
            let fingerprint = String((String(repeating: "a", count: 64) + "\(number)").suffix(64))
            cluster.apply(
                NewCertificate(fingerprint: fingerprint, certificate: [1], type: .client, name: "entry\(number)"))
        }
        let before = cluster.view
        try cluster.importList(root.list(number: 1, validity: start...start + Self.day), of: authority)
        #expect(cluster.warnings(since: before).last?.contains("too large to check") == true)
    }
}
