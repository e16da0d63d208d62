import HashTreeCollections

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
    /// The same expiry as in the encoded token. A token for ephemeral verifiers has the latest possible time.
    package var expiresAt: Int64 = 0
    /// The secret, encrypted with the cluster's data key, so that administrators can view the token until it is used.
    package var sealedSecret: [UInt8]?
    /// The kind of member that may join with the token, and how many may join.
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
        visit("sealed_secret", &sealedSecret, .blob)
        admission.fields(&visit)
    }

    func checkWhole() throws(CommandRefusal) { try admission.check(memberName) }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    /// A copy without `sealedSecret`. It keeps the hash, so the token can still be used but no longer viewed.
    var withoutSecret: Self {
        var token = self
        token.sealedSecret = nil
        return token
    }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        try step.checkIsUnused(memberName: memberName)
        guard step.state.joinTokens[id] == nil else {
            throw CommandRefusal(.joinTokenExists, "a join token with this id exists")
        }
        guard expiresAt > step.now else {
            throw CommandRefusal(
                .joinTokenExpired, "the join token would be expired already; compare the members' clocks")
        }
        try cancelEarlierToken(in: &step)
        // An expired token is kept as long as there is room, so that its user is told that it expired.
        if step.state.joinTokens.count >= StateLimits.joinTokensMax {
            let now = step.now
            step.removeAll(JoinTokenRecord.self) { $0.expiresAt <= now }
        }
        try step.checkRoom(step.state.joinTokens.count, below: StateLimits.joinTokensMax, "join tokens")
        // If the data key was rotated after the proposer encrypted the secret, only the hash is stored.
        let token = step.canStore(sealedSecret: sealedSecret) ? self : withoutSecret
        step.put(JoinTokenRecord(token: token, createdAt: step.now, createdBy: step.author, trace: step.trace))
        return step.done(id)
    }

    /// Removes an earlier token for the same member name. Rejects the command if that token is for ephemeral verifiers.
    private func cancelEarlierToken(in step: inout Step) throws(CommandRefusal) {
        guard let earlier = step.state.joinToken(forMember: memberName) else { return }
        guard !earlier.admission.isEphemeral else {
            throw CommandRefusal(
                .joinTokenExists,
                "ephemeral verifiers use the join token \(memberName); choose another name, or revoke that token first"
            )
        }
        step.remove(JoinTokenRecord.self, earlier.id)
    }
}
