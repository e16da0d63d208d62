import HashTreeCollections

/// The ID of an imported secret that was deleted. Importing it again must not revive tokens that were revoked.
struct RemovedSecretRecord: TableRow {
    static let collection = StateCollection("removed_secrets")
    /// When the table is full, no import counts as the first one.
    static let countMax: Int = 10_000

    var id: String = ""
    var key: String { id }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("id", &id) }
}

extension Step {
    /// Whether the cluster knows that it has not trusted this secret before.
    func isFirstImport(of id: String) -> Bool {
        let removed: TreeDictionary<String, RemovedSecretRecord> = state[RemovedSecretRecord.self]
        return state.follows(.removedSecrets) && removed[id] == nil
            && removed.count < RemovedSecretRecord.countMax
    }
}
