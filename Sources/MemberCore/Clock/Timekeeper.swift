import Instants
import Raft
import TrustStore

/// Maintains the cluster's time on this member, and warns about wrong clocks (docs/consensus.md §5).
struct Timekeeper {
    /// A clock error of at least this size is logged, at most once per `warningPeriod` for each member.
    private static let warningThresholdMilliseconds: UInt64 = 2_000
    private static let warningPeriod: Duration = .seconds(600)

    private(set) var clock: ClusterClock
    /// Notices when the wall clock jumps ahead of the monotonic clock, which suggests a pause.
    private var watch = ClockWatch()
    private var warnings: [MemberID: Throttle] = [:]

    init(of member: MemberID, at start: MonotonicInstant) { clock = ClusterClock(of: member, at: start) }

    /// Call this at each tick.
    ///
    /// - Returns: True if this machine may have been paused. An age that was measured across the pause is too small, so
    ///   the caller must treat the state as stale.
    mutating func tick(isStarting: Bool, _ context: MemberContext, _ effects: inout Effects) -> Bool {
        let wall = context.clocks.wallMilliseconds
        let hasDiverged = watch.diverged(boot: context.now, wallMilliseconds: wall)
        let wasKnown = clock.isKnown
        let hasJumped = clock.tick(wall: wall, voters: context.raft.configuration.voters, at: context.now)
        if hasDiverged {
            effects.logWarning(
                "this machine's clocks diverged, possibly after a suspend; confirming again that the state is up to date"
            )
        }
        if hasJumped {
            effects.logWarning(
                "other members' time jumped ahead, so this machine may have been paused; confirming again that the state is up to date"
            )
        }
        if wasKnown, !clock.isKnown {
            effects.logError(
                "cannot determine the time: the clocks of most voters have jumped; this member makes no time-dependent decisions until they agree for \(ClusterClock.doubtMilliseconds / 1_000) s"
            )
        } else if !wasKnown, clock.isKnown, !isStarting {
            effects.logNotice("the clocks agree again")
        }
        warn(ofError: clock.error(ofWall: wall, at: context.now), of: context.id, context, &effects)
        return hasDiverged || hasJumped
    }

    mutating func received(
        _ received: ReceivedReport, from peer: MemberID, _ context: MemberContext, _ effects: inout Effects
    ) {
        let report = received.report
        // A verifier issues no tokens, and must not be able to put the cluster's time in doubt.
        if !context.isVerifier(peer) {
            clock.heard(
                wall: report.wallClockMilliseconds, time: report.clusterTimeMilliseconds, from: peer, at: received.at)
        }
        // Only the cluster's time in a report distinguishes a slow clock from a delayed report.
        if report.clusterTimeMilliseconds != nil {
            warn(ofError: error(in: received), of: peer, context, &effects)
        }
    }

    /// Forgets all other peers.
    mutating func retain(_ peers: Set<MemberID>) {
        clock.keep(where: peers.contains)
        let own = clock.member
        warnings = warnings.filter { peers.contains($0.key) || $0.key == own }
    }

    /// Returns true if expired records may be deleted. A log that is timestamped in the future expires them too early.
    func mayForget(_ context: MemberContext) -> Bool {
        guard let time = clock.now(at: context.now) else { return false }
        return context.state.appliedAtMilliseconds <= time + ClusterClock.farMilliseconds
    }

    // MARK: - Clock errors

    /// Returns the error of the sender's clock. A delayed report makes that clock look slow, so the cluster's time in the
    /// report is used if it is earlier than this member's.
    func error(in received: ReceivedReport) -> Int64? {
        guard let time = clock.now(at: received.at) else { return nil }
        let wall = received.report.wallClockMilliseconds
        let senderTime = received.report.clusterTimeMilliseconds ?? time
        // The allowance for a delay never makes a slow clock appear to be ahead.
        let reference = min(time, max(wall, senderTime))
        return wall.subtractingSaturating(reference)
    }

    private mutating func warn(
        ofError error: Int64?, of member: MemberID, _ context: MemberContext, _ effects: inout Effects
    ) {
        guard let error, error.magnitude >= Self.warningThresholdMilliseconds,
            warnings[member, default: Throttle(Self.warningPeriod)].admits(context.now)
        else { return }
        let message =
            member == context.id
            ? "this machine's clock is wrong and is not used for the cluster's time; run timedatectl set-ntp true"
            : "a member's clock is wrong and is not used for the cluster's time; enable NTP on that member"
        effects.logWarning(message, ["member": context.name(of: member), "milliseconds": "\(error)"])
    }
}

extension Int64 {
    /// Subtracts without trapping, because a peer can report any value for its clock.
    func subtractingSaturating(_ other: Int64) -> Int64 {
        let (difference, overflow) = subtractingReportingOverflow(other)
        guard overflow else { return difference }
        return self < 0 ? .min : .max
    }
}
