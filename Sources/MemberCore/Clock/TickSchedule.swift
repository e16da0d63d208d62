import Instants

/// Decides how often the driver's timer fires. A replica takes no part in elections, so its timer fires less often, and
/// each firing, or turn, counts as several Raft ticks.
struct TickSchedule {
    private static let replicaTicksPerTurn = 10
    /// A turn is divided into this many beats. A replica's timer is aligned to the nearest one.
    private static let beatsPerTurn = 4

    /// The number of Raft ticks for each punctual firing of the timer.
    private(set) var ticksPerTurn = 1
    /// The ticks up to this instant have been counted.
    private var countedUntil: MonotonicInstant?

    /// Returns the ticks that the current turn counts as. A late turn counts the time that has passed, so that a member
    /// that is short of CPU time has the same timeouts as its peers.
    ///
    /// - Parameter countMax: Further time is not counted. After a pause, the member must read its peers' messages before
    ///   it judges their silence.
    mutating func takeDueTicks(countMax: Int, _ context: MemberContext) -> Int {
        let start: MonotonicInstant = countedUntil ?? context.now
        let elapsed = Int((context.now - start) / context.setup.tick)
        let count: Int = max(ticksPerTurn, min(elapsed, countMax))
        countedUntil = count == elapsed ? start + context.setup.tick * count : context.now
        return count
    }

    /// Sets the timer. `time` is the cluster's time in milliseconds.
    func schedule(time: Int64?, _ context: MemberContext, _ effects: inout Effects) {
        let period = context.setup.tick * ticksPerTurn
        let firstDelay = context.isReplica ? Self.delay(near: period, at: time) : period
        effects.append(.scheduleTicks(first: firstDelay, period: period))
    }

    /// Resets the timer if this member has become a replica or a voter.
    mutating func followRole(time: Int64?, _ context: MemberContext, _ effects: inout Effects) {
        let ticks = context.isReplica ? Self.replicaTicksPerTurn : 1
        guard ticks != ticksPerTurn, context.lifecycle.isRunning else { return }
        ticksPerTurn = ticks
        schedule(time: time, context, &effects)
    }

    /// Returns a delay close to `period` that ends on a common beat of the cluster's time. Replicas then report together,
    /// so that a voter wakes once for many reports.
    static func delay(near period: Duration, at time: Int64?) -> Duration {
        guard let time else { return period }
        let beatMilliseconds = max(1, Int64(period / .milliseconds(beatsPerTurn)))
        let halfBeat = beatMilliseconds / 2
        // This is negative if the nearest beat is still ahead.
        let sinceNearestBeat = (time + halfBeat) % beatMilliseconds - halfBeat
        return period - .milliseconds(sinceNearestBeat)
    }
}
