import EventLoop

/// When one of this member's links may try an address at which any member may be (`--peer`). A pure value.
///
/// One dial tells for all links whose key is there. If each tried by itself, the member there would do nothing but shake hands.
struct HintTurns {
    /// After a dial that has found out nothing.
    static let pause: Duration = .seconds(1)
    /// After one that was shown a key.
    static let pauseAfterKey: Duration = .seconds(5)

    private var next: [String: MonotonicInstant] = [:]

    /// True for the link whose turn it is.
    mutating func take(_ hint: String, now: MonotonicInstant) -> Bool {
        if let turn = next[hint], now < turn { return false }
        next[hint] = now + Self.pause
        return true
    }

    /// Of addresses that are no hints nothing is kept.
    mutating func sawKey(at address: String, now: MonotonicInstant) {
        if next[address] != nil { next[address] = now + Self.pauseAfterKey }
    }
}
