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
        // A machine that missed the response retries after its token is consumed. It is recognized by its key, which no
        // other machine has.
        if let existing = step.state.members[member.id], existing.publicKey == member.publicKey {
            return CommandResult(id: existing.id.description, index: existing.joinedIndex)
        }
        try checkWasNotRemoved(in: step.state)
        let token = try checkedToken(step)
        try checkFeatureLevel(in: step.state)
        try checkIsNew(in: step)
        try step.checkRoom(step.state.members.count, below: StateLimits.membersMax, "members")
        try consume(token, in: &step)
        addMember(admittedBy: token, in: &step)
        return step.done(member.id.description)
    }

    private func checkWasNotRemoved(in state: TrustState) throws(CommandRefusal) {
        let wasRemoved = state.removedMembers.values.contains { $0.id == member.id || $0.publicKey == member.publicKey }
        guard !wasRemoved else {
            throw CommandRefusal(
                .memberRemoved, "this member was removed from the cluster; empty its directory, and join with a new key"
            )
        }
    }

    /// Checks the name and the secret together, and the expiry after them. A caller without the secret thus learns
    /// nothing about the token.
    private func checkedToken(_ step: Step) throws(CommandRefusal) -> JoinTokenRecord {
        guard let token = step.state.joinTokens[tokenID] else {
            let wasUsed = step.state.members.values.contains { $0.joinTokenID == tokenID }
            guard wasUsed else { throw Self.unknownToken }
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

    private func checkFeatureLevel(in state: TrustState) throws(CommandRefusal) {
        guard member.featureLevel >= state.featureLevel else {
            throw CommandRefusal(
                .memberTooOld,
                "the joining member's version knows feature level \(member.featureLevel), the cluster is at \(state.featureLevel); install the cluster's version there"
            )
        }
    }

    private func checkIsNew(in step: Step) throws(CommandRefusal) {
        guard step.state.members[member.id] == nil else {
            throw CommandRefusal(.memberIDTaken, "a member with this id exists and has another key")
        }
        guard step.state.member(publicKey: member.publicKey) == nil else {
            throw CommandRefusal(.memberKeyTaken, "a member with this key exists under another id")
        }
        try step.checkIsUnused(memberName: member.name)
    }

    /// Counts one use of the token, and removes the token after its last use. A token for ephemeral verifiers is never
    /// used up. The command is rejected if that token already has as many verifiers as it allows.
    private func consume(_ token: JoinTokenRecord, in step: inout Step) throws(CommandRefusal) {
        if token.admission.isEphemeral {
            if let refusal = step.state.refusalIfFull(token) { throw refusal }
        } else if let usesLeft = token.admission.replicas, usesLeft > 1 {
            var record = token
            record.token.admission.replicas = usesLeft - 1
            step.put(record)
        } else {
            step.remove(JoinTokenRecord.self, tokenID)
        }
    }

    private func addMember(admittedBy token: JoinTokenRecord, in step: inout Step) {
        var record = MemberRecord(member, joinedAt: step.now, joinedIndex: step.index, joinTokenID: tokenID)
        // The token decides whether the member is a replica, a verifier or an ephemeral verifier.
        token.admission.restrict(&record)
        // A verifier gets no secret, but it receives all records, so it is traced too. An ephemeral verifier needs no
        // trace, because it is removed with its token.
        let supportsTrace = !record.isVerifier || step.state.follows(.verifierTraces)
        if supportsTrace, !record.isEphemeral { record.trace = token.trace }
        if step.state.follows(.previousVerifiers) {
            let previous: RemovedMemberRecord? = step.closePreviousMembers(named: member.name)
            if let previous, token.isForFollowing { record.trace = previous.trace }
        }
        if !record.isVerifier, step.state.follows(.trustChangeRecords) {
            step.store(
                TrustChangeRecord(kind: .member, id: member.id.description, name: member.name, trace: token.trace))
        }
        step.put(record)
    }

    static let unknownToken = CommandRefusal(
        .joinTokenUnknown, "no such join token: it was never made, or was revoked or replaced")
}
