/// The commands that undo the revocations of one invocation.
///
/// The owner and its descendants never share a command. After a leak, only the descendants should come back.
struct UndoCommands {
    /// More revocations than this are undone in a loop.
    private static let commandsMax: Int = 5

    let ids: [String]
    /// The IDs that bring back only descendants.
    var descendantIDs: [String] = []

    /// One line for each separate choice. It is empty if nothing can be undone.
    func lines(withDescendants: Bool) -> [String] {
        guard withDescendants else { return Self.line("To undo this as an administrator", ids) }
        let ownIDs: [String] = ids.filter { !descendantIDs.contains($0) }
        return Self.line("To bring back the descendants, as an administrator", descendantIDs)
            + Self.line("To bring back the owner's own credentials, INCLUDING ANY THAT LEAKED", ownIDs)
    }

    private static func line(_ label: String, _ ids: [String]) -> [String] {
        guard !ids.isEmpty else { return [] }
        let words: [String] = ids.reversed().map(Table.printable)
        guard ids.count <= commandsMax else {
            return ["\(label): for id in \(words.joined(separator: " ")); do \(command("$id")); done"]
        }
        return ["\(label): " + words.map(command).joined(separator: " && ")]
    }

    private static func command(_ id: String) -> String { SuggestedCommands.printable("credence revoke undo \(id)") }
}

extension [String]? {
    /// Joins the lists of two responses. The result is nil only if neither response has one.
    func joining(_ later: [String]?) -> [String]? {
        guard let later else { return self }
        return (self ?? []) + later
    }
}
