/// Allows changes of this feature level in the log. The leader proposes it once every member's binary supports the
/// level.
package struct RaiseFeatureLevel: AppliedChange {
    static let kind = ChangeKind(
        "raise_feature_level", event: "cluster-feature-level-raised", since: TrustState.firstFeatureLevel)
    var facts: ChangeFacts { .neutral }

    package private(set) var level: Int64 = 0

    init() {}

    package init(_ level: Int64) { self.level = level }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("level", &level, .range(TrustState.firstFeatureLevel...StateLimits.featureLevelMax), shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard level > step.state.featureLevel else {
            throw .invalid("level", "must be above \(step.state.featureLevel), where the cluster is")
        }
        if !step.state.follows(.issuanceTraces), level >= ReplayRule.issuanceTraces.level {
            step.beginTracing()
        }
        if !step.state.follows(.trustChangeRecords), level >= ReplayRule.trustChangeRecords.level {
            step.beginRecordingTrustChanges()
        }
        if !step.state.follows(.servingRemovedMembers), level >= ReplayRule.servingRemovedMembers.level {
            step.noteServingMembers()
        }
        if !step.state.supports(.namedAccess), level >= Feature.namedAccess.level {
            step.listAudiencesOfClients()
            step.expireCachedGrants()
        }
        if !step.state.supports(.people), level >= Feature.people.level {
            step.beginAttributingTokens()
        }
        step.putMeta { $0.featureLevel = level }
        return step.done(String(level))
    }
}
