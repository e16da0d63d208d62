extension TrustState {
    /// An allowance for the field names and the expiry that a change stores with each token ID.
    private static let bytesPerTokenMax: Int = 48

    /// The distinct subjects of the stored tokens among these IDs, for the audit log, which outlives the records. The
    /// result has only as many as fit into one log entry together with the IDs.
    func subjects(ofTokens ids: [String]) -> [String] {
        // Escaping can double a string.
        var room: Int = ImportAPIKeys.bytesMax - ids.reduce(0) { $0 + 2 * $1.utf8.count + Self.bytesPerTokenMax }
        var seen: Set<[UInt8]> = []
        var subjects: [String] = []
        for id in ids {
            guard let subject: String = namedTokens[id]?.subject, seen.insert(Array(subject.utf8)).inserted else {
                continue
            }
            room -= 2 * subject.utf8.count + 3
            guard room >= 0 else { break }
            subjects.append(subject)
        }
        return subjects
    }
}
