import Bodies
import Cluster
import Tokens

extension Exchange {
    /// Reports whether every member enforces all changes that this member has applied.
    ///
    /// - Parameter wait: "everywhere" first waits for the other members. Any other value, including nil, does not wait.
    func effect(wait: String? = "everywhere") async -> Body<ChangeEffectFields> {
        let report: Body<RevocationEffectFields> = await RevocationEffect.report(
            id: "", index: member.view.index, waitsEverywhere: wait == "everywhere", at: member)
        return Body {
            $0.effectiveEverywhere = report.effectiveEverywhere
            $0.members = report.members
        }
    }

    /// A view that has every change that was committed before this call.
    func latestView() async throws(Problem) -> TokenView {
        do throws(ProposeError) { try await member.readBarrier() } catch { throw Problem(error) }
        return member.view.tokens
    }
}
