import HashTreeCollections
package import Raft

/// Where an imported key comes from.
package enum ImportedKeyOrigin: String, Sendable, Hashable, CaseIterable, FieldValue {
    case forest, lotus, jwk
    /// Made by the cluster itself, for the tokens that it makes as a Forest or Lotus node would. There is one at most.
    case cluster
}

/// Takes over another program's HS256 secret.
package struct ImportKey: AppliedChange {
    static let kind = ChangeKind("import_key", event: "key-imported")
    var recordsTrace: Bool { true }

    /// Chosen by the proposer so that the same secret always gets the same id, and nobody can guess a secret from it.
    package var id = ""
    package var origin = ImportedKeyOrigin.forest
    /// Free text: which node it was.
    package var name: String?
    /// Sealed under the cluster's data key; opaque here.
    package var sealedSecret: [UInt8] = []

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
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", id) }

    /// A secret that is here already is answered with the entry that brought it: importing again is no error, and two
    /// members that are asked for the cluster's own key at the same moment end up with one.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if let known = step.state.importedKeys[id] ?? (origin == .cluster ? step.state.clusterImportedKey : nil) {
            return CommandResult(id: known.id, index: known.version)
        }
        guard
            step.state.featureLevel < RemovedSecretRecord.featureLevel
                || step.state.broadRevocations[RevocationTarget.key(kid: id).name] == nil
        else {
            throw CommandRefusal(.signingKeyState, "this secret was revoked; generate a new secret and import that")
        }
        try step.checkSealing(sealedSecret)
        try step.checkRoom(step.state.importedKeys.count, below: StateLimits.importedKeysMax, "imported keys")
        step.put(
            ImportedKeyRecord(
                imported: self, createdAt: step.now, createdBy: step.author, trace: step.trace, version: step.index,
                isFirstImport: step.isFirstImport(of: id)))
        return step.done(id)
    }
}

/// An HS256 secret of another program, kept so that the tokens which that program made are accepted here. Such tokens
/// name no key, so each is tried with every one of these: `StateLimits.importedKeysMax` is small.
package struct ImportedKeyRecord: Sendable, Equatable {
    var imported = ImportKey()
    package var createdAt: Int64 = 0
    package var createdBy = ""
    package var trace = IssuanceTrace()
    /// The entry that stored this record; see `SigningKeyRecord.version`.
    package var version = LogIndex.zero
    /// If true, an earlier revocation of all tokens does not apply to the undated tokens of this secret.
    package var isFirstImport: Bool = false

    package var id: String { imported.id }
    package var origin: ImportedKeyOrigin { imported.origin }
    package var name: String? { imported.name }
    package var sealedSecret: [UInt8] { imported.sealedSecret }
}

extension ImportedKeyRecord: TableRow {
    static let collection = StateCollection("imported_keys")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, ImportedKeyRecord>>? { \.importedKeys }
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) {
        imported.fields(&visit)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("version", &version)
        visit("is_first_import", &isFirstImport, absent: false)
    }
}

package struct RemoveImportedKey: AppliedChange {
    static let kind = ChangeKind("remove_imported_key", event: "key-deleted")

    package var id = ""

    init() {}

    package init(id: String) { self.id = id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id, .key, shown: true) }

    func subject(_ result: CommandResult?) -> Subject { Subject("keys", id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard step.state.importedKeys[id] != nil else {
            throw CommandRefusal(.importedKeyUnknown, "no such imported key")
        }
        step.remove(ImportedKeyRecord.self, id)
        if step.isFirstImport(of: id) { step.put(RemovedSecretRecord(id: id)) }
        return step.done(id)
    }
}

extension TrustState {
    /// The key that the cluster made itself.
    package var clusterImportedKey: ImportedKeyRecord? {
        importedKeys.values.first { $0.origin == .cluster }
    }
}
