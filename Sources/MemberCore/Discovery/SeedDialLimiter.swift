package import Instants

/// Limits how often this member dials a seed address (`--peer`), at which any member may be listening.
///
/// One dial shows whose key is at the address. If every link tried it separately, the member there would be flooded with
/// handshakes.
package struct SeedDialLimiter {
    /// The pause after a dial that found nothing.
    static let pause: Duration = .seconds(1)
    /// The pause after a dial that was shown a key.
    static let pauseAfterKey: Duration = .seconds(5)

    private var nextDial: [String: MonotonicInstant] = [:]

    package init() {}

    /// Returns true if the caller may dial the seed address now.
    package mutating func take(_ seed: String, now: MonotonicInstant) -> Bool {
        if let next = nextDial[seed], now < next { return false }
        nextDial[seed] = now + Self.pause
        return true
    }

    /// Extends the pause for a seed address. Other addresses are ignored.
    package mutating func sawKey(at address: String, now: MonotonicInstant) {
        if nextDial[address] != nil { nextDial[address] = now + Self.pauseAfterKey }
    }
}
