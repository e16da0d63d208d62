/// Why a member with an empty data directory neither creates nor joins a cluster yet.
package enum BootstrapWait: Equatable, Sendable, CustomStringConvertible {
    case missingPeers([String])
    case firstPeer(String)
    /// The addresses of each cluster's members, by cluster ID.
    case differentClusters([String: [String]])
    case differentPeerLists([String])
    case notAdvertised([String])
    /// This member would create the cluster, but `--create-cluster` is false.
    case creationForbidden
    /// The cluster exists, and has not admitted this member.
    case notAdmitted(reason: String)

    package var description: String {
        switch self {
        case .missingPeers(let addresses):
            "a new cluster is created only when every listed peer responds; missing: \(Self.list(addresses))"
        case .firstPeer(let address): "\(address) is first in the sorted peer list and will create the cluster"
        case .differentClusters(let clusters):
            "the listed peers belong to different clusters: \(Self.list(clusters))"
                + "; stop the members of the wrong cluster, or correct --peer"
        case .differentPeerLists(let addresses):
            "the peer list differs on \(Self.list(addresses)); give every member the same --peer options"
        case .notAdvertised(let addresses):
            "the member that responds at \(Self.list(addresses)) does not advertise that address; "
                + "write each member's address in the same way in --peer and --advertise"
        case .creationForbidden:
            "no listed peer has data, and --create-cluster false forbids a new cluster; "
                + "bring back the members' volumes, or restore a backup"
        case .notAdmitted(let reason): reason
        }
    }

    private static func list(_ addresses: [String]) -> String { addresses.joined(separator: ", ") }

    private static func list(_ clusters: [String: [String]]) -> String {
        let sorted = clusters.sorted { $0.key < $1.key }
        return sorted.map { id, addresses in "\(id) (\(list(addresses)))" }.joined(separator: " and ")
    }
}
