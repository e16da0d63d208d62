import HashTreeCollections

/// Deletes an imported secret.
package struct RemoveImportedKey: AppliedChange {
    static let kind = ChangeKind("remove_imported_key", event: "key-deleted")
    var facts: ChangeFacts { .removal }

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
        // Remember the ID, so that importing the secret again revives no revoked token. `isFirstImport` is false if the
        // ID is remembered already, or if the cluster cannot store the record.
        if step.isFirstImport(of: id) { step.put(RemovedSecretRecord(id: id)) }
        return step.done(id)
    }
}
