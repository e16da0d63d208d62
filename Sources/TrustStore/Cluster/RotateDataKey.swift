import HashTreeCollections
import Raft

/// Atomically replaces the data key, together with the secrets that are encrypted with it.
package struct RotateDataKey: AppliedChange {
    static let kind = ChangeKind("rotate_data_key", event: "cluster-data-key-rotated")
    var facts: ChangeFacts { .removal }

    /// The ID of the new key. Every value encrypted with the key starts with these bytes.
    package var id: [UInt8] = []
    /// The ID of the current key, empty for the key created at bootstrap. The change is rejected if it does not match.
    package var formerID: [UInt8] = []
    /// The new key, encrypted to each member's own key and named by member ID. Must cover exactly the members that are
    /// not verifiers.
    package var members: [Resealed] = []
    /// Named by `kid`. Must cover exactly the existing signing keys.
    package var signingKeys: [Resealed] = []
    /// Named by ID. Must cover exactly the existing imported keys.
    package var importedKeys: [Resealed] = []
    /// The CA certificate that `sealedCAKey` belongs to, in DER.
    package var caCertificate: [UInt8] = []
    package var sealedCAKey: [UInt8] = []
    /// The key of the previous CA, during the overlap of a CA rotation.
    package var sealedFormerCAKey: [UInt8]?
    /// The leaf certificate that `sealedServerKey` belongs to, in DER.
    package var serverCertificate: [UInt8] = []
    package var sealedServerKey: [UInt8] = []
    /// It outlasts the data key, so that a secret which was revoked gets the same ID when it is imported again.
    package var sealedImportIDKey: [UInt8]?

    package static let idByteCount = 8

    /// One re-encrypted secret.
    package struct Resealed: Sendable, Equatable, Record {
        package var name = ""
        package var sealed: [UInt8] = []

        init() {}

        package init(_ name: String, _ sealed: [UInt8]) {
            self.name = name
            self.sealed = sealed
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("name", &name, .key)
            visit("sealed", &sealed, .blob)
        }
    }

    init() {}

    package init(
        id: [UInt8], formerID: [UInt8], members: [Resealed], signingKeys: [Resealed], importedKeys: [Resealed],
        caCertificate: [UInt8],
        sealedCAKey: [UInt8], sealedFormerCAKey: [UInt8]? = nil, serverCertificate: [UInt8], sealedServerKey: [UInt8]
    ) {
        self.id = id
        self.formerID = formerID
        self.members = members
        self.signingKeys = signingKeys
        self.importedKeys = importedKeys
        self.caCertificate = caCertificate
        self.sealedCAKey = sealedCAKey
        self.sealedFormerCAKey = sealedFormerCAKey
        self.serverCertificate = serverCertificate
        self.sealedServerKey = sealedServerKey
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("former_id", &formerID, absent: [])
        visit("members", &members, max: StateLimits.membersMax)
        visit("signing_keys", &signingKeys, max: StateLimits.signingKeysMax)
        visit("imported_keys", &importedKeys, max: StateLimits.importedKeysMax)
        visit("ca_certificate", &caCertificate, .blob)
        visit("sealed_ca_key", &sealedCAKey, .blob)
        visit("sealed_former_ca_key", &sealedFormerCAKey, .blob)
        visit("server_certificate", &serverCertificate, .blob)
        visit("sealed_server_key", &sealedServerKey, .blob)
        visit("sealed_import_id_key", &sealedImportIDKey, .blob, since: Feature.endedCredentials.level)
    }

    func checkWhole() throws(CommandRefusal) {
        guard id.count == Self.idByteCount, id != formerID else {
            throw .invalid("id", "must be \(Self.idByteCount) new bytes")
        }
        guard formerID.isEmpty || formerID.count == Self.idByteCount else {
            throw .invalid("former_id", "must be \(Self.idByteCount) bytes, or missing")
        }
        var sealed: [[UInt8]] = (signingKeys + importedKeys).map(\.sealed) + [sealedCAKey, sealedServerKey]
        sealed += [sealedFormerCAKey, sealedImportIDKey].compactMap(\.self)
        guard sealed.allSatisfy({ $0.starts(with: id) }) else {
            throw .invalid("sealed", "must be sealed under the new key")
        }
    }

    func summarize(to writer: inout RecordWriter) {
        writer.put("members", Int64(members.count))
        writer.put("signing_keys", Int64(signingKeys.count))
        writer.put("imported_keys", Int64(importedKeys.count))
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    /// The secrets and members in the change must match the current state. A secret added in the meantime could not be
    /// decrypted, and a member added in the meantime would have no key.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster = try step.cluster()
        guard matchesKeys(of: cluster), matchesRecords(in: step.state) else {
            throw CommandRefusal(.dataKeyChanged, "keys or members changed at the same moment; try again")
        }
        storeReencryptedKeys(&step)
        Self.dropTokenSecrets(&step)

        cluster.dataKeyID = id
        cluster.dataKeySince = step.now
        if step.state.follows(.backupReminders) { cluster.backupNeededFrom = step.index }
        cluster.sealedCAKey = sealedCAKey
        if let sealedFormerCAKey { cluster.formerAuthority?.sealedKey = sealedFormerCAKey }
        cluster.sealedServerKey = sealedServerKey
        cluster.sealedImportIDKey = sealedImportIDKey
        step.put(cluster)
        return step.done(cluster.id)
    }

    /// Whether the data key, the CAs and the server certificate are still those that the proposer saw.
    private func matchesKeys(of cluster: ClusterRecord) -> Bool {
        let agreesOnFormerCA: Bool = (sealedFormerCAKey != nil) == (cluster.formerAuthority != nil)
        return formerID == cluster.dataKeyID && caCertificate == cluster.caCertificate && agreesOnFormerCA
            && serverCertificate == cluster.serverCertificate.first
    }

    /// Whether the change names exactly the current key holders, signing keys and imported keys.
    private func matchesRecords(in state: TrustState) -> Bool {
        Self.sortedNames(members) == state.keyHolders.map(\.id.description).sorted()
            && Self.sortedNames(signingKeys) == state.signingKeys.keys.sorted()
            && Self.sortedNames(importedKeys) == state.importedKeys.keys.sorted()
    }

    private func storeReencryptedKeys(_ step: inout Step) {
        for member in members {
            guard let id = MemberID(member.name), var record = step.state.members[id] else { continue }
            record.sealedDataKey = member.sealed
            step.put(record)
        }
        for key in signingKeys {
            guard var record = step.state.signingKeys[key.name] else { continue }
            record.sealedPrivateKey = key.sealed
            step.put(record)
        }
        for key in importedKeys {
            guard var record = step.state.importedKeys[key.name] else { continue }
            record.imported.sealedSecret = key.sealed
            step.put(record)
        }
    }

    /// The stored secrets of join and enrollment tokens are dropped, not re-encrypted. Their owners have the tokens,
    /// and a lost token can be replaced.
    private static func dropTokenSecrets(_ step: inout Step) {
        for token in step.state.joinTokens.values.sorted(by: { $0.id < $1.id }) where token.sealedSecret != nil {
            step.put(token.withoutSecret)
        }
        for token in step.state.addTokens.values.sorted(by: { $0.id < $1.id }) where token.sealedSecret != nil {
            step.put(token.withoutSecret)
        }
    }

    private static func sortedNames(_ resealed: [Resealed]) -> [String] { resealed.map(\.name).sorted() }
}
