import EventLoop
import Raft
import TrustStore

extension Node {
    func keepTime(now: MonotonicInstant) {
        timekeeper.tick(now: now, voters: core.configuration.voters, isStarting: isCatchingUp) {
            // A question that was asked before goes too; the next answer proves this member current again.
            box.view.proven.clear()
            waiters.reads.dropFreshness()
        }
        let error = timekeeper.error(ofWall: WallClock.nowMilliseconds(), at: .now())
        timekeeper.warn(ofError: error, at: now, of: identity.id) { name(of: identity.id) }
    }

    /// Whether what is over may be forgotten. While the log is dated ahead it says so too early.
    var mayForget: Bool {
        timekeeper.now(at: .now()).map { state.appliedAtMilliseconds <= $0 + ClusterClock.farMilliseconds } ?? false
    }

    /// By the loop's own timer, which no wall clock moves.
    func pause(for duration: Duration) async {
        let timer = LoopTimer(on: loop)
        await withCheckedContinuation(isolation: self) { continuation in
            timer.schedule(after: duration) { continuation.resume() }
        }
        withExtendedLifetime(timer) {}
    }
}
