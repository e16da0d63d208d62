/// The first command of every log. It atomically creates the cluster, its first member and its first keys.
package struct FoundCluster: AppliedChange {
    static let kind = ChangeKind("found_cluster", event: "cluster-founded")
    var facts: ChangeFacts { .neutral }

    /// 32 lowercase hexadecimal digits.
    package var id = ""
    package var name = ""
    package var issuer = ""
    package var caCertificate: [UInt8] = []
    package var sealedCAKey: [UInt8] = []
    /// Leaf first, DER.
    package var serverCertificate: [[UInt8]] = []
    package var sealedServerKey: [UInt8] = []
    package var settings = ClusterSettings()
    package var member = NewMember()
    /// At most `StateLimits.foundingKeysMax`.
    package var signingKeys: [NewSigningKey] = []

    init() {}

    package init(
        id: String, name: String, issuer: String, caCertificate: [UInt8], sealedCAKey: [UInt8],
        serverCertificate: [[UInt8]], sealedServerKey: [UInt8], member: NewMember, signingKeys: [NewSigningKey]
    ) {
        self.id = id
        self.name = name
        self.issuer = issuer
        self.caCertificate = caCertificate
        self.sealedCAKey = sealedCAKey
        self.serverCertificate = serverCertificate
        self.sealedServerKey = sealedServerKey
        self.member = member
        self.signingKeys = signingKeys
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, shown: "cluster")
        visit("name", &name, .text, shown: true)
        visit("issuer", &issuer, .text, shown: true)
        visit("ca_certificate", &caCertificate, .blob)
        visit("sealed_ca_key", &sealedCAKey, .blob)
        visit("server_certificate", &serverCertificate, .chain)
        visit("sealed_server_key", &sealedServerKey, .blob)
        visit("settings", &settings)
        visit("member", &member)
        visit("signing_keys", &signingKeys, max: StateLimits.foundingKeysMax)
    }

    func checkWhole() throws(CommandRefusal) {
        // A cluster's ID has the same format as a request's ID.
        guard RequestID(id) != nil else { throw .invalid("id", "must be 32 lower hexadecimal digits") }
        guard signingKeys.count <= StateLimits.foundingKeysMax else {
            throw .invalid("signing_keys", "must hold at most \(StateLimits.foundingKeysMax) keys")
        }
    }

    func summarize(to writer: inout RecordWriter) { writer.put("key_ids", signingKeys.map(\.kid)) }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.cluster == nil else {
            throw CommandRefusal(.clusterExists, "the cluster was founded before")
        }
        step.put(
            ClusterRecord(
                id: id, name: name, issuer: issuer, caCertificate: caCertificate, sealedCAKey: sealedCAKey,
                serverCertificate: serverCertificate,
                sealedServerKey: sealedServerKey, settings: settings, createdAt: step.now))
        step.put(MemberRecord(member, joinedAt: step.now, joinedIndex: step.index))
        for key in signingKeys { _ = try key.apply(to: &step) }
        return step.done(id)
    }
}
