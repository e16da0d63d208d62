internal import HashTreeCollections
internal import TrustStore

/// Decides which parts of a plan no undo reverses.
///
/// A token can depend on a client or on another token. The permanent changes are therefore applied to a copy of the
/// state, and the rules of verification judge each token there.
struct Permanence {
    /// Whether no change of the plan can be undone.
    let isTotal: Bool
    private let revocation: AccessRevocation
    private let now: Int64
    /// The stored items that a permanent change names.
    private let endedItems: [AccessItem]
    private let endedIDs: Set<String>
    /// The view after only the permanent changes. Nil unless the plan also has changes that can be undone.
    private let viewAfterUndo: TokenView?

    init(of revocation: AccessRevocation, graph: AccessGraph, in view: TokenView, at now: Int64) {
        let actions: [AccessRevocation.Action] = revocation.actions(for: graph, in: view)
        let permanent: [AccessRevocation.Action] = actions.filter { $0.undoing == .impossible }
        self.revocation = revocation
        self.now = now
        isTotal = permanent.count == actions.count
        endedItems = permanent.flatMap(\.items)
        endedIDs = Set(endedItems.map(\.id))
        viewAfterUndo = isTotal || permanent.isEmpty ? nil : view.applying(permanent.map(\.change), at: now)
    }

    func applies(to item: AccessItem) -> Bool {
        if isTotal || endedIDs.contains(item.id) { return true }
        guard item.kind == .token, let viewAfterUndo else { return false }
        return viewAfterUndo.judged(item.stored, at: now).standing.hasEnded
    }

    /// - Parameter kind: The kind of an entry that stands for credentials which are not stored.
    func applies(toClass kind: String) -> Bool {
        switch kind {
        case "descendant_tokens": false
        case "subject_tokens": revocation.holder.kind == .client
        case "derived_tokens": revocation.holder.kind == .token || endedItems.contains { $0.kind == .oauthClient }
        case "certificate", AuthorityRevocation.clientsKind: false
        default: true
        }
    }
}
