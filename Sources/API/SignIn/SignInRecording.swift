import Cluster
import Tokens
import TrustStore

enum SignInRecording {
    /// Records the person who signs in with this token, if anything has changed or a day has begun.
    ///
    /// Throws if new details cannot be stored, because a revocation by the address would then miss the session.
    static func note(_ token: VerifiedToken, in exchange: Exchange) async throws(ProposeError) {
        let state: TrustState = exchange.state
        guard state.supports(.people), let person: PersonRecord = token.person(at: exchange.member.time.roughSeconds)
        else {
            return
        }
        let change = NoteSignIn(person)
        guard change.isNews(in: state) else { return }
        do throws(ProposeError) {
            _ = try await exchange.member.propose(
                change, by: Actor(id: person.subject, method: "token", address: exchange.actor.address))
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
