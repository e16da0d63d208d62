import HashTreeCollections
import JOSE
import Raft
@testable import TrustStore

extension ClusterSettings {
    init(_ values: [ClusterSetting: JSON]) {
        var object = JSONObject(ClusterSetting.allCases.filter { $0 != .issuer }.map { ($0.rawValue, ClusterSettings()[$0]) })
        for (setting, value) in values { object[setting.rawValue] = value }
        do { self = try ClusterSettings(json: .object(object)) } catch { preconditionFailure("\(error)") }
    }
}

enum Fixtures {
    static let actor = Actor(id: "alice", method: "token", address: "192.0.2.7:4711")
    static let hour: Int64 = 3_600
    /// A moment in 2023, in milliseconds.
    static let start: Int64 = 1_700_000_000_000
    static var startSeconds: Int64 { start / 1_000 }

    static func memberID(_ number: UInt64) -> MemberID { MemberID(high: 1, low: number) }
    static func secretHash(_ byte: UInt8) -> [UInt8] { Array(repeating: byte, count: 32) }

    static func member(_ number: UInt64, name: String? = nil, key: UInt8? = nil) -> NewMember {
        NewMember(
            id: memberID(number), name: name ?? "m\(number)", addresses: ["10.0.0.\(number % 250):8443"],
            publicKey: [key ?? UInt8(truncatingIfNeeded: number), 1], certificate: [2, 3],
            featureLevel: TrustState.featureLevel)
    }

    /// A member with the feature level that the recorded formats contain.
    static func recordedMember(_ number: UInt64, key: UInt8? = nil) -> NewMember {
        var member = member(number, key: key)
        member.featureLevel = 2
        return member
    }

    static func key(
        _ kid: String, _ algorithm: SigningKeyAlgorithm = .es256, _ start: NewSigningKey.Start = .active
    ) -> NewSigningKey {
        NewSigningKey(
            kid: kid, algorithm: algorithm, publicKey: algorithm.hasPublicKey ? [4] : nil, sealedPrivateKey: [5, 6],
            start: start)
    }

    static func founding(keys: [NewSigningKey] = [key("k0")]) -> FoundCluster {
        var founding = FoundCluster(
            id: "0123456789abcdef0123456789abcdef", name: "test", issuer: "https://auth.example",
            caCertificate: [7], sealedCAKey: [8], serverCertificate: [[9], [10]], sealedServerKey: [11],
            member: recordedMember(1), signingKeys: keys)
        // The golden files have this value.
        founding.settings.addTokenSeconds = 0
        return founding
    }

    static func joinToken(_ id: String = "t1", for name: String = "m2", secret: UInt8 = 1, in seconds: Int64 = hour) -> AddJoinToken {
        AddJoinToken(id: id, memberName: name, secretHash: secretHash(secret), expiresAt: startSeconds + seconds)
    }

    static func join(_ token: String = "t1", secret: UInt8 = 1, _ member: NewMember = member(2)) -> JoinMember {
        JoinMember(tokenID: token, secretHash: secretHash(secret), member: member)
    }

    static func named(_ id: String, key: String = "k0") -> RecordToken {
        RecordToken(
            id: id, name: "ci", subject: "svc", scopes: ["read", "write"], keyID: key, issuedAt: startSeconds, expiresAt: startSeconds + hour)
    }

    static func fingerprint(_ digit: String) -> String { String(repeating: digit, count: 64) }

    static func certificate(_ digit: String = "a", name: String = "ci") -> NewCertificate {
        NewCertificate(
            fingerprint: fingerprint(digit), certificate: Array(digit.utf8), type: .client, name: name, summary: "of \(digit)",
            isRestricted: digit == "b", projects: digit == "b" ? ["p1"] : [])
    }

    static func addToken(_ id: String = "o1", secret: UInt8 = 9, in seconds: Int64? = hour) -> NewAddToken {
        NewAddToken(
            id: id, secretHash: secretHash(secret), name: "guest", isRestricted: true, projects: ["p1", "p2"],
            expiresAt: seconds.map { startSeconds + $0 })
    }

    static func redemption(secret: UInt8 = 9, digit: String = "c") -> RedeemAddToken {
        RedeemAddToken(secretHash: secretHash(secret), fingerprint: fingerprint(digit), certificate: Array(digit.utf8))
    }

    static func client(_ digit: UInt64, secret: UInt8 = 1) -> NewOAuthClient {
        NewOAuthClient(
            id: OAuthClientID.of(random: String(repeating: "\(digit)", count: 2 * OAuthClientID.randomByteCount)), name: "app \(digit)", scopes: ["read", "reports"],
            secretHash: secretHash(secret))
    }

    static func issuerKey(_ keyID: String) -> IssuerKey { IssuerKey(keyID: keyID, algorithm: .es256, publicKey: Array(keyID.utf8)) }

    static func issuer(_ name: String = "github", issuer: String = "https://token.example") -> NewIssuer {
        NewIssuer(
            name: name, issuer: issuer, audiences: ["credence.example", "credence"], clientID: "credence", authorities: [[1], [2]], refreshSeconds: 60,
            keys: [issuerKey("k1"), IssuerKey(keyID: nil, algorithm: nil, publicKey: [1])])
    }

    private static var signInChange: ChangeIssuer {
        var change = ChangeIssuer(name: "github")
        change.discoveryURL = "https://token.example/flow/metadata"
        change.loginScopes = ["groups"]
        return change
    }

    static let rule = IssuerRule(name: "deploy", match: [ClaimMatch("repository", ["org/app"]), ClaimMatch("ref", ["refs/heads/*"])], scopes: ["deploy"], projects: ["p1"])

    static func imported(_ id: String, _ origin: ImportedKeyOrigin = .forest) -> ImportKey {
        ImportKey(id: id, origin: origin, name: "node of \(id)", sealedSecret: [12, 13])
    }

    static func authority(_ digit: String = "a", name: String = "CA") -> NewAuthority {
        NewAuthority(
            fingerprint: fingerprint(digit), certificate: Array(digit.utf8), type: .client, isRestricted: digit == "b",
            projects: digit == "b" ? ["p1"] : [], name: name, summary: "of \(digit)", overdue: digit == "b" ? .warn : .refuse,
            listURL: digit == "b" ? "http://ca.example/b.crl" : nil, listRefreshSeconds: digit == "b" ? 60 : nil)
    }

    static func list(_ number: String?, at this: Int64 = startSeconds, count: Int64 = 2) -> RevocationListContents {
        RevocationListContents(
            number: number, thisUpdateAt: this, nextUpdateAt: this + hour, hash: secretHash(3), count: count)
    }

    static func issued(_ digit: String, through expiresAt: Int64 = startSeconds + hour) -> IssueCertificate {
        IssueCertificate(entry: certificate(digit), serial: [1] + Array(digit.utf8), expiresAt: expiresAt)
    }

    static func clusterList(_ number: Int64, at this: Int64 = startSeconds) -> ClusterListRecord {
        ClusterListRecord(
            number: number, thisUpdateAt: this, nextUpdateAt: this + hour, hash: secretHash(4), count: 1, der: [0x30, 0],
            formerDER: number == 1 ? nil : [0x30, 0, 0])
    }

    /// All of the length of the first.
    static func serials(_ list: String, _ serials: [[UInt8]], at sequence: Int64 = 0) -> RevokedSerialsRecord {
        RevokedSerialsRecord(list: list, sequence: sequence, length: serials[0].count, bytes: serials.flatMap(\.self))
    }

    /// Of the founded cluster.
    static func newAuthority(_ byte: UInt8 = 20, after former: [UInt8] = [7], overlap seconds: Int64 = hour) -> RotateAuthority {
        RotateAuthority(certificate: [byte], sealedKey: [byte, 1], former: former, overlapSeconds: seconds, fingerprint: fingerprint("9"))
    }

    static func dataKeyID(_ number: UInt8) -> [UInt8] { [UInt8](repeating: number, count: RotateDataKey.idByteCount) }

    /// Of the founded cluster, unless told otherwise.
    static func rotation(
        _ number: UInt8 = 1, after former: UInt8? = nil, members: [UInt64] = [1], signing kids: [String] = [], imported ids: [String] = []
    ) -> RotateDataKey {
        let (id, cluster) = (dataKeyID(number), founding())
        return RotateDataKey(
            id: id, formerID: former.map(dataKeyID) ?? [], members: members.map { RotateDataKey.Resealed(memberID($0).description, [number, UInt8($0)]) },
            signingKeys: kids.map { RotateDataKey.Resealed($0, id + [1]) }, importedKeys: ids.map { RotateDataKey.Resealed($0, id + [2]) },
            caCertificate: cluster.caCertificate, sealedCAKey: id + [3], serverCertificate: cluster.serverCertificate[0],
            sealedServerKey: id + [4])
    }

    /// One body of every kind, with every optional field present in at least one.
    static let allBodies: [any Change] = [
        founding(keys: [key("k0"), key("h", .hs256, .pending(activateInSeconds: 5))]),
        joinToken(),
        RemoveJoinToken(id: "t1"),
        join("t1", recordedMember(2)),
        ChangeMemberAddresses(member: memberID(1), addresses: ["[::1]:8443", "a.example:1"]),
        ChangeMember(memberID(2), isLeaving: true),
        ChangeMember(
                memberID(2), expectedVersion: LogIndex(3), name: "m9", addresses: ["h:1"], role: .replica, isLeaving: false, summary: "",
                failureDomain: "rack 1"),
        RemoveMember(memberID(2), keepUntil: startSeconds + hour),
        RenewMemberCertificate(memberID(2), publicKey: [2], certificate: [3]),
        RenewMemberCertificate(memberID(2), publicKey: [2], certificate: [3], former: FormerCertificateRecord(serial: [1], expiresAt: 9)),
        SetServerCertificate(chain: [[1], [2]], sealedKey: [3], isOperators: true, fingerprint: fingerprint("a"), former: [4]),
        rotation(members: [1], signing: ["k0"], imported: ["i1"]),
        rotation(2, after: 1),
        newAuthority(),
        EndAuthorityOverlap(former: [7], shown: [9], chain: [[21], [20]]),
        EndAuthorityOverlap(former: [7], shown: [9], chain: nil),
        key("k1", .edDSA, .pending(activateInSeconds: nil)),
        ActivateSigningKey(kid: "k1", retiringSeconds: 60),
        RetireSigningKey(kid: "k0", retiringSeconds: 0),
        RemoveSigningKey(kid: "k0"),
        RevokeToken(tokenID: "j1", expiresAt: 99, reason: "stolen \"laptop\" \u{1F4BB}"),
        RevokeTokens([RevokeTokens.Token(id: "a", expiresAt: 5), RevokeTokens.Token(id: "b", expiresAt: nil)], reason: "leak"),
        ForgetRevocations(tokenIDs: ["a", "b"]),
        Revoke(.subject("bob", before: 5), reason: "left"),
        Revoke(.subject("bob", before: nil), reason: nil),
        Revoke(.certificate(fingerprint: fingerprint("e")), reason: "lost"),
        Revoke(.key(kid: "k0"), reason: nil),
        Revoke(.everything(before: 7), reason: nil),
        WithdrawRevocation(id: "12"),
        named("j2"),
        RemoveNamedToken(id: "j2", reason: "gone"),
        certificate("b"),
        ChangeCertificate(fingerprint: fingerprint("b")),
        ChangeCertificate(
                fingerprint: fingerprint("b"), expectedVersion: LogIndex(3), name: "n", summary: "", isRestricted: false, projects: [],
                replacement: ChangeCertificate.Replacement(fingerprint: fingerprint("d"), certificate: [1])),
        RemoveCertificate(fingerprint: fingerprint("b"), expectedVersion: LogIndex(4)),
        ChangeCertificate(
                fingerprint: fingerprint("b"),
                replacement: ChangeCertificate.Replacement(
                    fingerprint: fingerprint("d"), certificate: [1], formerUntil: 9, allowance: .spanning(seconds: 60))),
        ChangeCertificate(
                fingerprint: fingerprint("b"),
                replacement: ChangeCertificate.Replacement(fingerprint: fingerprint("d"), certificate: [1], allowance: .until(70))),
        RemoveCertificate(fingerprint: fingerprint("b"), expectedVersion: nil),
        RemoveCertificate(fingerprint: fingerprint("b"), expectedVersion: nil, until: 9),
        addToken(),
        addToken(in: nil),
        RemoveAddToken(id: "o1"),
        redemption(),
        authority("b"),
        ChangeAuthority(fingerprint: fingerprint("b")),
        ChangeAuthority(
                fingerprint: fingerprint("b"), name: "n", summary: "", isRestricted: false, projects: [], overdue: .refuse, listURL: "",
                listRefreshSeconds: 0),
        RemoveAuthority(fingerprint: fingerprint("b")),
        RemoveAuthority(fingerprint: fingerprint("b"), name: "1f2e"),
        BeginRevocationList(authority: fingerprint("b"), contents: list("1f")),
        BeginRevocationList(authority: fingerprint("b"), contents: list(nil)),
        serials("0000000000000002", [[1], [2]]),
        CommitRevocationList(id: "0000000000000002"),
        RemoveRevocationList(id: "0000000000000002"),
        issued("f"),
        ForgetIssuedCertificates(),
        clusterList(1),
        clusterList(2),
        RaiseFeatureLevel(2),
        ChangeSettings(
            SettingsChange([
                .nbfLeewaySeconds: 1, .maxStalenessMilliseconds: 10_000, .stalenessPolicy: "serve", .joinTokenSeconds: 60, .addTokenSeconds: 600,
                .tokenSecondsDefault: 30, .tokenSecondsMax: 90, .keyRotationSeconds: 3_600, .votersMax: 5,
            ])),
        imported("i1"),
        RemoveImportedKey(id: "i1"),
        RebuildCluster(origin: .backup, member: recordedMember(9), revokeBefore: 7),
        RebuildCluster(origin: .survivor, member: recordedMember(1)),
        SetTime(seconds: startSeconds, keyIDs: ["k0"]),
        ChangeSettings(SettingsChange([.issuer: "https://auth.example"])),
        ChangeSettings(SettingsChange([.votersMax: 5]), expecting: Log.founded(level: 1).state.cluster.map(ExpectedSettings.init)),
        client(1),
        ChangeOAuthClient(id: client(1).id),
        ChangeOAuthClient(id: client(1).id, name: "n", scopes: [], secret: .init(hash: secretHash(2), formerSeconds: 60)),
        RemoveOAuthClient(id: client(1).id),
        issuer(),
        NewIssuer(name: "pods", issuer: "kubernetes/serviceaccount", audiences: ["a"], source: .file, keys: [issuerKey("k1")]),
        NewIssuer(name: "gitlab", issuer: "https://gitlab.example", audiences: ["a"], source: .url, keysURL: "https://gitlab.example/keys"),
        ChangeIssuer(name: "github"),
        ChangeIssuer(name: "github", audiences: ["b"], clientID: "", authorities: [], source: .url, keysURL: "https://keys.example", refreshSeconds: 0, keys: [issuerKey("k2")]),
        SetIssuerKeys([issuerKey("k3")], of: IssuerRecord(settings: issuer(), sourceVersion: LogIndex(4))),
        NoteIssuerFetch(fault: "it answers with status 500", of: IssuerRecord(settings: issuer())),
        NoteIssuerFetch(fault: nil, of: IssuerRecord(settings: issuer())),
        AskForIssuerKeys(of: "github"),
        AddIssuerRule(rule, to: "github"),
        AddIssuerRule(IssuerRule(match: [ClaimMatch("sub", ["**"])], scopes: []), to: "github"),
        RemoveIssuerRule("deploy", of: "github"),
        RemoveIssuer(name: "github"),
        Revoke(.issuer("github", before: 5), reason: "leak"),
        Revoke(.session("08a5", issuer: "github"), reason: nil),
        AddJoinToken(id: "t2", memberName: "web", secretHash: secretHash(2), expiresAt: startSeconds + hour, admission: Admission(isForVerifiers: true, replicas: 50)),
        RecordBackup(memberName: "m1", backupIndex: 7, keyProtection: .plaintext),
        RevokeDescendants([.init(name: "laptop", principal: "AAAAAAAAAAAAAAAA", since: 5)], reason: "lost"),
        ForgetBroadRevocations(),
        NoteIssuedToken(tokenID: "t1", subject: "ann", scopes: ["orders:read"], audiences: ["shop"], expiresAt: 9),
        PutRole(
            name: "shop", newID: "r1",
            limits: RoleLimits(
                allow: [.tokens, .revoke], subjects: ["shop/*"], scopes: ["shop:*"], audiences: ["shop"], projects: ["p1"],
                secondsMax: 60)),
        RemoveRole(name: "shop"),
        ChangeSettings(SettingsChange([.apiAudience: "required", .auditTokens: "all"])),
        NoteUse(
            [UsedCredential(.token, "j1"), UsedCredential(.certificate, fingerprint("a")), UsedCredential(client: client(1).id, secretHash: secretHash(1))],
            on: UTCDay(containing: startSeconds)),
        ChangeSettings(SettingsChange([.trackUse: false, .useReportSeconds: 60])),
        signInChange,
    ] + renewals + ClientAudiencesTests.changes + RenewalSerialTests.changes + APIKeyCommandTests.changes + RestoredStateTests.changes + APIKeyCommandTests.edits + AdmissionTests.changes + RevocationListDifferenceTests.changes + ClientTokenFormatTests.changes
        + APIKeyCommandTests.conditions + ReversibleRevocationTests.changes + KeyReclamationTests.changes + SharedRevocationListTests.changes
        + RevocationListDifferenceTests.amendingChanges + RevocationListDifferenceTests.partialChanges + RestoredStateTests.reviews
        + ImportedRotationTests.changes + [verifyingSecret] + LastingRevocationTests.changes + PersonRecordTests.changes

    static var verifyingSecret: ImportKey {
        var secret = imported("i1")
        secret.administers = false
        return secret
    }

    /// Each of these is granted, if they are applied in order and 20 seconds apart.
    static var renewals: [any Change] {
        var renewable = issued("d", through: startSeconds + 50)
        renewable.renewsForSeconds = 30
        var stopping = ChangeCertificate(fingerprint: fingerprint("e"))
        stopping.isRenewable = false
        return [
            renewable,
            RenewCertificate(fingerprint: fingerprint("d"), newFingerprint: fingerprint("e"), certificate: [5], serial: [6], expiresAt: startSeconds + 70),
            NoteRenewalConflict(fingerprint: fingerprint("d")), stopping,
        ]
    }
}

/// A log being applied, with the rows that a member would have stored on the way.
struct Log {
    private(set) var state = TrustState()
    private(set) var rows: [StateCollection: [String: [UInt8]]] = [:]
    var index: UInt64 = 0
    var clock = Fixtures.start
    private var requests: UInt64 = 0

    /// The first entry founds the cluster, and the second raises its feature level. Only tests of replay choose one.
    static func founded(level: Int64 = TrustState.featureLevel) -> Log {
        var log = Log()
        log.apply(Fixtures.founding())
        if level > TrustState.firstFeatureLevel { log.apply(RaiseFeatureLevel(level), after: 0) }
        return log
    }

    /// As an operator and the leader do it, one after the other.
    mutating func remove(_ number: UInt64) {
        let member = Fixtures.memberID(number)
        apply(ChangeMember(member, isLeaving: true))
        apply(RemoveMember(member, keepUntil: Fixtures.startSeconds + Fixtures.hour))
    }

    /// Fills a table much faster than commands do. The record is not added to `rows`.
    mutating func insert(_ record: some Row) { record.put(into: &state) }

    mutating func nextRequest() -> RequestID {
        requests += 1
        return RequestID(high: 7, low: requests)
    }

    /// Applies one command as the next entry, `after` milliseconds later.
    @discardableResult
    mutating func apply(
        _ body: any Change, request: RequestID? = nil, proposedAfter: UInt64? = nil,
        by actor: Actor = Fixtures.actor, after milliseconds: Int64 = 0
    ) -> Transition {
        clock += milliseconds
        let proposal = TrustStore.Proposal(
            requestID: request ?? nextRequest(), proposedAfter: LogIndex(proposedAfter ?? index), actor: actor, change: body)
        return apply(Command(proposal, stampedAtMilliseconds: clock))
    }

    @discardableResult
    mutating func apply(_ command: Command) -> Transition {
        index += 1
        let transition = state.applying(command, at: LogIndex(index))
        state = transition.state
        for change in transition.changes { rows[change.collection, default: [:]][change.key] = change.value }
        return transition
    }

    /// The state as a restarted member would load it.
    func reloaded() throws -> TrustState {
        try TrustState.load(
            rows.flatMap { collection, rows in
                rows.map { (collection: collection.rawValue, key: $0.key, value: $0.value) }
            })
    }
}

extension Transition {
    var refusal: RefusalCode? {
        if case .refused(let refusal) = outcome { refusal.code } else { nil }
    }

    var result: CommandResult? {
        if case .done(let result) = outcome { result } else { nil }
    }
}
