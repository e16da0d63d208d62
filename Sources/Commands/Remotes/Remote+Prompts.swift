import Bodies
import JOSE
import Synchronization

/// Tells the user at a terminal which cluster is about to change.
extension Remote {
    private static let hasNamedCluster: Atomic<Bool> = Atomic(false)

    /// Prompts for confirmation.
    func ask(_ question: String) async throws(CommandFailure) {
        // A member that cannot name its cluster must not prevent an urgent change.
        if Terminal.isInteractive { nameCluster((try? await server())?.cluster, at: address) }
        try Terminal.confirm(question)
    }

    /// For a change without a prompt. Says nothing if the command line names the remote, or if there is no other one.
    func announceChange(to cluster: Body<ClusterSummaryFields>?, at address: String) {
        guard Terminal.isErrorTerminal, origin?.destination.isFlag == false,
            !Self.hasNamedCluster.load(ordering: .relaxed), ((try? RemoteStore().entries()) ?? []).count > 1
        else { return }
        nameCluster(cluster, at: address)
    }

    private func nameCluster(_ cluster: Body<ClusterSummaryFields>?, at address: String) {
        Self.hasNamedCluster.store(true, ordering: .relaxed)
        let place: String = origin?.entry == nil ? address : "\(address) (remote \(name))"
        let label: String = cluster.map { "\($0.label) at \(place)" } ?? place
        Terminal.error("Cluster: \(Table.printable(label))")
    }
}

extension Body<ClusterSummaryFields> {
    /// A test copy has the name of its original.
    var label: String { self.testCopy ? "\(self.name) (test copy)" : self.name }
}
