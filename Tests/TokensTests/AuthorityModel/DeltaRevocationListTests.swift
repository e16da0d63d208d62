import Crypto
import Testing
import Tokens
import TrustStore

@Suite("Delta CRLs")
struct DeltaRevocationListTests {
    private static let day: Int64 = 86_400
    private let start: Int64 = 1_800_000_000
    private let signer: ModelSigner
    private let authority: Certificate
    private var cluster: AuthorityCluster

    init() throws {
        signer = try ModelSigner("office")
        authority = try signer.issue(
            to: signer, serial: 99, validity: start...start + 999 * Self.day, isAuthority: true)
        cluster = try AuthorityCluster(now: start)
        cluster.trust(authority, as: "office")
    }

    private func base(_ number: Int, _ onHold: Set<Int> = [], urls: [String] = ["http://h/Office CA+.crl"]) throws
        -> [UInt8]
    {
        let time = start + Int64(number)
        return try signer.list(number: number, validity: time...time + 7 * Self.day, onHold: onHold, deltaURLs: urls)
    }

    private func delta(
        _ number: Int, of base: Int, _ onHold: Set<Int> = [], removed: Set<Int> = [], after seconds: Int64? = nil,
        partition: Int? = nil
    ) throws -> [UInt8] {
        let time = start + (seconds ?? Int64(number))
        return try signer.list(
            number: number, validity: time...time + Self.day, onHold: onHold, partition: partition, base: base,
            removed: removed)
    }

    @discardableResult private mutating func add(_ lists: [UInt8]...) throws -> RevocationListImport? {
        try cluster.importFile(lists, of: authority)
    }

    /// Which of the clients 1 to 4 a restarted member rejects.
    private func rejected() throws -> [Int] {
        let view = try cluster.restartedView()
        return try (1...4).filter { serial in
            let client = try signer.issue(
                to: ModelSigner("client"), serial: serial, validity: start...start + 99 * Self.day, isAuthority: false)
            return view.refusal(of: client, at: cluster.now) != nil
        }
    }

    private var problem: String? { cluster.status(of: authority)?.problems.first { $0.kind == .deltaMissing }?.detail }

    @Test("a delta CRL revokes and releases, and no older file undoes that")
    mutating func order() throws {
        #expect(try add(delta(2, of: 1, [2])) == nil, "there is no base yet")
        try add(base(1, [1]))
        try add(delta(5, of: 1, [2], removed: [1, 4]))
        #expect(try rejected() == [2])
        #expect(try add(base(1, [1]))?.changesNothing == true)
        #expect(try add(delta(4, of: 1)) == nil)
        #expect(try add(base(1, [1]), delta(4, of: 1))?.deltaRefusal == .deltaOutdated)
        #expect(try add(base(3, [1]))?.begin?.contents.number == "3")
        #expect(try rejected() == [2])
        try add(base(6, [3]))
        #expect(try rejected() == [3])
    }

    @Test("a hold that the next delta CRL merely omits ends when the base comes with it")
    mutating func omittedHold() throws {
        try add(base(1, [1]), delta(2, of: 1, [2]))
        try add(delta(3, of: 1))
        try add(base(1, [1]), delta(3, of: 1))
        #expect(try rejected() == [1])
        #expect(try add(delta(3, of: 1))?.changesNothing == true && add(base(1, [1]))?.changesNothing == true)
    }

    @Test("a delta CRL that arrives before its complete CRL is applied, and both together give the exact result")
    mutating func earlyDelta() throws {
        try add(base(1), delta(10, of: 1, after: 1))
        try add(delta(11, of: 2, [2]))
        #expect(try rejected() == [2] && problem?.contains("arrived before") == true)
        try add(base(2, [1]))
        try add(delta(12, of: 2, [2]))
        #expect(problem?.contains("arrived before") == true)
        try add(base(2, [1]), delta(12, of: 2, [2]))
        #expect(try rejected() == [1, 2] && problem == nil)
    }

    @Test("a delta CRL with the number of its base releases nothing")
    mutating func sameNumber() throws {
        try add(base(2, [1]), delta(2, of: 1, [2], removed: [1]))
        try add(base(2, [1]))
        #expect(try rejected() == [1, 2] && problem == nil)
    }

    @Test("a restored CA's delta CRL is applied although its number is lower")
    mutating func restored() throws {
        try add(base(5), delta(9, of: 5))
        try add(delta(7, of: 5, [1], after: 60))
        #expect(try rejected() == [1] && problem == nil)
    }

    @Test("a backdated delta CRL with a higher number adds its holds")
    func backdated() throws {
        var ca = try OneAuthority()
        let delta = try ca.list(3, onHold: [1], base: 2)
        try ca.add(ca.list(2), delta)
        #expect(try ca.rejected() == [1])
    }

    @Test("a delta CRL that does not fit is named, and changes nothing")
    mutating func misfits() throws {
        let cases: [([UInt8], RevocationListRefusal)] = try [
            (delta(7, of: 6, removed: [1]), .deltaNeedsBase(number: "6")),
            (delta(7, of: 5, removed: [1], partition: 1), .deltaHasOtherScope),
            (delta(7, of: 5, removed: [1], after: 0), .deltaOutdated),
        ]
        for (delta, refusal) in cases {
            #expect(try add(base(5, [1]), delta)?.deltaRefusal == refusal)
            #expect(try add(delta) == nil && rejected() == [1])
        }
    }

    @Test("a missing delta CRL is reported, and a current one outlasts its base")
    mutating func status() throws {
        try add(base(1, urls: ["ldap:///CN=office"]))
        #expect(problem?.contains("LDAP") == true)
        try add(base(2))
        #expect(problem?.contains("has not been imported") == true)
        try add(delta(3, of: 2, [1]))
        #expect(cluster.status(of: authority)?.listState == .current)
        cluster.history.now = start + 8 * Self.day
        #expect(try rejected() == [1, 2, 3, 4])
        try add(delta(4, of: 2, [1], after: 8 * Self.day))
        cluster.apply(ChangeAuthority(fingerprint: authority.fingerprint, listURL: "http://h/"))
        cluster.noteFetch(of: authority, error: nil, deltaError: "status 404")
        #expect(try rejected() == [1] && problem?.contains("status 404") == true)
    }

    private mutating func rejected(after seconds: Int64) throws -> [Int] {
        cluster.history.now = start + seconds
        return try rejected()
    }

    @Test("a delta CRL is due one day after the first complete CRL, and then at its own nextUpdate")
    mutating func deadlines() throws {
        try add(base(1, [1]))
        #expect(try rejected(after: Self.day) == [1] && rejected(after: Self.day + 1) == [1, 2, 3, 4])
        #expect(try add(base(1, [1]))?.changesNothing == true, "a repeated fetch does not extend the deadline")
        try add(delta(2, of: 1, after: Self.day))
        #expect(try rejected(after: 2 * Self.day - 1) == [1] && rejected(after: 2 * Self.day) == [1, 2, 3, 4])
        #expect(cluster.status(of: authority)?.listState == .overdue)
    }

    @Test("a new complete CRL does not bring the deadline forward")
    mutating func longDelta() throws {
        try add(base(1), signer.list(number: 2, validity: start + 2...start + 3 * Self.day, base: 1))
        try add(base(3))
        #expect(try rejected(after: 3 * Self.day - 1) == [] && rejected(after: 3 * Self.day) == [1, 2, 3, 4])
    }

    @Test("ignore-delta needs only the complete CRL, and still applies a delta CRL")
    mutating func ignoredDelta() throws {
        cluster.apply(ChangeAuthority(fingerprint: authority.fingerprint, overdue: .ignoreDelta))
        try add(base(1, urls: ["ldap:///CN=office"]))
        #expect(try rejected(after: 2 * Self.day) == [] && problem == nil)
        try add(delta(2, of: 1, [1]))
        #expect(try rejected(after: 7 * Self.day) == [1] && rejected(after: 7 * Self.day + 1) == [1, 2, 3, 4])
    }

    @Test("a CRL with too many or too long delta locations is accepted")
    mutating func manyLocations() throws {
        let urls = ["http://h/" + String(repeating: "a", count: 1_024)] + (1...17).map { "http://h/\($0)" }
        #expect(try add(base(1, urls: urls))?.begin?.contents.deltaPoints == Array(urls[1...16]))
    }
}
