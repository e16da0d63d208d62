/// Deletes the previous CA and its key, and switches to a server certificate issued by the new CA.
package struct EndAuthorityOverlap: AppliedChange {
    static let kind = ChangeKind("end_authority_overlap", event: "cluster-authority-overlap-ended")
    var facts: ChangeFacts { .removal }

    /// The CA to delete, in DER. The change is rejected if it is not the previous CA.
    package var former: [UInt8] = []
    /// The current server certificate in DER. The change is rejected if that certificate has changed in the meantime.
    package var shown: [UInt8] = []
    /// A new chain for the same server key, leaf first. Empty if the previous CA did not issue the server certificate.
    package var chain: [[UInt8]] = []

    init() {}

    package init(former: [UInt8], shown: [UInt8], chain: [[UInt8]]?) {
        self.former = former
        self.shown = shown
        self.chain = chain ?? []
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("former", &former, .blob)
        visit("shown", &shown, .blob)
        visit("chain", &chain)
    }

    func checkWhole() throws(CommandRefusal) { if !chain.isEmpty { try Check.chain(chain, "chain") } }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/authority") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster = try step.cluster()
        guard cluster.formerAuthority?.certificate == former else {
            throw CommandRefusal(.authorityUnknown, "no former CA is in use")
        }
        guard cluster.serverCertificate.first == shown else {
            throw CommandRefusal(.memberChanged, "another certificate is shown by now")
        }
        if !chain.isEmpty { cluster.serverCertificate = chain }
        cluster.formerAuthority = nil
        step.put(cluster)
        return step.done(cluster.id)
    }
}
