/// The addresses at which a peer may be reachable, and which of them is dialed next.
///
/// The process at an address must prove that it has the peer's key, so a wrong address costs only the time to try it.
package struct PeerAddresses {
    /// The number of addresses that are kept in addition to the stored ones.
    static let alternativesMax = 16

    /// The addresses that the cluster has for the peer.
    private var stored: [String]
    /// The peer's previous addresses and those that were added later, newest first.
    private var alternatives: [String] = []
    /// The seed addresses, at which any member may be listening.
    private let hints: [String]
    /// The position of the next address. It keeps growing when the list wraps around.
    private var position = 0

    package init(_ stored: [String], hints: [String]) {
        self.stored = stored
        self.hints = hints
    }

    private var all: [String] { stored + alternatives + hints.filter(isOnlyHint) }

    /// Returns true if the address is not known to belong to this peer.
    package func isOnlyHint(_ address: String) -> Bool { !stored.contains(address) && !alternatives.contains(address) }

    /// The number of times that all addresses have been tried without success.
    package var rounds: Int { max(0, position - 1) / max(1, all.count) }

    /// Each attempt takes the next address, so that an unreachable one does not hide a working one.
    package mutating func next() -> String? {
        let all = all
        guard !all.isEmpty else { return nil }
        let address = all[position % all.count]
        position += 1
        return address
    }

    /// Makes the next attempt use the first address, which is the preferred one.
    package mutating func startOver() { position = 0 }

    /// Replaces the stored addresses. The previous ones are still tried, so that a wrong address does not isolate the
    /// peer.
    package mutating func moved(to addresses: [String]) {
        let previous = stored
        stored = addresses
        prependAlternatives(previous)
        position = 0
    }

    /// Adds addresses, and makes the next attempt use the first new one. Returns false if none of them is new.
    package mutating func add(_ addresses: [String]) -> Bool {
        let new = addresses.filter { !stored.contains($0) && !alternatives.contains($0) }
        guard !new.isEmpty else { return false }
        prependAlternatives(new)
        position = stored.count
        return true
    }

    private mutating func prependAlternatives(_ addresses: [String]) {
        let older = alternatives.filter { !addresses.contains($0) }
        let candidates = (addresses + older).filter { !stored.contains($0) }
        alternatives = Array(candidates.prefix(Self.alternativesMax))
    }
}
