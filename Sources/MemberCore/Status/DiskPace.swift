/// How promptly this member's disk completes the writes of its log.
enum DiskPace {
    case normal
    /// A write has been pending for more than an election timeout.
    case slow
    /// Replication has waited for a write for so long that a change would fail.
    case stalled

    /// In election timeouts. A change fails after five, and the doctor must then be able to say why.
    private static let stallTimeouts: Int = 4

    /// - Parameters:
    ///   - awaited: The age of the oldest write for which Raft waits.
    ///   - backlogged: The age of the oldest write in a verifier's backlog, which holds nothing up.
    init(awaited: Duration, backlogged: Duration, electionTimeout: Duration) {
        if awaited > electionTimeout * Self.stallTimeouts {
            self = .stalled
        } else if max(awaited, backlogged) > electionTimeout {
            self = .slow
        } else {
            self = .normal
        }
    }
}
