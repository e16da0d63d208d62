/// A renamed certificate or client can still be revoked by the names that it had, so that a thief cannot hide it.
enum PreviousNames {
    /// The first name and the most recent ones are kept.
    static let countMax = 4

    static func updated(_ names: [String], renaming old: String, to new: String, in state: TrustState) -> [String] {
        guard state.supports(.issuanceTraces), !old.utf8.elementsEqual(new.utf8),
            !names.contains(where: { $0.utf8.elementsEqual(old.utf8) })
        else { return names }
        return names.count < countMax ? names + [old] : [names[0]] + names.dropFirst(2) + [old]
    }
}
