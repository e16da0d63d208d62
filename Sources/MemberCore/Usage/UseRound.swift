import TrustStore

/// The credentials of one round of reports, in descending order of their kinds and IDs.
///
/// The order decides which credentials share a note, so it must not be that of a dictionary. Sorting a million IDs at once
/// would stall the cluster loop, so they are grouped by their first byte, and each group is sorted when its turn comes.
struct UseRound {
    private var groups: [[UsedCredential]]
    private var current: [UsedCredential] = []

    init(_ credentials: some Sequence<UsedCredential>) {
        let groupsByKey = Dictionary(grouping: credentials, by: Self.groupKey)
        groups = groupsByKey.sorted { $0.key < $1.key }.map(\.value)
    }

    /// Orders credentials by their kind, and then by the first byte of their ID.
    private static func groupKey(of credential: UsedCredential) -> Int {
        let firstByte = credential.id.utf8.first ?? 0
        return Int(credential.kind.rawValue) << 8 | Int(firstByte)
    }

    var isEmpty: Bool { current.isEmpty && groups.isEmpty }

    mutating func next() -> UsedCredential? {
        if current.isEmpty, let group = groups.popLast() { current = group.sorted { $0.id < $1.id } }
        return current.popLast()
    }
}
