/// Replaces the server certificate that all members present to clients.
package struct SetServerCertificate: AppliedChange {
    static let kind = ChangeKind("set_server_certificate", event: "cluster-certificate-updated")
    var facts: ChangeFacts {
        ChangeFacts(access: .removed, trust: isOperators ? .recorded(.serverCertificate) : .unchanged)
    }

    /// Leaf first, DER.
    package var chain: [[UInt8]] = []
    /// Encrypted with the cluster's data key.
    package var sealedKey: [UInt8] = []
    /// True if an operator supplied the certificate. Only an operator renews it then.
    package var isOperators = false
    /// The fingerprint of the leaf, for the audit log.
    package var fingerprint = ""
    /// For a renewal, the current leaf. The change is rejected if the leaf has changed. Nil skips the check.
    package var former: [UInt8]?

    init() {}

    package init(chain: [[UInt8]], sealedKey: [UInt8], isOperators: Bool, fingerprint: String, former: [UInt8]? = nil) {
        self.chain = chain
        self.sealedKey = sealedKey
        self.isOperators = isOperators
        self.fingerprint = fingerprint
        self.former = former
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("chain", &chain, .chain)
        visit("sealed_key", &sealedKey, .blob)
        visit("is_operators", &isOperators, shown: true)
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("former", &former, .blob)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/certificate") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster = try step.cluster()
        guard former == nil || former == cluster.serverCertificate.first else {
            throw CommandRefusal(.memberChanged, "another certificate is shown by now")
        }
        try step.checkSealing(sealedKey)
        cluster.serverCertificate = chain
        cluster.sealedServerKey = sealedKey
        cluster.isServerCertificateOperators = isOperators
        step.put(cluster)
        return step.done(cluster.id)
    }
}
