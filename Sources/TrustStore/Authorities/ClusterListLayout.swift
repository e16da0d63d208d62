/// How a member assembles the cluster's CRL from a `ClusterListRecord` and the `ClusterListEntry` rows.
package struct ClusterListLayout: Sendable, Equatable, Record {
    /// The offset in `ClusterListRecord.der` at which the entries belong.
    package var offset: Int64 = 0
    /// The same offset in the CRL of the previous CA. Nil unless a CA rotation is in its overlap.
    package var formerOffset: Int64?
    /// The size and the SHA-256 hash of the assembled CRL of the current CA.
    package var byteCount: Int64 = 0
    package var sha256: [UInt8] = []

    init() {}

    package init(offset: Int64, formerOffset: Int64?, byteCount: Int64, sha256: [UInt8]) {
        self.offset = offset
        self.formerOffset = formerOffset
        self.byteCount = byteCount
        self.sha256 = sha256
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("offset", &offset, max: StateLimits.clusterListBytesMax)
        visit("former_offset", &formerOffset, max: StateLimits.clusterListBytesMax)
        visit("byte_count", &byteCount, .range(0...Int64(StateLimits.assembledClusterListBytesMax)))
        visit("sha256", &sha256, .hash)
    }
}
