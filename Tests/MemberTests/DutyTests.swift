import Crypto
import EventLoop
import HashTreeCollections
import JOSE
import Logging
import Raft
import TestTraits
import Testing
import TrustStore

@testable import Cluster
@testable import MemberCore

/// A leader whose duties run at times that the test chooses.
private struct Leader {
    private static let start: Int64 = 1_800_000_000

    let founding: Founding
    private(set) var state = TrustState()
    private(set) var duties: Duties
    private(set) var now = MonotonicInstant(nanoseconds: 1_000_000_000_000)
    private(set) var time = Self.start
    private(set) var jobs: [String] = []
    var applied: [MemberID: LogIndex] = [:]
    var heardAt: [MemberID: MonotonicInstant] = [:]
    var commonFeatureLevel = TrustState.featureLevel
    private var index = LogIndex(1)

    init() throws {
        founding = try Founding(
            id: MemberID(high: 1, low: 1), name: "m1", advertise: ["10.0.0.1:8443"], now: Self.start)
        duties = Duties(term: Term(1))
        try apply(founding.command)
        try apply(RaiseFeatureLevel(TrustState.featureLevel))
    }

    mutating func apply(_ change: any Change) throws {
        index = index.next
        let proposal = TrustStore.Proposal(
            requestID: .random(), proposedAfter: LogIndex(index.rawValue - 1), actor: .system, change: change)
        let transition = state.applying(Command(proposal, stampedAtMilliseconds: time * 1_000), at: index)
        if case .refused(let refusal) = transition.outcome { throw refusal }
        state = transition.state
        duties.changed.formUnion(transition.changes.map(\.collection))
    }

    /// Advances time by `duration` and returns the changes that the duties propose.
    mutating func round(after duration: Duration) -> [any Change] {
        now = now + duration
        time += duration.components.seconds
        var round = Round(
            state: state, changed: duties.changed, identity: founding.identity,
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
            now: now, time: time, mayForget: true, applied: applied, heardAt: heardAt,
            commonFeatureLevel: commonFeatureLevel,
            proposals: duties.proposals)
        duties.perform(&round)
        jobs = round.jobs.map(\.name)
        return round.changes
    }

    /// Runs a round, and returns whether it starts the job that builds the cluster's CRL. The job then ends at once.
    mutating func buildsClusterList(after duration: Duration) throws -> Bool {
        _ = try names(after: duration)
        guard jobs.contains("cluster list") else { return false }
        _ = duties.end(DutyJob(name: "cluster list") { _ in { _, _ in [] } }, { _, _ in [] }, now: now)
        let signer = ClusterListSigner(state: state, custody: founding.identity.custody, time: time)
        if case .change(let change) = signer.next() { try apply(change) }
        return true
    }

    /// Runs a round, applies the proposed changes and returns their names.
    mutating func names(after duration: Duration) throws -> [String] {
        let changes = round(after: duration)
        for change in changes { try apply(change) }
        return changes.map(\.kind.name)
    }
}

@Suite("The leader's background duties")
struct DutyTests {
    private static let day: Duration = .seconds(86_400)

    @Test(
        "the cluster's CRL is built for the first certificate, a revocation and a sweep, but not for another certificate"
    )
    func clusterList() throws {
        var leader = try Leader()
        func issue(_ digit: UInt8) throws -> String {
            let entry = NewCertificate(
                fingerprint: String(repeating: "\(digit)", count: 64), certificate: [1], type: .client,
                name: "c\(digit)")
            try leader.apply(IssueCertificate(entry: entry, serial: [digit], expiresAt: leader.time + 600))
            return entry.fingerprint
        }
        func builds() throws -> Int { try (0..<3).count { _ in try leader.buildsClusterList(after: .seconds(3)) } }
        let first = try issue(1)
        #expect(try builds() > 0)
        _ = try issue(2)
        #expect(try builds() == 0)
        try leader.apply(Revoke(.certificate(fingerprint: first), reason: nil))
        #expect(try builds() > 0 && leader.state.clusterList?.count == 1)
        _ = try leader.buildsClusterList(after: .seconds(IssuedCertificateRecord.keptSeconds))
        _ = try builds()
        #expect(leader.state.clusterList?.count == 1)
        _ = try leader.buildsClusterList(after: .seconds(700))
        #expect(try builds() > 0 && leader.state.clusterList?.count == 0)
    }

    @Test("the leader searches for revoked keys only when the table is crowded", .long)
    func revokedKeys() throws {
        var leader = try Leader()
        let keys = try (0..<375_001).map { number in
            let digest = SHA256.hash(Array("\(number)".utf8))
            let hash = APIKeyHash(digest.span)
            let secret = StoredAPIKey(hash: try #require(hash), prefix: nil, lastFour: nil, metadata: nil)
            return ImportAPIKeys.Key(
                secret, name: "k", subject: "s", scopes: [], audiences: ["a"], expiresAt: StoredAPIKey.neverExpiresAt)
        }
        for part in ImportAPIKeys.parts(of: keys) { try leader.apply(part) }
        _ = leader.round(after: .seconds(1))
        #expect(!leader.jobs.contains("find revoked API keys"))
        try leader.apply(
            PutRole(
                name: "backend", newID: "r", limits: RoleLimits(allow: [.tokens], subjects: ["s"], audiences: ["a"])))
        _ = leader.round(after: .seconds(1))
        #expect(leader.jobs.contains("find revoked API keys"))
    }

    @Test("a session revocation is removed once none of the session's tokens can be valid")
    func endedSessions() throws {
        var leader = try Leader()
        let key = IssuerKey(keyID: "k", algorithm: .es256, publicKey: [1])
        try leader.apply(
            NewIssuer(name: "corp", issuer: "https://sso.example", audiences: ["a"], source: .file, keys: [key]))
        try leader.apply(Revoke(.session("s", issuer: "corp"), reason: nil))
        #expect(try !leader.names(after: Self.day * 29).contains("forget_broad_revocations"))
        #expect(try leader.names(after: Self.day * 2).contains("forget_broad_revocations"))
        #expect(leader.state.broadRevocations.isEmpty)
    }

    @Test("the leader of an idle cluster proposes nothing")
    func nothing() throws {
        var leader = try Leader()
        for _ in 1...100 { #expect(try leader.names(after: .milliseconds(200)) == []) }
        #expect(leader.jobs == [])
    }

    @Test("only a replica is removed automatically, only if configured, and timed from its last contact")
    func replicasForgotten() throws {
        let other = MemberID(high: 1, low: 2)
        var leader = try Leader()
        try leader.join(other)
        var withoutSetting = leader
        try withoutSetting.apply(ChangeMember(other, role: .replica))
        let setting = ChangeSettings(SettingsChange([.forgetAfterSeconds: 60]))
        try leader.apply(setting)
        for _ in 1...2 {
            #expect(try withoutSetting.names(after: .seconds(600)) == [])
            #expect(try leader.names(after: .seconds(600)) == [])
        }
        try leader.apply(ChangeMember(other, role: .replica))
        for _ in 1...2 { #expect(try leader.names(after: .seconds(59)) == []) }
        leader.heardAt[other] = leader.now
        #expect(try leader.names(after: .seconds(59)) == [])
        #expect(try leader.names(after: .seconds(1)) == ["change_member"])
        #expect(leader.state.members[other]?.isLeaving == true)
    }

    @Test("a new key is activated once every member has applied it or has become stale")
    func activation() throws {
        let other = MemberID(high: 1, low: 2)
        var leader = try Leader()
        try leader.join(other)
        let key = try JWSSigningKey.generate(.es256)
        try leader.apply(
            NewSigningKey(
                kid: "new", algorithm: .es256, publicKey: key.verificationKey.publicKey?.spki, sealedPrivateKey: [1],
                start: .pending(activateInSeconds: 0)))
        var told = leader
        #expect(try told.names(after: .milliseconds(200)) == [])
        told.applied[other] = try #require(told.state.signingKeys["new"]).version
        #expect(try told.names(after: .milliseconds(200)) == ["activate_signing_key"])
        #expect(try told.names(after: .seconds(3)) == [])

        var silent = leader
        #expect(try silent.names(after: .milliseconds(200)) == [])
        #expect(try silent.names(after: .seconds(6)) == [])
        #expect(try silent.names(after: .seconds(1)) == ["activate_signing_key"])

        // A member that has not reported applying a new staleness bound may still use the largest possible bound.
        try leader.apply(ChangeSettings(SettingsChange([.maxStalenessMilliseconds: 2_000])))
        #expect(try leader.names(after: .milliseconds(200)) == [])
        #expect(try leader.names(after: .milliseconds(ClusterSettings.maxStalenessRange.upperBound)) == [])
        #expect(try leader.names(after: .seconds(2)) == ["activate_signing_key"])
    }

    @Test("a certificate is renewed once with a third of its lifetime left, and immediately after a CA rotation")
    func renewal() throws {
        var leader = try Leader()
        #expect(try leader.names(after: Self.day * (Founding.memberCertificateDays * 2 / 3 - 1)) == [])
        #expect(try leader.names(after: Self.day * 2) == ["renew_member_certificate"])
        #expect(try leader.names(after: .seconds(61)) == [])
        let rotation = AuthorityRotation(
            state: leader.state, custody: leader.founding.identity.custody, time: leader.time)
        try leader.apply(#require(try rotation.begin(overlapSeconds: 86_400)))
        #expect(try leader.names(after: .milliseconds(200)).contains("renew_member_certificate"))
        #expect(try leader.names(after: Self.day + .seconds(1)).contains("end_authority_overlap"))
    }

    @Test("the certificates of many members are renewed in batches, one batch per round")
    func manyRenewals() throws {
        var leader = try Leader()
        let most = RenewCertificates.readAtOnceMax
        for number in 2...2 * most + 1 { try leader.join(MemberID(high: 1, low: UInt64(number))) }
        let counts = try [Self.day * 300, Leadership.dutyPeriod, Leadership.dutyPeriod, .seconds(61)].map { duration in
            try leader.names(after: duration).count { $0 == "renew_member_certificate" }
        }
        #expect(counts == [most, most, 1, 0])
    }

    @Test("a revoked member certificate appears in the CRL with the serial number that OpenSSL reads")
    func memberSerial() throws {
        var leader = try Leader()
        let certificate = leader.founding.identity.certificate
        try leader.apply(Revoke(.certificate(fingerprint: certificate.fingerprint), reason: nil))
        #expect(ClusterList.entries(of: leader.state).map(\.serial) == [certificate.serial])
    }

    @Test("a proposal that had no effect is repeated after two seconds, and not earlier")
    func patience() throws {
        var leader = try Leader()
        try leader.apply(
            AddJoinToken(
                id: "t", memberName: "m2", secretHash: Array(repeating: 1, count: 32), expiresAt: leader.time + 10))
        #expect(leader.round(after: .seconds(69)).isEmpty, "a late redeemer is told that it has expired")
        #expect(leader.round(after: .seconds(2)).map(\.kind.name) == ["remove_join_token"])
        #expect(leader.round(after: .seconds(1)).isEmpty)
        #expect(leader.round(after: .seconds(1)).map(\.kind.name) == ["remove_join_token"])
    }

    @Test("the feature level is raised only to a level that every member supports")
    func featureLevel() throws {
        var leader = try Leader()
        leader.commonFeatureLevel = TrustState.featureLevel + 1
        #expect(leader.round(after: .seconds(1)).map(\.kind.name) == ["raise_feature_level"])
        leader.commonFeatureLevel = 0
        #expect(leader.round(after: .seconds(3)).isEmpty)
    }

    @Test("expired revocations are searched for off the loop, and removed with one log entry per round")
    func forgetting() throws {
        var leader = try Leader()
        let count = RevokeTokens.countMax + 1
        for position in 0..<2 {
            let some = (0..<(position == 0 ? count - 1 : 1)).map {
                RevokeTokens.Token(id: "\(position)-\($0)", expiresAt: leader.time + 10)
            }
            try leader.apply(RevokeTokens(some, reason: nil))
        }
        _ = leader.round(after: .seconds(1))
        #expect(leader.jobs == ["find ended revocations"])
        let ended = (0..<count - 1).map { "0-\($0)" } + ["1-0"]
        #expect(
            leader.end("find ended revocations") { duties, _ in
                duties.with(ForgetEndedRevocations.self) { $0.found = ended }
                return []
            }.isEmpty)
        #expect(
            (leader.round(after: .milliseconds(200)) + leader.round(after: .milliseconds(200))).map(\.kind.name) == [
                "forget_revocations", "forget_revocations",
            ])
        #expect(leader.round(after: .milliseconds(200)).isEmpty)
    }
}

extension Leader {
    mutating func join(_ member: MemberID) throws {
        let secret = Array(repeating: UInt8(1), count: 32)
        try apply(
            AddJoinToken(
                id: "join", memberName: "m\(member.low)", secretHash: SHA256.hash(secret), expiresAt: time + 100))
        let key = try PrivateKey.generate(.p256)
        let cluster = try #require(state.cluster)
        let authority = try Certificate(der: cluster.caCertificate)
        let authorityKey = try PrivateKey(
            pkcs8: founding.identity.custody.open(cluster.sealedCAKey, for: .authorityKey))
        let certificate = try Founding.makeMemberCertificate(
            key.publicKey, clusterID: cluster.id, member: member, authority: authority, authorityKey, now: time)
        try apply(
            JoinMember(
                tokenID: "join", secretHash: SHA256.hash(secret),
                member: NewMember(
                    id: member, name: "m\(member.low)", addresses: ["10.0.0.2:8443"], publicKey: key.publicKey.spki,
                    certificate: certificate.der, featureLevel: TrustState.featureLevel)))
    }

    mutating func end(_ name: String, _ end: @escaping DutyJob.End) -> [any Change] {
        duties.end(DutyJob(name: name) { _ in end }, end, now: now)
    }
}
