import Cluster
import Tokens
import TrustStore

extension Exchange {
    /// Records the person who signs in with this token, if anything has changed or a day has begun.
    ///
    /// Throws if new details cannot be stored, because a revocation by the address would then miss the session.
    func noteSignIn(with token: VerifiedToken) async throws(ProposeError) {
        guard state.supports(.people), let person: PersonRecord = token.person(at: member.time.roughSeconds) else {
            return
        }
        let change = NoteSignIn(person)
        guard change.isNews(in: state) else { return }
        do throws(ProposeError) {
            _ = try await member.propose(change, by: Actor(id: person.subject, method: "token", address: actor.address))
        } catch {
            if change.changesDetails(in: state) { throw error }
        }
    }
}

extension Caller {
    /// The token with which the caller authenticated.
    var presentedToken: VerifiedToken? {
        switch self {
        case .token(let token), .certificate(_, let token?): token
        case .roleHolder(let holder, _): holder.presentedToken
        default: nil
        }
    }
}
