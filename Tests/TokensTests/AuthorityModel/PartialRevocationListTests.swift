import Crypto
import HashTreeCollections
import Testing
import Tokens
import TrustStore

/// Clients 1 and 2 belong to the partitions with their numbers. Client 3 has no distribution point.
@Suite("CRLs that cover only some certificates")
struct PartialRevocationListTests {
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
        // Under this policy, only a revocation rejects a client.
        cluster.trust(authority, as: "office", overdue: .warn)
    }

    private func list(_ number: Int, partition: Int?, _ onHold: Set<Int> = [], base: Int? = nil) throws -> [UInt8] {
        try signer.list(
            number: number, validity: start...start + Self.day, onHold: onHold, partition: partition, base: base)
    }

    @discardableResult private mutating func add(
        _ lists: [UInt8]..., from source: RevocationListImport.Source = .request
    ) throws -> RevocationListImport? {
        try cluster.importFile(lists, of: authority, from: source)
    }

    private func rejected() throws -> [Int] {
        let view = try cluster.restartedView()
        return try (1...3).filter { serial in
            let client = try signer.issue(
                to: ModelSigner("client"), serial: serial, validity: start...start + Self.day, isAuthority: false,
                partition: serial == 3 ? nil : serial)
            return view.refusal(of: client, at: cluster.now) != nil
        }
    }

    private func status() throws -> AuthorityStatus {
        try #require(cluster.status(of: authority, in: cluster.restartedView()))
    }

    @Test("an omitted partition is reported even if the CRL in use has not changed")
    mutating func omittedPartition() throws {
        let own = try list(2, partition: 1, [1])
        let other = try list(1, partition: 2, [2])
        try add(own)

        try add(own, other)
        #expect(try status().problems == [.omittedPartition])
        #expect(try add(own, other)?.isNeeded == false)
        #expect(try add(list(3, partition: 1, [3], base: 2)) != nil)
        #expect(try status().listState == .partial)

        try add(list(4, partition: nil, [1, 2]))
        #expect(try status().listState == .current && rejected() == [1, 2])
    }

    @Test("the partition in use is refreshed although another one is newer")
    mutating func olderPartition() throws {
        try add(list(1, partition: 1))
        try add(list(2, partition: 1, [1]), list(3, partition: 2, [2]))
        #expect(try rejected() == [1])
        #expect(try status().listState == .partial)
    }

    @Test("a complete CRL is preferred to its partitions, unless it lacks one of their revocations")
    mutating func completeBesidePartitions() throws {
        let complete = try list(1, partition: nil, [2])
        try add(complete, list(2, partition: 1), list(3, partition: 2, [2]))
        #expect(try status().list?.contents.number == "1" && status().problems.isEmpty)
        try add(complete, list(4, partition: 1, [1]))
        #expect(try rejected() == [1, 2])
        try add(
            list(5, partition: nil, [1, 3]),
            signer.list(number: 6, validity: start...start + 2 * Self.day, onHold: [1], partition: 1))
        #expect(try rejected() == [1, 3] && status().problems.isEmpty)
        let withDeltas = try signer.list(
            number: 8, validity: start...start + Self.day, partition: 1, deltaURLs: ["http://h/+.crl"])
        try add(list(7, partition: nil, [3]), withDeltas)
        #expect(try rejected() == [3] && status().listState == .partial)
    }

    @Test("an overdue or outdated complete CRL does not displace a newer partition")
    mutating func staleCompleteList() throws {
        cluster.history.now = start + 10
        try add(
            signer.list(number: 1, validity: start...start + 5),
            signer.list(number: 2, validity: start...start + 99, partition: 1))
        #expect(try status().list?.contents.number == "2")
        try add(list(1, partition: nil), list(3, partition: 1))
        #expect(try status().list?.contents.number == "3")
        try add(list(4, partition: nil), signer.list(number: 5, validity: start + 301...start + Self.day, partition: 1))
        #expect(try status().list?.contents.number == "5")
        let day = start + 302...start + Self.day
        try add(
            signer.list(number: 6, validity: start + 302...start + 999),
            signer.list(number: 7, validity: day, partition: 1))
        #expect(try status().list?.contents.number == "7")
        try add(
            signer.list(number: 8, validity: day),
            signer.list(number: 9, validity: day, partition: 1, deltaURLs: ["http://h/+.crl"]))
        #expect(try status().list?.contents.number == "9")
    }

    @Test("a narrower CRL takes effect, and releases only the certificates that it covers")
    mutating func narrowerList() throws {
        let expired = Set(10..<90)
        try add(list(1, partition: nil, expired.union([1, 2, 3])))
        let narrower = try list(2, partition: 1, expired.union([1]))

        let before = cluster.view
        try add(narrower)
        #expect(cluster.warnings(since: before).contains { $0.contains("omits 2 revocations") })
        #expect(try status().list?.contents.number == "2")
        #expect(try rejected() == [1, 2, 3])
        try add(list(3, partition: 1))
        #expect(try rejected() == [2, 3])
        try add(list(4, partition: nil, [2]))
        #expect(try rejected() == [2])
        #expect(cluster.view.state.revocationLists.count == 1)
    }

    @Test("a narrower CRL can end a hold that it has listed, even without a distribution point")
    mutating func listedAgain() throws {
        try add(list(1, partition: nil, [3]))
        try add(list(2, partition: nil, [1, 2, 3]))
        let before = cluster.view
        try add(list(3, partition: 1, [3]))
        #expect(cluster.warnings(since: before).contains { $0.contains("omits 2 revocations") })
        #expect(try rejected() == [2, 3])
        try add(list(4, partition: 1))
        #expect(try rejected() == [2])
    }

    @Test("a change of scope is reported for a week, through later refreshes")
    mutating func narrowingIsReported() throws {
        try add(list(1, partition: 1))
        #expect(try status().problems.isEmpty)
        for number in 2...3 {
            try add(list(number, partition: 2), from: .storedURL)
            #expect(try status().problems.map(\.kind) == [.listNarrowed])
        }
        cluster.history.now += 7 * Self.day
        #expect(try status().problems.map(\.kind) == [.listOverdue])
    }

    @Test("of two CRLs with the same time and number, neither a fetch nor a file prefers the one without a revocation")
    mutating func tie() throws {
        let earlier = try list(1, partition: nil)
        try add(earlier, list(1, partition: nil, [1]))
        #expect(try rejected() == [1])
        try add(list(1, partition: nil, [1, 2]))
        try add(earlier, from: .storedURL)
        #expect(try rejected() == [1, 2])
        #expect(try add(earlier, from: .storedURL)?.isNeeded == false)
        try add(earlier)
        #expect(try rejected() == [], "an import is the operator's choice")

        try add(earlier, list(2, partition: nil, [3], base: 1))
        try add(earlier, list(2, partition: nil, base: 1), from: .storedURL)
        #expect(try rejected() == [3])
        try add(list(3, partition: nil), from: .storedURL)
        #expect(try rejected() == [])
    }

    @Test(
        "a newer CRL with another distribution point takes effect, unless it looks like a second partition",
        arguments: [
            ("http://new.example/1.crl", 3, 0, true), ("https://ca.example/1.crl", 3, 0, true),
            ("http://ca.example/new.crl", 3, 301, true), ("http://ca.example/b/1.crl", 3, 300, false),
            ("http://ca.example/20.crl", 3, 3_600, false), ("http://new.example/1.crl", 1, 301, false),
            ("http://new.example/1.crl", 2, 0, false),
        ] as [(String, Int, Int64, Bool)])
    mutating func importOfMovedList(url: String, number: Int, secondsLater: Int64, isAccepted: Bool) throws {
        try add(list(2, partition: 1, [1]))
        cluster.history.now = start + secondsLater
        let before = cluster.view
        let moved = try signer.list(number: number, validity: cluster.now...start + Self.day, revoked: [3], url: url)
        #expect(try (add(moved) != nil) == isAccepted)
        #expect(try rejected() == (isAccepted ? [1, 3] : [1]))
        #expect(cluster.warnings(since: before).contains { $0.contains("omits 1 revocation") } == isAccepted)
    }

    @Test("only the stored URL can switch to another partition, and the retained CRLs do not accumulate")
    mutating func movedList() throws {
        try add(list(1, partition: 1, [1]))
        #expect(try add(list(2, partition: 2, [2])) == nil)
        for number in 2...6 {
            let partition = 2 - number % 2
            #expect(try add(list(number, partition: partition, [partition]), from: .storedURL) != nil)
            #expect(try rejected() == [1, 2])
            #expect(cluster.view.state.revocationLists.count == 2)
        }
    }

    @Test("an older partition releases nothing after its CA is added again")
    mutating func olderListAfterRemoval() throws {
        try add(list(2, partition: nil, [1]))
        cluster.remove(authority)
        cluster.trust(authority, as: "office", overdue: .warn)
        #expect(try add(list(1, partition: 1)) != nil)
        #expect(try rejected() == [1])
    }
}
