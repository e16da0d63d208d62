/// Activates the staged CRLs of several trusted CAs together.
///
/// Once one CA of a chain has a CRL, every other one needs a CRL too. Their first CRLs must therefore take effect with
/// one log entry.
package struct ActivateRevocationLists: AppliedChange {
    static let kind: ChangeKind = ChangeKind(
        "activate_revocation_lists", event: "crls-activated", since: Feature.lastingRevocations.level)
    var facts: ChangeFacts { .neutral }

    /// The fingerprints under which the CRLs are staged.
    var authorities: [String] = []

    init() {}

    package init(authorities: [String]) { self.authorities = authorities }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("authorities", &authorities, shown: true, max: StateLimits.authoritiesMax)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for fingerprint in authorities {
            step.activateStagedLists(ofAuthority: try step.authority(fingerprint).fingerprint)
        }
        return step.done("")
    }
}
