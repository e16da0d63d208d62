import EventLoop
import Testing

@testable import Cluster

@Suite("What counts as a stream of changes")
struct BatchRhythmTests {
    @Test(
        "large batches may be further apart than small ones",
        arguments: [(31, 24, true), (31, 25, false), (32, 99, true), (32, 100, false)])
    func apart(count: Int, milliseconds: Int, isStream: Bool) {
        var (rhythm, now) = (BatchRhythm(), MonotonicInstant.now())
        for _ in 0..<Pacing.streamBatchesMin {
            rhythm.noteBatch(of: count, at: now)
            now = now + .milliseconds(milliseconds)
        }
        #expect(rhythm.isStream(at: now) == isStream)
    }
}
