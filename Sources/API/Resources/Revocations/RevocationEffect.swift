import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// The part of a response that says whether every member enforces a revocation.
enum RevocationEffect {
    static func report(
        id: String, index: LogIndex, wait: PropagationWait, at member: Member
    ) async -> Body<RevocationEffectFields> {
        var answer = Body<RevocationEffectFields> {
            $0.id = id
            $0.index = Int64(clamping: index.rawValue)
            $0.effectiveEverywhere = false
        }
        guard wait != .committed else {
            // Other members have rarely reported a new entry yet, and collecting their reports would delay the response.
            guard member.view.tokens.state.members.count == 1 else { return answer }
            answer.effectiveEverywhere = await member.effectsByNow(of: index).allSatisfy(\.isCertain)
            return answer
        }
        do throws(ProposeError) {
            let limit: Duration? = if case .atMost(let limit) = wait { limit } else { nil }
            let effects = try await member.untilEverywhere(index, limit: limit)
            answer.effectiveEverywhere = effects.allSatisfy(\.isCertain)
            answer.members = effects.map { effect in
                Body {
                    $0.name = effect.member
                    $0.reason = effect.standing.rawValue
                }
            }
        } catch {
            // The revocation is committed. Only the wait could not be finished.
            answer.members = []
        }
        return answer
    }
}
