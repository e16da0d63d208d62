import Notation

/// One revoked certificate in the published CRL of the cluster CA.
package struct ClusterListEntry: Sendable, Hashable {
    /// The content octets of the serial number's ASN.1 INTEGER.
    package var serial: [UInt8] = []
    /// Unix seconds.
    package var revokedAt: Int64 = 0

    init() {}

    package init(serial: [UInt8], revokedAt: Int64) {
        self.serial = serial
        self.revokedAt = revokedAt
    }
}

extension ClusterListEntry: TableRow {
    static let collection: StateCollection = StateCollection("cluster_list_entries")
    var key: String { Hex.encode(serial) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("serial", &serial, max: RevokedSerialsRecord.lengthMax)
        visit("revoked_at", &revokedAt, .time)
    }

    func checkWhole() throws(CommandRefusal) { try Check.serial(serial) }
}
