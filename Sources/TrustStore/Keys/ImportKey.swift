import HashTreeCollections

/// Imports another application's HS256 secret. With the origin `cluster`, it stores the secret that the cluster
/// generated to issue tokens in the format of Forest and Lotus.
package struct ImportKey: AppliedChange {
    static let kind = ChangeKind("import_key", event: "key-imported")
    var facts: ChangeFacts {
        ChangeFacts(access: .edited(narrows: narrows), trust: origin == .cluster ? .added : .recorded(.key))
    }
    var recordsTrace: Bool { true }

    /// The proposer derives the ID so that the same secret always gets the same ID, and the ID does not reveal the
    /// secret.
    package var id = ""
    package var origin = ImportedKeyOrigin.forest
    /// Free text that describes the node that the secret came from.
    package var name: String?
    /// Encrypted with the cluster's data key. Opaque to this module.
    package var sealedSecret: [UInt8] = []
    /// Whether the secret's tokens can call the cluster's API. Nil keeps the value of a stored secret, and means true for
    /// a new one, as it did before feature level 9.
    package var administers: Bool?

    init() {}

    package init(id: String, origin: ImportedKeyOrigin, name: String?, sealedSecret: [UInt8]) {
        self.id = id
        self.origin = origin
        self.name = name
        self.sealedSecret = sealedSecret
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key, shown: true)
        visit("origin", &origin, shown: true)
        visit("name", &name, .text, shown: true)
        visit("sealed_secret", &sealedSecret, .blob)
        visit("admin", &administers, shown: true, since: Feature.namedAccess.level)
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        before.importedKeys[id]?.administers == true && after.importedKeys[id]?.administers == false
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", id) }

    /// Importing an existing secret is not an error and returns the original result. Likewise, if two members create
    /// the cluster's own key concurrently, only one key is stored.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if var existing = existingKey(in: step.state) {
            if let administers, administers != existing.administers {
                existing.imported.administers = administers
                // The version dates the secret's tokens for revocations.
                step.putKeepingVersion(existing)
                return step.done(existing.id)
            }
            return CommandResult(id: existing.id, index: existing.version)
        }
        if step.state.follows(.removedSecrets) {
            let isRevoked = step.state.broadRevocations[RevocationTarget.key(kid: id).name] != nil
            guard !isRevoked else { throw CommandRefusal(.secretRevoked) }
        }
        try step.checkSealing(sealedSecret)
        try step.checkRoom(step.state.importedKeys.count, below: StateLimits.importedKeysMax, "imported keys")
        step.put(
            ImportedKeyRecord(
                imported: self, createdAt: step.now, createdBy: step.author, trace: step.trace, version: step.index,
                isFirstImport: step.isFirstImport(of: id)))
        return step.done(id)
    }

    private func existingKey(in state: TrustState) -> ImportedKeyRecord? {
        if let sameSecret = state.importedKeys[id] { return sameSecret }
        return origin == .cluster ? state.clusterImportedKey : nil
    }
}
