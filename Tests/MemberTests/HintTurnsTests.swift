import EventLoop
import Testing

@testable import Cluster

@Suite("Links take turns at an address where any member may be")
struct HintTurnsTests {
    private let start = MonotonicInstant(nanoseconds: 1_000_000_000)

    @Test("of three hundred links one dials at each hint, and the next one a pause later")
    func oneAtATime() {
        var turns = HintTurns()
        for now in [start, start + HintTurns.pause] {
            for hint in ["a:1", "b:1"] {
                let dials = (1...300).count { _ in turns.take(hint, now: now) }
                #expect(dials == 1)
            }
        }
    }

    @Test("where a key was shown nobody dials for longer, and then somebody does: another member may have come there")
    func afterKey() {
        var turns = HintTurns()
        let first = turns.take("a:1", now: start)
        turns.sawKey(at: "a:1", now: start)
        let soon = turns.take("a:1", now: start + HintTurns.pause)
        let later = turns.take("a:1", now: start + HintTurns.pauseAfterKey)
        #expect([first, soon, later] == [true, false, true])
    }
}
