/// Marks the cluster as a test copy. Its members never stop, admit or yield to the members of another cluster.
package struct MarkTestCopy: AppliedChange {
    static let kind = ChangeKind("mark_test_copy", event: "cluster-marked-as-test-copy")
    var facts: ChangeFacts { .neutral }

    /// A random value that distinguishes this copy from other copies of the same cluster.
    package private(set) var id: String = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard var cluster = step.state.cluster else { throw .invalid("id", "needs a cluster") }
        cluster.testCopyID = id
        cluster.secondClusterMembers = []
        step.put(cluster)
        // The previous members belong to the original, so the copy does not wait for them.
        for var record in step.state.previousMembers {
            record.mayBeRunning = false
            if record.isOpen { record.closedIndex = step.index }
            step.put(record)
        }
        return step.done(id)
    }
}
