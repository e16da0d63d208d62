import Crypto
import HashTreeCollections
import Notation
import Raft
import Testing
import TrustStore

@testable import Cluster

/// A cluster CA whose certificates exist only as records.
private struct Authority {
    let founding: Founding
    private(set) var state = TrustState()
    var time: Int64
    /// The size of the last change in the log.
    private(set) var entryBytes = 0
    private var index = LogIndex(1)

    init(at time: Int64 = 1_800_000_000) throws {
        self.time = time
        founding = try Founding(id: MemberID(high: 1, low: 1), name: "m1", advertise: ["10.0.0.1:8443"], now: time)
        try apply(founding.command)
        try apply(RaiseFeatureLevel(TrustState.featureLevel))
    }

    mutating func apply(_ change: any Change) throws {
        let encoded = TrustStore.Proposal(requestID: .random(), proposedAfter: index, actor: .system, change: change)
            .encode()
        index = index.next
        entryBytes = encoded.count
        let command = Command(try TrustStore.Proposal(decoding: encoded), stampedAtMilliseconds: time * 1_000)
        if case .refused(let refusal) = state.apply(command, at: index).outcome { throw refusal }
    }

    static func fingerprint(_ number: Int) -> String { Hex.encode(SHA256.hash(Array(String(number).utf8))) }

    /// The serial numbers have several lengths, and some need a leading zero.
    static func serial(_ number: Int) -> [UInt8] {
        let rest = Array(SHA256.hash(Array(String(number).utf8)).prefix(15 + number % 3))
        return (number % 5 == 0 ? [0, 0x80] : [1]) + rest
    }

    static func entry(_ number: Int) -> NewCertificate {
        NewCertificate(
            fingerprint: fingerprint(number), certificate: [1], type: .client, name: "c\(number)", summary: "",
            isRestricted: true, projects: [])
    }

    mutating func issue(_ number: Int) throws {
        try apply(IssueCertificate(entry: Self.entry(number), serial: Self.serial(number), expiresAt: time + 86_400))
    }

    mutating func revoke(_ numbers: Range<Int>) throws {
        for number in numbers {
            try issue(number)
            try apply(Revoke(.certificate(fingerprint: Self.fingerprint(number)), reason: nil))
        }
    }

    var next: ClusterListSigner.Outcome {
        ClusterListSigner(state: state, custody: founding.identity.custody, time: time).next()
    }

    /// Applies the signer's next change. Returns false if it has none.
    mutating func publishOnce() throws -> Bool {
        switch next {
        case .change(let change): try apply(change)
        case .upToDate: return false
        case .failed(let reason): Issue.record("\(reason)")
        }
        return true
    }

    mutating func publish() throws {
        for _ in 0..<10 where try !publishOnce() { return }
        Issue.record("the CRL does not become current")
    }

    var bytes: ClusterListBytes {
        get throws { try ClusterListBytes(#require(state.clusterList), entries: state.clusterListEntries) }
    }

    /// The serial numbers in the CRL that members serve. OpenSSL checks its signature.
    var listed: Set<[UInt8]> {
        get throws {
            let issuer = try Certificate(der: #require(state.cluster).caCertificate)
            return Set(
                try RevocationList(der: bytes.der, issuer: issuer).entries.revoked.groups.flatMap { group in
                    stride(from: 0, to: group.bytes.count, by: group.length).map {
                        Array(group.bytes[$0..<$0 + group.length])
                    }
                })
        }
    }
}

@Suite("Signing the CRL of the cluster CA")
struct ClusterListSignerTests {
    @Test("a CRL is backdated, but never to before its predecessor")
    func backdated() throws {
        var authority = try Authority()
        try authority.revoke(0..<1)
        try authority.publish()
        var list = try #require(authority.state.clusterList)
        #expect(list.thisUpdateAt == authority.time - 300)
        // Earlier versions did not backdate.
        list.number += 1
        list.thisUpdateAt = authority.time
        try authority.apply(ReviseClusterList(removed: [], added: [], list: list))
        authority.time += 10
        try authority.revoke(1..<2)
        try authority.publish()
        #expect(try authority.listed.count == 2 && authority.state.clusterList?.thisUpdateAt == list.thisUpdateAt)
    }

    @Test("a CRL grows beyond one log entry without losing a serial number")
    func outgrown() throws {
        var authority = try Authority()
        try authority.revoke(0..<4_000)
        try authority.publish()
        let first = try authority.listed
        #expect(first.count == 4_000)
        authority.time += 1
        try authority.revoke(4_000..<8_000)
        #expect(ClusterListDelay(in: authority.state, at: authority.time) == .pending)
        authority.time += ClusterListDelay.graceSeconds
        #expect(ClusterListDelay.warning(in: authority.state, at: authority.time) != nil)
        for _ in 0..<10 where try authority.publishOnce() { #expect(try authority.listed.isSuperset(of: first)) }
        #expect(try authority.listed == Set((0..<8_000).map(Authority.serial)))
        #expect(ClusterListDelay(in: authority.state, at: authority.time) == .current)
        #expect(ClusterListDelay.warning(in: authority.state, at: authority.time) == nil)

        try authority.revoke(8_000..<8_001)
        try authority.publish()
        #expect(try authority.listed.contains(Authority.serial(8_000)))
        #expect(authority.entryBytes < 2_048, "the log has no copy of the CRL")
    }

    @Test("a removed certificate is listed until it is added again")
    func removal() throws {
        var authority = try Authority()
        try authority.issue(1)
        try authority.publish()
        #expect(try authority.listed.isEmpty)
        try authority.apply(
            RemoveCertificate(fingerprint: Authority.fingerprint(1), expectedVersion: nil, until: authority.time + 60))
        #expect(ClusterListDelay(in: authority.state, at: authority.time) == .pending)
        authority.time += ClusterListDelay.graceSeconds
        #expect(ClusterListDelay.lacksEntries(in: authority.state, at: authority.time))
        try authority.publish()
        #expect(try authority.listed == [Authority.serial(1)])
        #expect(!ClusterListDelay.lacksEntries(in: authority.state, at: authority.time))
        try authority.apply(Authority.entry(1))
        try authority.publish()
        #expect(try authority.listed.isEmpty)
    }

    @Test("entries from before and after 2050 are assembled as they were signed")
    func timeFormats() throws {
        var authority = try Authority(at: #require(RFC3339.seconds("2049-12-31T23:59:59Z")))
        try authority.revoke(0..<10)
        authority.time += 1
        try authority.revoke(10..<20)
        try authority.publish()
        #expect(try authority.listed.count == 20)
    }

    @Test("during a CA rotation, both CAs sign the same entries")
    func rotation() throws {
        var authority = try Authority()
        try authority.revoke(0..<10)
        try authority.publish()
        let former = try Certificate(der: #require(authority.state.cluster).caCertificate)
        let rotation = AuthorityRotation(
            state: authority.state, custody: authority.founding.identity.custody, time: authority.time)
        try authority.apply(#require(try rotation.begin(overlapSeconds: 86_400)))
        try authority.publish()
        #expect(try authority.listed.count == 10)
        #expect(
            try RevocationList(der: #require(authority.bytes.formerDER), issuer: former).entries.revoked.count == 10)
    }

    @Test("entries that differ from the signed ones are not served")
    func mismatch() throws {
        var authority = try Authority()
        try authority.revoke(0..<3)
        try authority.publish()
        let list = try #require(authority.state.clusterList)
        #expect(throws: ClusterListBytes.Mismatch.self) {
            try ClusterListBytes(list, entries: Array(authority.state.clusterListEntries.dropFirst()))
        }
        #expect(throws: CommandRefusal.self) {
            try authority.apply(ReviseClusterList(removed: authority.state.clusterListEntries, added: [], list: nil))
        }
    }
}
