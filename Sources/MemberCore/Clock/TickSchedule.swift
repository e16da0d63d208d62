/// Decides how often the driver's timer fires. A replica takes no part in elections, so its timer fires less often, and
/// each firing, or turn, counts as several Raft ticks.
struct TickSchedule {
    private static let replicaTicksPerTurn = 10
    /// A turn is divided into this many beats. A replica's timer is aligned to the nearest one.
    private static let beatsPerTurn = 4

    /// The number of Raft ticks for each firing of the timer.
    private(set) var ticksPerTurn = 1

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
