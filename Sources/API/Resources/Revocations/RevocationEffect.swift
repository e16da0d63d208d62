import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Raft
import Tokens
import TrustStore

/// The part of a response that says whether every member enforces a revocation.
enum RevocationEffect {
    static func report(id: String, index: LogIndex, waitsEverywhere: Bool, at member: Member) async -> Body<
        RevocationEffectFields
    > {
        var answer = Body<RevocationEffectFields> {
            ($0.id, $0.index, $0.effectiveEverywhere) = (id, Int64(clamping: index.rawValue), false)
        }
        guard waitsEverywhere else {
            // Other members have rarely reported a new entry yet, and collecting their reports would delay the response.
            guard member.view.tokens.state.members.count == 1 else { return answer }
            answer.effectiveEverywhere = await member.effectsByNow(of: index).allSatisfy(\.isCertain)
            return answer
        }
        do throws(ProposeError) {
            let effects = try await member.untilEverywhere(index)
            answer.effectiveEverywhere = effects.allSatisfy(\.isCertain)
            answer.members = effects.map { effect in
                Body { ($0.name, $0.reason) = (effect.member, effect.standing.rawValue) }
            }
        } catch {
            // The revocation is committed. Only the wait could not be finished.
            answer.members = []
        }
        return answer
    }
}

extension Exchange {
    /// Whether every member enforces all changes that this member has applied.
    func effect(wait: String? = "everywhere") async -> Body<ChangeEffectFields> {
        let report: Body<RevocationEffectFields> = await RevocationEffect.report(
            id: "", index: member.view.index, waitsEverywhere: wait == "everywhere", at: member)
        return Body { ($0.effectiveEverywhere, $0.members) = (report.effectiveEverywhere, report.members) }
    }

    /// A view that has every change that was committed before this call.
    func latestView() async throws(Problem) -> TokenView {
        do throws(ProposeError) { try await member.readBarrier() } catch { throw Problem(error) }
        return member.view.tokens
    }
}
