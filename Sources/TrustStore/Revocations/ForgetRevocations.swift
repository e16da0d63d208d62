/// Prunes the revocations of expired tokens. The leader proposes it.
package struct ForgetRevocations: AppliedChange {
    static let kind = ChangeKind("forget_revocations", event: "revocations-forgotten")
    var facts: ChangeFacts { .removal }

    /// How far a member's clock may be behind the last timestamp that it applied. See `TokenClock` in Tokens.
    static let endedSecondsMin: Int64 = 60

    package var tokenIDs: [String] = []

    init() {}

    package init(tokenIDs: [String]) { self.tokenIDs = tokenIDs }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("token_ids", &tokenIDs, .keys(1...RevokeTokens.countMax), max: RevokeTokens.countMax)
    }

    func summarize(to writer: inout RecordWriter) { writer.putTokenIDs(tokenIDs) }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations") }

    /// Removes a revocation only if the token has expired on every member that has applied this entry, allowing for
    /// `endedSecondsMin` of clock skew. Other IDs are ignored, so a delayed retry is harmless.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for id in tokenIDs {
            guard let record = step.state.revokedTokens[id], let expiresAt = record.expiresAt else { continue }
            let hasExpiredEverywhere: Bool = expiresAt < step.now - Self.endedSecondsMin
            guard hasExpiredEverywhere else { continue }
            step.remove(record)
            if step.state.roleID(ofRevokedToken: id) != nil { step.remove(RoleRevocationRecord.self, id) }
        }
        return step.done("")
    }
}
