/// A remote and what it has learned about its cluster.
struct SavedRemote {
    let entry: RemoteStore.Entry
    let known: KnownCluster?

    init(_ entry: RemoteStore.Entry, in store: RemoteStore) {
        self.entry = entry
        known = store.knownCluster(of: entry)
    }

    /// Only an enrollment token gives a remote several saved addresses, so such a remote means the whole cluster even
    /// if an earlier version added it.
    var failsOver: Bool { known?.allowsFailover == true || entry.addresses.count > 1 }

    /// The addresses that the remote tries after its saved ones.
    var learnedAddresses: [String] {
        guard failsOver, let known else { return [] }
        return known.addresses.filter { !entry.addresses.contains($0) }
    }

    /// What the user may not have meant with `remote add --force`, as lines for standard error.
    func differences(to new: SavedRemote) -> [String] {
        var lines: [String] = []
        if let old: String = known?.name, let name: String = new.known?.name {
            if old != name {
                lines.append(
                    "WARNING: the remote \(entry.name) now leads to the cluster \(name), and no longer to \(old)")
            }
        } else if !entry.isSameCluster(as: new.entry) {
            lines.append("NOTE: the remote \(entry.name) now leads to another cluster, or its cluster has a new CA")
        }
        if failsOver, !new.failsOver {
            lines.append("NOTE: the remote now uses only this address; pass --failover to use every member")
        }
        return lines
    }
}
