import HashTreeCollections
import Notation

extension TrustState {
    /// The stored entries of the cluster's CRL, in no particular order.
    package var clusterListEntries: [ClusterListEntry] { Array(self[ClusterListEntry.self].values) }

    package func hasClusterListEntry(serial: [UInt8]) -> Bool {
        self[ClusterListEntry.self].keys.contains(Hex.encode(serial))
    }

    /// The limit for `ClusterListRecord.usedBytes`.
    var clusterListBytesMax: Int {
        follows(.clusterListRevisions)
            ? StateLimits.assembledClusterListBytesMax : StateLimits.clusterListBytesMax
    }
}
