import EventLoop
import Logging
import Raft
import TrustStore

/// The cluster's time on this member: kept on the cluster loop, read everywhere by `time`.
extension Node {
    /// Said of a clock that is further off than this, at most once in so long.
    private static let clockErrorSaidMilliseconds: Int64 = 2_000
    private static let clockSaidPeriod: Duration = .seconds(600)

    func keepTime(now: MonotonicInstant) {
        let wasKnown = clock.isKnown
        let leapt = clock.tick(wall: WallClock.nowMilliseconds(), voters: core.configuration.voters, at: now)
        time.follow(clock)
        if leapt {
            distrustProofs()
            logger.warning(
                "others' time leapt ahead, so this machine may have stood still; proving the state current again")
        }
        if wasKnown, !clock.isKnown {
            logger.error(
                "the time is in doubt: most voters' clocks have moved; nothing that depends on it is decided here until they agree for \(ClusterClock.doubtMilliseconds / 1_000) s"
            )
        } else if !wasKnown, clock.isKnown, !isCatchingUp {
            logger.notice("the time is known again")
        }
        sayOwnClock(now: now)
    }

    /// Milliseconds that a wall clock is ahead of the cluster's time; nil when this member does not know that.
    func clockError(wall: Int64, at instant: MonotonicInstant) -> Int64? {
        guard let time = clock.now(at: instant) else { return nil }
        let (error, overflow) = wall.subtractingReportingOverflow(time)
        return overflow ? (wall < 0 ? .min : .max) : error
    }

    /// Whether what is over may be forgotten. While the log is dated ahead it says so too early.
    var mayForget: Bool {
        clock.now(at: .now()).map { state.appliedAtMilliseconds <= $0 + ClusterClock.farMilliseconds } ?? false
    }

    /// By the loop's own timer, which no wall clock moves.
    func pause(for duration: Duration) async {
        let timer = LoopTimer(on: loop)
        await withCheckedContinuation(isolation: self) { continuation in
            timer.schedule(after: duration) { continuation.resume() }
        }
        withExtendedLifetime(timer) {}
    }

    private func sayOwnClock(now: MonotonicInstant) {
        guard let error = clockError(wall: WallClock.nowMilliseconds(), at: now) else { return }
        sayClock(
            of: identity.id, error, now: now,
            "this machine's clock is off; the cluster's time does not follow it: timedatectl set-ntp true")
    }

    func watchClock(of member: MemberID) {
        guard let received = reports[member],
            let error = clockError(wall: received.report.wallClockMilliseconds, at: received.at)
        else { return }
        sayClock(
            of: member, error, now: received.at,
            "a member's clock is off; the cluster's time does not follow it: set up NTP there")
    }

    private func sayClock(of member: MemberID, _ error: Int64, now: MonotonicInstant, _ message: Logger.Message) {
        guard error.magnitude >= UInt64(Self.clockErrorSaidMilliseconds) else { return }
        guard clockWarnings[member, default: Throttle(Self.clockSaidPeriod)].admits(now) else { return }
        logger.warning(message, metadata: ["member": "\(name(of: member))", "milliseconds": "\(error)"])
    }
}
