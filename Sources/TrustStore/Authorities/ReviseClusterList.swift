/// Changes the entries of the cluster's CRL, and publishes the result. The log has only the changed entries and the
/// signature.
package struct ReviseClusterList: AppliedChange {
    static let kind: ChangeKind = ChangeKind(
        "revise_cluster_list", event: "crl-published")
    var facts: ChangeFacts { .neutral }

    /// The most entries that one revision adds or removes. They fit in a log entry together with two signatures.
    package static let changesMax: Int = 2_500

    var removed: [ClusterListEntry] = []
    var added: [ClusterListEntry] = []
    /// The CRL to publish, or nil if the entries are only stored. Members serve a whole CRL from below feature level 6
    /// until enough entries are stored to replace it.
    var list: ClusterListRecord?

    init() {}

    package init(removed: [ClusterListEntry], added: [ClusterListEntry], list: ClusterListRecord?) {
        self.removed = removed
        self.added = added
        self.list = list
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("removed", &removed, absent: [], max: Self.changesMax)
        visit("added", &added, absent: [], max: Self.changesMax)
        visit("list", &list)
    }

    func checkWhole() throws(CommandRefusal) {
        guard removed.count + added.count <= Self.changesMax else {
            throw .invalid("added", "must have at most \(Self.changesMax) entries together with removed")
        }
        guard let list else { return }
        guard list.hasValidLayout else { throw .invalid("layout", "must have an offset within each CRL") }
    }

    func summarize(to writer: inout RecordWriter) {
        writer.put("added", Int64(added.count))
        writer.put("removed", Int64(removed.count))
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for entry in removed { step.remove(ClusterListEntry.self, entry.key) }
        for entry in added { step.put(entry) }
        let count: Int = step.state[ClusterListEntry.self].count
        // The entries are already stored, so the check is whether there was room for the last one.
        try step.checkRoom(count - 1, below: StateLimits.clusterListEntriesMax, "entries in the cluster's CRL")
        guard let list else {
            guard step.state.clusterList?.layout == nil else {
                throw .invalid("list", "is required, because the published CRL consists of the stored entries")
            }
            return step.done("")
        }
        guard list.count == Int64(count) else { throw .invalid("count", "must be the number of stored entries") }
        return try list.publish(in: &step)
    }
}
