import Crypto
import EventLoop
import HashTreeCollections
import Notation
import Raft
import Storage
import Tokens
import TrustStore

@testable import Cluster

/// A random history of a cluster with API keys and two CAs. It ends shortly before the present, which a restore reads.
struct RecoveryHistory {
    typealias Oracle = RecoveryOracle

    /// The state before a step, and the step's last log entry.
    struct Stage {
        let step: Oracle.Step
        let before: TrustState
        let lastIndex: LogIndex
    }

    static let stepCount = 16
    private static let projects = (0..<2 * stepCount).map { "p\($0)" }

    private(set) var cluster: AuthorityCluster
    private(set) var stages: [Stage] = []
    private(set) var authorities: [Certificate] = []
    private(set) var clients: [Int: Certificate] = [:]
    /// For each CA, its latest complete CRL and any delta CRL.
    private(set) var files: [[[UInt8]]] = Oracle.authorities.map { _ in [] }

    private var signers: [ModelSigner] = []
    private var revoked: Set<Int> = []
    private var onHold: Set<Int> = []
    /// For each CA, the number of its complete CRL, and every serial number whose status has changed since.
    private var bases: [Int: (number: Int, changed: Set<Int>)] = [:]
    private var random: SplitMix64

    init(seed: UInt64, stepCount: Int = Self.stepCount) throws {
        random = SplitMix64(seed: seed)
        let start = WallClock.nowSeconds() - 3_600
        cluster = try AuthorityCluster(now: start)
        for key in Oracle.keys {
            var token = RecordToken(
                id: Self.hash(key).tokenID, name: "key\(key)", subject: "owner\(Oracle.owner(of: key))",
                scopes: ["orders"],
                keyID: "", issuedAt: start, expiresAt: StoredAPIKey.neverExpiresAt)
            token.audiences = ["api"]
            token.apiKey = StoredAPIKey(hash: Self.hash(key), prefix: "crd", lastFour: "abcd", metadata: nil)
            cluster.apply(token)
        }
        for authority in Oracle.authorities { try addAuthority(authority, validity: start...start + 86_400) }
        while stages.count < stepCount {
            cluster.history.now += 60
            let before = cluster.view.state
            guard let step = try takeStep(), cluster.view.state.lastCommandIndex > before.lastCommandIndex else {
                continue
            }
            stages.append(Stage(step: step, before: before, lastIndex: cluster.view.state.lastCommandIndex))
        }
    }

    static func hash(_ key: Int) -> APIKeyHash {
        let bytes = [UInt8](repeating: UInt8(key + 1), count: 32)
        guard let hash = APIKeyHash(bytes.span) else { preconditionFailure("a hash has 32 bytes") }
        return hash
    }

    /// A backup of the state, and the log entries after it.
    func files(at state: TrustState) -> (backup: Replay, entries: [Entry]) {
        var point = AppliedPoint.start
        point.position = LogPosition(term: Term(1), index: state.lastCommandIndex)
        let entries = cluster.history.commands.enumerated().map { position, command in
            Entry(index: LogIndex(UInt64(position + 1)), term: Term(1), kind: .command, payload: command.encode())
        }
        return (Replay(state, at: point), entries.filter { $0.index > state.lastCommandIndex })
    }

    /// The value that `Step.set` gives to a setting.
    func edit(_ setting: Oracle.Setting, of authority: Int, to value: Int) -> ChangeAuthority {
        var edit = ChangeAuthority(fingerprint: authorities[authority].fingerprint)
        switch setting {
        case .projects: edit.projects = Array(Self.projects.dropFirst(value))
        case .overdue: edit.overdue = .refuse
        case .url: edit.listURL = "https://ca.example/\(value)"
        case .refresh: edit.listRefreshSeconds = Int64(1_000 - value)
        case .serverAuthorities: edit.listServerAuthorities = [[UInt8(value)]]
        }
        return edit
    }

    private mutating func addAuthority(_ authority: Int, validity: ClosedRange<Int64>) throws {
        let signer = try ModelSigner("ca\(authority)")
        let certificate = try signer.issue(to: signer, serial: 1, validity: validity, isAuthority: true)
        signers.append(signer)
        authorities.append(certificate)
        cluster.trust(certificate, as: "ca\(authority)", overdue: .warn)
        cluster.apply(
            ChangeAuthority(fingerprint: certificate.fingerprint, isRestricted: true, projects: Self.projects))
        for client in Oracle.clients where Oracle.authority(of: client) == authority {
            clients[client] = try signer.issue(
                to: ModelSigner("client"), serial: client, validity: validity, isAuthority: false)
        }
        _ = try importList(of: authority, number: 1)
    }

    private mutating func pick(_ range: Range<Int>) -> Int { Int.random(in: range, using: &random) }

    /// Returns nil if the step is not possible now.
    private mutating func takeStep() throws -> Oracle.Step? {
        let authority = pick(Oracle.authorities)
        let isTrusted = cluster.view.state.authorities[authorities[authority].fingerprint] != nil
        let key = pick(Oracle.keys)
        let owner = Oracle.owner(of: key)
        let isOn = pick(0..<3) > 0
        switch pick(0..<100) {
        case 0..<7:
            let keys = Array(Oracle.keys.shuffled(using: &random).prefix(3))
            return apply(
                RevokeTokens(keys.map { .init(id: Self.hash($0).tokenID, expiresAt: nil) }, reason: "list"),
                as: .revokeKeys(keys))
        case 7..<17:
            return apply(
                RevokeToken(tokenID: Self.hash(key).tokenID, expiresAt: nil, reason: "leak"), as: .revokeKey(key))
        case 17..<20: return apply(Revoke(.subject("owner\(owner)", before: nil), reason: nil), as: .revokeOwner(owner))
        case 20..<30:
            let change: any Change =
                isOn ? SuspendSubject("owner\(owner)", reason: nil) : ResumeSubject("owner\(owner)", reason: nil)
            return apply(change, as: .suspend(owner: owner, isOn))
        case 30..<40:
            guard let record = cluster.view.state.namedTokens[Self.hash(key % 3).tokenID] else { return nil }
            var edit = APIKeyEdit(of: record)
            edit.isDisabled = isOn
            return apply(EditAPIKeys([edit]), as: .disable(key: key % 3, isOn))
        case 40..<47:
            let client = Oracle.clients.lowerBound + key % 3
            return apply(
                Revoke(.certificate(fingerprint: clients[client]?.fingerprint ?? ""), reason: nil),
                as: .revokeClient(client))
        case 47..<77 where isTrusted:
            changeStatus(ofClientOf: authority)
            return try importList(of: authority, number: stages.count + 2)
        case 77..<98 where isTrusted:
            let setting = Oracle.Setting.allCases[pick(Oracle.Setting.allCases.indices)]
            let value = setting == .overdue ? 1 : stages.count + 1
            return apply(edit(setting, of: authority, to: value), as: .set(setting, authority: authority, value: value))
        case 98...: return cluster.remove(authorities[authority], isForced: true) ? .removeAuthority(authority) : nil
        default: return nil
        }
    }

    /// A change that the cluster would reject is not logged.
    private mutating func apply(_ change: any Change, as step: Oracle.Step) -> Oracle.Step? {
        var trial = cluster
        guard trial.apply(change) != nil else { return nil }
        cluster = trial
        return step
    }

    /// Often the CA changes nothing, and only signs its next CRL.
    private mutating func changeStatus(ofClientOf authority: Int) {
        let own = Oracle.clients.filter { Oracle.authority(of: $0) == authority }
        let client = own[pick(own.indices)]
        let listed = revoked.union(onHold)
        switch pick(0..<10) {
        case 0: revoked.insert(client)
        case 1..<4: onHold.insert(client)
        case 4..<7: onHold.subtract(own)
        default: break
        }
        bases[authority]?.changed.formUnion(listed.symmetricDifference(revoked.union(onHold)))
    }

    private mutating func importList(of authority: Int, number: Int) throws -> Oracle.Step? {
        let listed = revoked.union(onHold).filter { Oracle.authority(of: $0) == authority }
        let base = pick(0..<2) == 0 ? bases[authority] : nil
        let written = base.map { listed.intersection($0.changed) } ?? listed
        let list = try signers[authority].list(
            number: number, validity: cluster.now...cluster.now + 86_400, revoked: written.intersection(revoked),
            onHold: written.subtracting(revoked), base: base?.number, removed: base?.changed.subtracting(listed) ?? [])
        files[authority] = base == nil ? [list] : [files[authority][0], list]
        if base == nil { bases[authority] = (number, []) }
        guard try cluster.importFile(files[authority], of: authorities[authority]) != nil else { return nil }
        return .importList(authority: authority, listed: listed, number: number)
    }
}
