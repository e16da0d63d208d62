/// Describes each result of `TokenRules` in words, including the values that were compared.
///
/// `TokenRules` reports each check to `hear`, which adds one step to `walk`. The wording of each step is in an extension.
struct RuleWords: CheckListener {
    let token: VerifiedToken
    var walk: ExplainerWalk

    var view: TokenView { walk.view }

    /// Always returns true, so that the remaining checks run even after one has failed.
    ///
    /// - Parameter fault: nil if the check passed.
    mutating func hear(_ check: Explanation.Check, _ fault: TokenFault?) -> Bool {
        switch check {
        case .issuer: tellOrigin(fault)
        case .times: tellTimes(fault)
        case .revocation: tellRevocation(fault)
        case .role: RoleExplanation.addStep(for: token, to: &walk)
        case .binding: tellBinding(fault)
        case .audience: tellAudience(fault)
        case .scope: tellScope(fault)
        case .project: tellProject(fault)
        case .size, .form, .header, .algorithm, .key, .signature, .claims, .freshness: break
        }
        return true
    }

    /// Records a failed step with the rejection reason that corresponds to the fault.
    mutating func fail(_ check: Explanation.Check, _ fault: TokenFault, _ detail: String, hint: String? = nil) {
        walk.fail(check, fault.reason, detail, hint: hint)
    }

}
