/// Where a peer may be found, and which place is tried next. Who answers there must prove the peer's key, so a wrong one costs
/// no more than the time to try it.
package struct PeerAddresses {
    /// Besides the addresses that the cluster knows.
    static let othersMax = 16

    private var known: [String]
    /// The newest first.
    private var others: [String] = []
    private let hints: [String]
    private var turn = 0

    package init(_ known: [String], hints: [String]) {
        self.known = known
        self.hints = hints
    }

    private var all: [String] {
        let named = known + others
        return named + hints.filter { !named.contains($0) }
    }

    /// Nobody has said that this peer is there.
    package func isOnlyHint(_ address: String) -> Bool { !known.contains(address) && !others.contains(address) }

    /// How often all have been tried in vain.
    package var rounds: Int { max(0, turn - 1) / max(1, all.count) }

    /// Each attempt takes the next one, so that a dead address does not hide a living one.
    package mutating func next() -> String? {
        let all = all
        guard !all.isEmpty else { return nil }
        defer { turn += 1 }
        return all[turn % all.count]
    }

    /// With the preferred one.
    package mutating func startOver() { turn = 0 }

    /// Where it was before is tried still: an address that turns out wrong must not cut off whom it is of.
    package mutating func moved(to addresses: [String]) {
        let former = known
        known = addresses
        put(former)
        turn = 0
    }

    /// False when nothing of it is new. What is new is tried next.
    package mutating func add(_ addresses: [String]) -> Bool {
        let new = addresses.filter { !known.contains($0) && !others.contains($0) }
        guard !new.isEmpty else { return false }
        put(new)
        turn = known.count
        return true
    }

    private mutating func put(_ addresses: [String]) {
        others = Array(
            (addresses + others.filter { !addresses.contains($0) }).filter { !known.contains($0) }.prefix(
                Self.othersMax))
    }
}
