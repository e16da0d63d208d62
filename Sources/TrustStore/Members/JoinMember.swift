import HashTreeCollections
package import Raft

/// Creates a join token with an expiry. It lets one machine join under a given name, or several machines under names
/// derived from that name.
package struct AddJoinToken: AppliedChange {
    static let kind = ChangeKind("add_join_token", event: "cluster-token-created")
    var facts: ChangeFacts { .neutral }
    var recordsTrace: Bool { true }

    package var id = ""
    package var memberName = ""
    /// SHA-256 of the secret, 32 bytes.
    package var secretHash: [UInt8] = []
    /// The same expiry as in the encoded token.
    package var expiresAt: Int64 = 0
    /// The secret, encrypted with the cluster's data key, so that administrators can view the token until it is used.
    package var sealedSecret: [UInt8]?
    package var admission = Admission()

    init() {}

    package init(
        id: String, memberName: String, secretHash: [UInt8], expiresAt: Int64, sealedSecret: [UInt8]? = nil,
        admission: Admission = Admission()
    ) {
        self.admission = admission
        self.id = id
        self.memberName = memberName
        self.secretHash = secretHash
        self.expiresAt = expiresAt
        self.sealedSecret = sealedSecret
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key)
        visit("member_name", &memberName, .memberName, shown: true)
        visit("secret_hash", &secretHash, .hash)
        visit("expires_at", &expiresAt, .time, shown: true)
        visit("sealed_secret", &sealedSecret, .blob, since: 2)
        admission.fields(&visit)
    }

    func checkWhole() throws(CommandRefusal) { try admission.check(memberName) }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    /// False if the secret was encrypted with a previous data key. The token then cannot be displayed, but is still
    /// valid.
    private func isSealed(in step: Step) -> Bool {
        sealedSecret?.starts(with: step.state.cluster?.dataKeyID ?? []) ?? true
    }

    var withoutSecret: Self {
        var token = self
        token.sealedSecret = nil
        return token
    }

    /// Cancels an earlier token for the same member name.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.member(named: memberName) == nil else {
            throw CommandRefusal(.memberNameTaken, "The cluster already has a member with name: \(memberName)")
        }
        guard step.state.joinTokens[id] == nil else {
            throw CommandRefusal(.joinTokenExists, "a join token with this id exists")
        }
        guard expiresAt > step.now else {
            throw CommandRefusal(
                .joinTokenExpired, "the join token would be expired already; compare the members' clocks")
        }
        if let older = step.state.joinToken(forMember: memberName) {
            guard !older.admission.isEphemeral else {
                throw CommandRefusal(
                    .joinTokenExists,
                    "ephemeral verifiers use the join token \(memberName); choose another name, or revoke that token first"
                )
            }
            step.remove(JoinTokenRecord.self, older.id)
        }
        // An expired token is kept as long as there is room, so that its user is told that it expired.
        if step.state.joinTokens.count >= StateLimits.joinTokensMax {
            let now = step.now
            step.removeAll(JoinTokenRecord.self) { $0.expiresAt <= now }
        }
        try step.checkRoom(step.state.joinTokens.count, below: StateLimits.joinTokensMax, "join tokens")
        step.put(
            JoinTokenRecord(
                token: isSealed(in: step) ? self : withoutSecret, createdAt: step.now, createdBy: step.author,
                trace: step.trace))
        return step.done(id)
    }
}

package struct JoinTokenRecord: Sendable, Equatable {
    var token = AddJoinToken()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()

    package var id: String { token.id }
    package var memberName: String { token.memberName }
    package var secretHash: [UInt8] { token.secretHash }
    package var expiresAt: Int64 { token.expiresAt }
    package var sealedSecret: [UInt8]? { token.sealedSecret }
    package var admission: Admission { token.admission }

    /// The name of a machine that joins with this token.
    package func name(of member: MemberID) -> String { admission.name(of: member, after: memberName) }

    var withoutSecret: Self {
        var record = self
        record.token = token.withoutSecret
        return record
    }
}

extension JoinTokenRecord: TableRow {
    static let collection = StateCollection("join_tokens")
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &token.id)
        visit("member_name", &token.memberName)
        visit("secret_hash", &token.secretHash)
        visit("expires_at", &token.expiresAt)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("sealed_secret", &token.sealedSecret)
        token.admission.fields(&visit)
    }
}

package struct RemoveJoinToken: AppliedChange {
    static let kind = ChangeKind("remove_join_token", event: "cluster-token-deleted")
    var facts: ChangeFacts { .removal }

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key) }

    func repetition(in state: TrustState) -> Repetition {
        state.joinTokens[id]?.admission.isEphemeral == true ? Repetition(changes: [self]) : .implied
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.joinTokens[id] != nil else { throw JoinMember.unknownToken }
        step.remove(JoinTokenRecord.self, id)
        for member in step.state.ephemeralVerifiers(of: id) { step.remove(ephemeral: member) }
        return step.done(id)
    }
}

/// The identity that a member presents when it bootstraps or joins a cluster.
package struct NewMember: Sendable, Equatable, Record {
    package var id = MemberID(high: 0, low: 0)
    package var name = ""
    package var addresses: [String] = []
    /// SPKI.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    package var featureLevel = TrustState.featureLevel

    init() {}

    package init(
        id: MemberID, name: String, addresses: [String], publicKey: [UInt8], certificate: [UInt8],
        featureLevel: Int64 = TrustState.featureLevel
    ) {
        self.id = id
        self.name = name
        self.addresses = addresses
        self.publicKey = publicKey
        self.certificate = certificate
        self.featureLevel = featureLevel
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, shown: "member")
        visit("name", &name, .memberName, shown: "member_name")
        visit("addresses", &addresses, .addresses, shown: true)
        visit("public_key", &publicKey, .blob)
        visit("certificate", &certificate, .blob)
        visit("feature_level", &featureLevel, .range(TrustState.firstFeatureLevel...StateLimits.featureLevelMax))
    }
}

/// Redeems a join token. One log entry consumes the token and adds the member, so a failed join leaves nothing behind.
package struct JoinMember: AppliedChange {
    static let kind = ChangeKind("join_member", event: "cluster-member-added")
    var facts: ChangeFacts { ChangeFacts(access: .kept, trust: .added) }

    package var tokenID = ""
    /// The SHA-256 of the secret that the joining machine presented, 32 bytes. The plaintext secret never enters the
    /// log.
    package var secretHash: [UInt8] = []
    package var member = NewMember()

    init() {}

    package init(tokenID: String, secretHash: [UInt8], member: NewMember) {
        self.tokenID = tokenID
        self.secretHash = secretHash
        self.member = member
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_id", &tokenID, .key)
        visit("secret_hash", &secretHash, .hash)
        visit("member", &member)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/members", member.name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let state = step.state
        // A machine that missed the response retries after its token is consumed. It is recognized by its key, which no
        // other machine has.
        if let known = state.members[member.id], known.publicKey == member.publicKey {
            return CommandResult(id: known.id.description, index: known.joinedIndex)
        }
        guard !state.removedMembers.values.contains(where: { $0.id == member.id || $0.publicKey == member.publicKey })
        else {
            throw CommandRefusal(
                .memberRemoved, "this member was removed from the cluster; empty its directory, and join with a new key"
            )
        }
        var token = try checkedToken(step)
        guard member.featureLevel >= state.featureLevel else {
            throw CommandRefusal(
                .memberTooOld,
                "the joining member's version knows feature level \(member.featureLevel), the cluster is at \(state.featureLevel); install the cluster's version there"
            )
        }
        try checkIsNew(in: state)
        try step.checkRoom(state.members.count, below: StateLimits.membersMax, "members")
        if token.admission.isEphemeral {
            if let refusal = state.refusalIfFull(token) { throw refusal }
        } else if let left = token.admission.replicas, left > 1 {
            token.token.admission.replicas = left - 1
            step.put(token)
        } else {
            step.remove(JoinTokenRecord.self, tokenID)
        }
        var record = MemberRecord(member, joinedAt: step.now, joinedIndex: step.index, joinTokenID: tokenID)
        token.admission.restrict(&record)
        // A verifier gets no secret, but it receives all records. An ephemeral one ends with its token.
        if !record.isVerifier || state.supports(.verifierTraces), !record.isEphemeral { record.trace = token.trace }
        if !record.isVerifier, state.supports(.trustChangeRecords) {
            step.store(
                TrustChangeRecord(kind: .member, id: member.id.description, name: member.name, trace: token.trace))
        }
        step.put(record)
        return step.done(member.id.description)
    }

    /// Checks the name and the secret together, and the expiry after them. A caller without the secret thus learns
    /// nothing about the token.
    private func checkedToken(_ step: Step) throws(CommandRefusal) -> JoinTokenRecord {
        guard let token = step.state.joinTokens[tokenID] else {
            guard step.state.members.values.contains(where: { $0.joinTokenID == tokenID }) else {
                throw Self.unknownToken
            }
            throw CommandRefusal(.joinTokenUsed, "the join token was used by another machine; make a new one")
        }
        let isSecretRight = Step.isEqual(token.secretHash, secretHash)
        guard isSecretRight, token.name(of: member.id) == member.name else {
            throw CommandRefusal(.joinTokenMismatch, "the join token's name or secret does not match")
        }
        guard token.expiresAt > step.now else {
            throw CommandRefusal(.joinTokenExpired, "the join token has expired; make a new one")
        }
        return token
    }

    private func checkIsNew(in state: TrustState) throws(CommandRefusal) {
        guard state.members[member.id] == nil else {
            throw CommandRefusal(.memberIDTaken, "a member with this id exists and has another key")
        }
        guard state.member(publicKey: member.publicKey) == nil else {
            throw CommandRefusal(.memberKeyTaken, "a member with this key exists under another id")
        }
        guard state.member(named: member.name) == nil else {
            throw CommandRefusal(.memberNameTaken, "The cluster already has a member with name: \(member.name)")
        }
    }

    static let unknownToken = CommandRefusal(
        .joinTokenUnknown, "no such join token: it was never made, or was revoked or replaced")
}
