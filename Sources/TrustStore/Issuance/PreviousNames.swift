/// Maintains the earlier names of a certificate or an OAuth client. It can still be revoked by those names, so that an
/// attacker cannot hide it by renaming it.
enum PreviousNames {
    /// The first name and the most recent ones are kept.
    static let countMax: Int = 4

    /// The list after a rename from `old` to `new`. Names are compared by their bytes.
    static func updated(_ names: [String], renaming old: String, to new: String, in state: TrustState) -> [String] {
        guard state.follows(.issuanceTraces) else { return names }
        let isUnchanged: Bool = old.utf8.elementsEqual(new.utf8)
        let isAlreadyListed: Bool = names.contains { $0.utf8.elementsEqual(old.utf8) }
        if isUnchanged || isAlreadyListed { return names }

        var updated: [String] = names
        // Position 0 holds the first name, which is always kept.
        if updated.count >= countMax { updated.remove(at: 1) }
        updated.append(old)
        return updated
    }
}
