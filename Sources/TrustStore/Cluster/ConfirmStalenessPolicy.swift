package import Raft

/// Records that every member has applied the end of the staleness policy `serve`.
///
/// A later leader may have no report of a member that it removes, and would have to assume that the member still serves.
package struct ConfirmStalenessPolicy: AppliedChange {
    static let kind = ChangeKind(
        "confirm_staleness_policy", event: "staleness-policy-confirmed")
    var facts: ChangeFacts { .neutral }

    /// The entry that ended the policy. The change has no effect if the policy has ended again since.
    private var index: LogIndex = .zero

    init() {}

    package init(endedAt index: LogIndex) { self.index = index }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("index", &index, shown: true) }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/settings") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster: ClusterRecord = try step.cluster()
        if cluster.servedUntil == index {
            cluster.servedUntil = .zero
            step.put(cluster)
        }
        return step.done("")
    }
}
