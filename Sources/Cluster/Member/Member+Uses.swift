import EventLoop
import TrustStore

extension Member {
    /// The longest that a stopping leader waits for its last uses to be committed.
    static let handOverUsesMax: Duration = .seconds(1)

    /// Passes on the uses of credentials that are only in this member's memory. Call it after the last request.
    package func handOverUses() async {
        let deadline: MonotonicInstant = .now() + Self.handOverUsesMax
        for note in await driver.handOverUses() {
            let now: MonotonicInstant = .now()
            guard now < deadline, (try? await propose(note, by: .system, timeout: deadline - now)) != nil else {
                return
            }
        }
    }
}
