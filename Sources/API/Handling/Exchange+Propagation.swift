import Bodies
import Cluster
import Tokens

extension Exchange {
    /// Reports whether every member enforces all changes that this member has applied.
    ///
    /// - Parameter bodyWait: The field `wait` of the body, if the route has one.
    func effect(wait bodyWait: String? = nil, default usual: PropagationWait) async -> Body<ChangeEffectFields> {
        let report: Body<RevocationEffectFields> = await RevocationEffect.report(
            id: "", index: member.view.index, wait: wait(inBody: bodyWait, default: usual), at: member)
        return Body {
            $0.effectiveEverywhere = report.effectiveEverywhere
            $0.members = report.members
        }
    }

    /// The query overrides the body.
    func wait(inBody text: String?, default usual: PropagationWait) -> PropagationWait {
        query.wait ?? text.flatMap(PropagationWait.init) ?? usual
    }

    /// A view that has every change that was committed before this call.
    func latestView() async throws(Problem) -> TokenView {
        do throws(ProposeError) { try await member.readBarrier() } catch { throw Problem(error) }
        return member.view.tokens
    }
}

extension QueryParameters {
    /// Nil if the parameter is absent or invalid. An error would leave the access that the request removes.
    var wait: PropagationWait? {
        if isGiven("wait", as: "everywhere") { return .everywhere }
        return (try? value("wait")).flatMap(PropagationWait.init)
    }
}
