import HashTreeCollections
package import Raft

extension TrustState {
    package var hasEphemeralToken: Bool { joinTokens.values.contains(where: \.admission.isEphemeral) }

    package func ephemeralVerifiers(of tokenID: String) -> [MemberRecord] {
        members.values.filter { $0.isEphemeral && $0.joinTokenID == tokenID }.sorted { $0.id < $1.id }
    }

    /// Under `serve`, a verifier that has disappeared could accept tokens forever, and could never be forgotten.
    package func stalenessPolicy(of member: MemberID) -> StalenessPolicy {
        let policy: StalenessPolicy = settings.stalenessPolicy
        guard policy == .serve else { return policy }
        return members[member]?.isEphemeral == true || removedMembers[member]?.isEphemeral == true ? .refuse : policy
    }

    /// Nil if the token admits one more verifier.
    package func refusalIfFull(_ token: JoinTokenRecord) -> CommandRefusal? {
        guard token.admission.isEphemeral, let limit = token.admission.replicas,
            ephemeralVerifiers(of: token.id).count >= limit
        else { return nil }
        return CommandRefusal(
            .limitReached,
            "the join token allows \(limit) verifiers at once; stop one, or use a token with a higher --replicas")
    }
}
