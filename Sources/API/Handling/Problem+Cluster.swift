import Bodies
import Cluster
import Crypto
import HTTPTypes
import JOSE
import Tokens
import TrustStore

/// Which answer each failure of the layers below becomes. The switches have no default: a new case
/// must choose its answer.
extension Problem {
    init(_ error: ProposeError) {
        switch error {
        case .noLeader:
            self = .unavailable(.noLeader, "no leader responded in time, and nothing was changed; retry on any member")
        case .clockUnsure:
            self = .unavailable(.clockUnsure, "the cluster cannot determine the time to timestamp this change, so nothing was changed; run `credence doctor` to find the wrong clock")
        case .outcomeUnknown(let storageTrouble):
            self = .unavailable(
                .outcomeUnknown, "the leader did not respond in time, so the change may or may not have been applied; check before you repeat it, "
                    + "unless you call the API and send the same Idempotency-Key"
                    + (storageTrouble.map { "; this member cannot write to its disk: \($0)" } ?? ""))
        case .refused(let refusal):
            self.init(refusal)
        case .notApplied(let wanted, let applied):
            self = .unavailable(
                .notApplied, "this member has applied the log up to index \(applied), but the request requires index \(wanted); try again, or try another member")
        case .busy:
            self = .unavailable(.busy, "too many writes are queued on this member, and nothing was changed; try again")
        case .tooLarge:
            self = .badRequest("the change exceeds the maximum size of a Raft log entry")
        case .notUnderstoodByLeader:
            self = .unavailable(
                .notUnderstood, "the leader runs an older version that does not support this change; upgrade the leader", retryAfterSeconds: 30)
        case .featureLevel(let needed, let behind):
            self = .conflict(
                "this operation requires feature level \(needed), which not every member supports: \(behind.joined(separator: ", ")); upgrade "
                    + "those members, or restart them without --hold-feature-level, and the cluster raises its level automatically")
        case .halted(let reason):
            self = .unavailable(.halted, "this member has stopped replicating: \(reason)", retryAfterSeconds: 30)
        case .storageUnavailable(let reason):
            self = .unavailable(.storageUnavailable, "\(reason); nothing was changed", retryAfterSeconds: 5)
        case .cancelled:
            self = .unavailable(.cancelled, "the client disconnected")
        case .stopping:
            self = .unavailable(.stopping, "this member is shutting down; try another member")
        case .keyUnavailable(let reason):
            self = .unavailable(.keyUnavailable, "\(reason)", retryAfterSeconds: 30)
        }
    }

    init(_ error: RevocationListFetchError) {
        switch error {
        case .noAuthority: self = .notFound("Authority not found")
        case .noURL: self = .conflict("the authority has no crl_url; set one with PATCH (`credence authority edit --crl-url`)")
        case .underWay: self = .conflict("\(error) on this member; try again when that fetch has finished")
        case .noThread: self = .unavailable(.busy, "\(error)")
        case .notCommitted(.refused), .server, .authorityUnreadable, .unfit, .notComplete, .notDelta, .refused:
            self = Problem(.badGateway, "crl_fetch_failed: \(error)").with(ErrorCode(rawValue: "crl_fetch_failed"))
        case .notCommitted(let obstacle): self.init(obstacle)
        }
    }

    init(_ error: TransferError) {
        switch error {
        case .noLeader: self = .unavailable(.noLeader, "the cluster has no leader right now, so leadership cannot be transferred; try again")
        case .unknownMember(let name): self = .notFound("the cluster has no member named \(name)")
        case .notVoter(let name): self = .conflict("\(name) is a replica; only a voter can become the leader")
        case .alreadyLeader(let name): self = .conflict("\(name) is already the leader")
        case .silent(let name): self = .conflict("\(name) is unreachable; check `credence cluster status`")
        case .nobodyToTakeOver: self = .conflict("no other voter is reachable, so leadership cannot be transferred; check `credence cluster status`")
        case .notTakenOver:
            self = .unavailable(.notTakenOver, "the leadership transfer timed out, and the leader has not changed; try again")
        case .halted(let reason): self = .unavailable(.halted, "this member has stopped replicating: \(reason)", retryAfterSeconds: 30)
        case .stopping: self = .unavailable(.stopping, "this member is shutting down; try another member")
        }
    }

    init(_ error: RemovalError) {
        switch error {
        case .unknownMember: self = .unknownMember
        case .quorumAtRisk(let reason):
            self = .conflict(reason)
            // Of whom this member reaches; no leader knows that better.
            isNewest = true
        case .notCommitted(let error): self.init(error)
        case .takenBack(let name): self = .conflict("the removal of \(name) was cancelled before it finished")
        case .underWay(let name):
            self = .unavailable(
                .removing, "the removal of \(name) has started, and the leader will finish it automatically; check `credence cluster status`", retryAfterSeconds: 5)
        }
    }

    init(_ error: HealError) {
        switch error {
        case .notRunning: self = .unavailable(withoutCode: "this member has stopped replicating; restart it, or remove it and join it again")
        case .nobodyToHealFrom: self = .conflict("there is no other voter to heal this member from")
        case .leads:
            self = .conflict("the leader cannot heal from itself; run `credence cluster transfer` first, then try again")
        }
    }

    init(_ error: AuditError) {
        switch error {
        case .unreadable(let reason): self = Problem(.internalServerError, "cannot read the audit log: \(reason)")
        case .busy: self = .unavailable(.busy, "this member is handling too many list requests; try again")
        case .stopping: self = .unavailable(.stopping, "this member is shutting down; try another member")
        }
    }

    init(_ failure: BackupFailure) {
        switch failure {
        case .busy: self = .unavailable(.busy, "this member is already creating or sending a backup; try again when it has finished, or try another member", retryAfterSeconds: 10)
        case .passphraseRequired:
            self = .conflict(
                "the backup needs a passphrase to protect its encryption key, and this member's keystore has none. Provide one (--snapshot-passphrase-file, or POST "
                    + "{\"passphrase\": ...}), or store the key in plaintext (--key-in-clear, or ?data_key=clear), which gives every key of the cluster to anyone who can read the file")
        case .passphraseUnusable: self = .field("passphrase", "must be 1 to \(Scrypt.passphraseBytesMax) bytes long")
        case .notFounded: self = .unavailable(withoutCode: "this member has not received the cluster's state yet; try again, or try another member")
        case .outOfService(let reason): self = .conflict("cannot back up a member that is out of service (\(reason)); try another member")
        case .unavailable(let reason): self = .unavailable(withoutCode: "cannot create the backup: \(reason)", retryAfterSeconds: 10)
        case .stopping: self = .unavailable(.stopping, "this member is shutting down; try another member")
        }
    }

    init(_ failure: MintFailure) {
        switch failure {
        case .request(let error): self.init(error)
        case .log(let error): self.init(error)
        case .memberStale: self = .memberStale
        case .clockUnsure: self = .clockUnsure
        }
    }

    init(_ error: MintError) {
        switch error {
        case .invalid(let field): self.init(field)
        case .tooLarge, .traceTooLong: self = .badRequest("\(error)")
        case .noActiveKey: self = .conflict("\(error); create one with POST /1.0/keys")
        case .roleForbids(let message): self = Problem(roleRefusal: message)
        case .dead: self = .conflict("\(error)")
        case .noCluster, .signingFailed: self = .unavailable(withoutCode: "\(error)")
        // The text of this error already begins with the code.
        case .logAhead: self = .unavailable(withoutCode: "\(error)").with(.clockUnsure)
        }
    }

    init(_ refusal: CommandRefusal) {
        self = refusal.code == .roleForbids ? Problem(roleRefusal: refusal.message) : Problem(refusal.code.status, RefusalWording.text(for: refusal))
        code = ErrorCode(rawValue: refusal.code.rawValue)
        isNewest = true
    }

    /// Whether a change was refused because a table has no room for it.
    var isAboutCapacity: Bool {
        [RefusalCode.limitReached, .roleShareFull, .roleReserveReached].contains { $0.rawValue == code?.rawValue }
    }

    init(_ error: JSONFieldError) {
        self = .badRequest(error.message)
    }

    init(_ error: JSONError) {
        self = .badRequest("the body is not valid JSON: \(error)")
    }

    /// For rules that a handler checks itself, in the words of `JSONFieldError`.
    static func field(_ name: String, _ rule: String) -> Problem {
        Problem(JSONFieldError(field: name, rule))
    }
}

extension Body {
    /// The response to a request whose field breaks a rule that its declaration cannot state.
    func problem(_ field: KeyPath<Declaration, some NamedField>, _ rule: String) -> Problem { Problem(invalid(field, rule)) }
}

extension RefusalCode {
    fileprivate var status: HTTPResponse.Status {
        switch self {
        case .invalid, .memberNameInvalid, .memberIsLast, .revocationListOlder, .signingKeyTooEarly, .requestTooOld, .exchangeNeedsAudiences: .badRequest
        case .joinTokenUnknown, .joinTokenUsed, .joinTokenExpired, .joinTokenMismatch, .addTokenUnknown, .addTokenExpired, .roleForbids: .forbidden
        case .certificateChanged, .memberChanged, .settingsChanged, .versionChanged, .roleChanged: .preconditionFailed
        case .roleShareFull, .roleReserveReached, .revocationsFull: .conflict
        case .certificateSuperseded: .conflict
        case .apiKeyUnknown: .notFound
        case .apiKeyEnded, .apiKeyTraceFull, .apiKeyRevoked, .apiKeySubjectRevoked, .apiKeyLifetime, .overlapsFull: .conflict
        case .memberTooOld, .memberRole, .memberRemoved, .dataKeyChanged, .authorityOverlaps, .issuerChanged: .conflict
        case .memberUnknown, .signingKeyUnknown, .namedTokenUnknown, .certificateUnknown, .revocationUnknown, .importedKeyUnknown,
            .authorityUnknown, .clientUnknown, .issuerUnknown, .issuerRuleUnknown, .roleUnknown: .notFound
        case .clusterExists, .clusterNotFounded, .requestReused, .limitReached, .memberNameTaken, .memberIDTaken,
            .memberKeyTaken, .joinTokenExists, .signingKeyExists, .signingKeyState, .namedTokenExists,
            .certificateExists, .certificateRevoked, .addTokenExists, .authorityExists, .revocationListUnknown, .revocationFinal, .clientExists, .clientNameTaken, .issuerExists, .issuerRuleExists, .roleExists, .secretRevoked:
            .conflict
        }
    }
}
