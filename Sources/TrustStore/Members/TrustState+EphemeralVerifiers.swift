import HashTreeCollections
package import Raft

extension TrustState {
    package var hasEphemeralToken: Bool { joinTokens.values.contains(where: \.admission.isEphemeral) }

    /// The ephemeral verifiers that joined with this token, sorted by ID.
    package func ephemeralVerifiers(of tokenID: String) -> [MemberRecord] {
        members.values.filter { $0.isEphemeral && $0.joinTokenID == tokenID }.sorted { $0.id < $1.id }
    }

    /// The policy that applies to this member. An ephemeral verifier uses `refuse` instead of `serve`. Under `serve`,
    /// a verifier that has disappeared could accept tokens forever, and could never be forgotten.
    package func stalenessPolicy(of member: MemberID) -> StalenessPolicy {
        let policy: StalenessPolicy = settings.stalenessPolicy
        guard policy == .serve else { return policy }
        let isEphemeral = members[member]?.isEphemeral == true || removedMembers[member]?.isEphemeral == true
        return isEphemeral ? .refuse : policy
    }

    /// The refusal for a token that already has as many ephemeral verifiers as it allows. Nil if it admits one more.
    package func refusalIfFull(_ token: JoinTokenRecord) -> CommandRefusal? {
        guard token.admission.isEphemeral, let limit = token.admission.replicas else { return nil }
        guard ephemeralVerifiers(of: token.id).count >= limit else { return nil }
        return CommandRefusal(
            .limitReached,
            "the join token allows \(limit) verifiers at once; stop one, or use a token with a higher --replicas")
    }
}
