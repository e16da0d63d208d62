/// The CRL of the cluster CA. The leader signs it once, and every member serves the same bytes. The type is also the
/// change that publishes the CRL.
package struct ClusterListRecord: AppliedChange {
    static let kind = ChangeKind("publish_cluster_list", event: "crl-published")
    var facts: ChangeFacts { .neutral }

    /// The CRL number, which is one higher than that of the previous CRL.
    package var number: Int64 = 0
    /// Unix seconds.
    package var thisUpdateAt: Int64 = 0
    package var nextUpdateAt: Int64 = 0
    /// A hash of the revoked entries and of the signing CAs. The leader uses it to detect that the CRL is out of date.
    package var hash: [UInt8] = []
    /// The number of revoked certificates in the CRL.
    package var count: Int64 = 0
    package var der: [UInt8] = []
    /// The same CRL signed by the previous CA, during the overlap of a CA rotation.
    package var formerDER: [UInt8]?
    /// Set if `der` and `formerDER` lack their entries, which are then stored as `ClusterListEntry` rows.
    package var layout: ClusterListLayout?

    init() {}

    package init(
        number: Int64, thisUpdateAt: Int64, nextUpdateAt: Int64, hash: [UInt8], count: Int64, der: [UInt8],
        formerDER: [UInt8]? = nil
    ) {
        self.number = number
        self.thisUpdateAt = thisUpdateAt
        self.nextUpdateAt = nextUpdateAt
        self.hash = hash
        self.count = count
        self.der = der
        self.formerDER = formerDER
    }

    /// The size of the CRL for quotas and for the doctor.
    var usedBytes: Int {
        guard let layout else { return byteCount }
        return Int(layout.byteCount)
    }

    /// Whether there is a layout with exactly one offset for each CRL, and each offset is within its CRL.
    var hasValidLayout: Bool {
        guard let layout, layout.offset <= der.count else { return false }
        guard let formerDER else { return layout.formerOffset == nil }
        guard let formerOffset = layout.formerOffset else { return false }
        return formerOffset <= formerDER.count
    }

    /// The size of `der` and `formerDER`, which must fit in one log entry.
    package var byteCount: Int { der.count + (formerDER?.count ?? 0) }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("number", &number, shown: true)
        visit("this_update_at", &thisUpdateAt, .time)
        visit("next_update_at", &nextUpdateAt, .time)
        visit("hash", &hash, .hash)
        visit("count", &count, shown: true)
        visit("der", &der, max: StateLimits.clusterListBytesMax)
        visit("former_der", &formerDER, max: StateLimits.clusterListBytesMax)
        visit("layout", &layout)
    }

    func checkWhole() throws(CommandRefusal) {
        guard !der.isEmpty, formerDER != [], byteCount <= StateLimits.clusterListBytesMax else {
            throw .invalid("der", "must be 1 to \(StateLimits.clusterListBytesMax) bytes, both lists together")
        }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("crls") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        // A CRL with a layout is published only by `ReviseClusterList`, which also stores its entries.
        guard layout == nil else { throw .invalid("layout", "must be absent from a whole CRL") }
        return try publish(in: &step)
    }

    /// Two leaders may concurrently sign CRLs with the same number. Only the first one to be applied is accepted.
    func publish(in step: inout Step) throws(CommandRefusal) -> CommandResult {
        let currentNumber = step.state.clusterList?.number ?? 0
        let currentUpdateAt = step.state.clusterList?.thisUpdateAt ?? 0
        guard number == currentNumber + 1, thisUpdateAt >= currentUpdateAt else {
            throw CommandRefusal(
                .revocationListOlder,
                "the cluster's CRL has number \(currentNumber), and only the next one follows it")
        }
        step.put(self)
        return step.done(String(number))
    }
}

extension ClusterListRecord: Row {
    static let collection = StateCollection("cluster_list")
    var rowKey: String { "cluster" }
    func put(into state: inout TrustState) { state.clusterList = self }
}
