import HashTreeCollections
import Raft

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
