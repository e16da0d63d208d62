import Bodies
import JOSE

extension Remote {
    /// Prompts for confirmation, and names the cluster that is about to change.
    func ask(_ question: String) async throws(CommandFailure) {
        if Terminal.isInteractive {
            // A member that cannot name its cluster must not prevent an urgent change.
            let cluster: Body<ClusterSummaryFields>? = (try? await server())?.cluster
            let place: String = origin?.entry == nil ? address : "\(address) (remote \(name))"
            let label: String = cluster.map { "\($0.label) at \(place)" } ?? place
            Terminal.error("Cluster: \(Table.printable(label))")
        }
        try Terminal.confirm(question)
    }
}

extension Body<ClusterSummaryFields> {
    /// A test copy has the name of its original.
    var label: String { self.testCopy ? "\(self.name) (test copy)" : self.name }
}
