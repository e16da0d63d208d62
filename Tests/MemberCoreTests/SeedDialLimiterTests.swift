import Instants
import Testing

@testable import MemberCore

@Suite("Links take turns at an address where any member may be")
struct SeedDialLimiterTests {
    private let start = MonotonicInstant(nanoseconds: 1_000_000_000)

    @Test("of three hundred links one dials at each hint, and the next one a pause later")
    func oneAtATime() {
        var turns = SeedDialLimiter()
        for now in [start, start + SeedDialLimiter.pause] {
            for hint in ["a:1", "b:1"] {
                let dials = (1...300).count { _ in turns.take(hint, now: now) }
                #expect(dials == 1)
            }
        }
    }

    @Test("where a key was shown nobody dials for longer, and then somebody does: another member may have come there")
    func afterKey() {
        var turns = SeedDialLimiter()
        let first = turns.take("a:1", now: start)
        turns.sawKey(at: "a:1", now: start)
        let soon = turns.take("a:1", now: start + SeedDialLimiter.pause)
        let later = turns.take("a:1", now: start + SeedDialLimiter.pauseAfterKey)
        #expect([first, soon, later] == [true, false, true])
    }
}
