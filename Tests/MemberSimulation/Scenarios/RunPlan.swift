import Raft
import TrustStore

/// The cluster and the kinds of fault that one seed uses. Each seed enables only a few kinds (swarm testing).
struct RunPlan {
    static let stalenessBounds: [Int64] = [1_000, 2_000, 2_000, 3_000, 5_000]

    var profile: ClusterProfile
    let faults: [Fault]
    let faultPeriod: Duration
    /// True if all members except one get a new address when the faults end.
    let movesAllButOne: Bool
    /// True if an ephemeral verifier is partitioned for so long that the leader forgets it during the faults.
    let forgetsVerifier: Bool

    var isFast: Bool { max(profile.networkLatency.upperBound, profile.diskLatency.upperBound) <= 1_000 }
    var limitsUncommittedEntries: Bool { profile.raft.maxUncommittedEntries < RaftSettings().maxUncommittedEntries }

    init(seed: UInt64) {
        var random = SeededRandom(seed: seed, purpose: 2)
        profile = ClusterProfile(
            voters: random.pick([1, 3, 3, 3, 3, 3, 3, 5]) ?? 3, replicas: random.int(in: 0...2),
            verifiers: random.int(in: 0...1))
        faults = (0..<random.int(in: 2...6)).compactMap { _ in random.pick(Fault.allCases) }
        faultPeriod = random.milliseconds(in: 4_000...8_000)
        movesAllButOne = random.chance(percent: 12)
        profile.settings.maxStalenessMilliseconds = random.pick(Self.stalenessBounds) ?? 5_000
        if random.chance(percent: 10) { profile.settings.stalenessPolicy = .serve }
        if random.chance(percent: 40) { profile.networkLatency = 100...random.int(in: 2_000...60_000) }
        if random.chance(percent: 30) { profile.diskLatency = 200...random.int(in: 2_000...30_000) }
        if random.chance(percent: 40) {
            profile.raft.trailingEntries = random.int(in: 0...4)
            profile.raft.compactionStepEntries = 1
        }
        if random.chance(percent: 40) { profile.raft.maxUncommittedEntries = random.int(in: 2...4) }
        profile.raft.snapshotChunkBytes = 64
        if random.chance(percent: 60) {
            let longestBound = faults.contains(.changeStalenessSettings) ? Self.stalenessBounds.max() : nil
            profile.clockErrorPerMillion = Self.toleratedClockError(
                bound: longestBound ?? profile.settings.maxStalenessMilliseconds)
        }
        profile.reportsUses = random.chance(percent: 25)
        if random.chance(percent: 30) { profile.raft.maxReplayBytes = 0 }
        forgetsVerifier = random.chance(percent: 5)
        if forgetsVerifier || random.chance(percent: 15) { profile.ephemeralVerifiers = 1 }
    }

    /// Returns the rate error, in parts per million, that `wait=everywhere` must tolerate on each of two clocks.
    ///
    /// The waiting member adds 1% and 50 ms to the bound, and a stale member rejects tokens 50 ms before the bound. The
    /// two clocks may therefore differ by 1% and 100 ms. The simulation uses 1% and 90 ms of that.
    static func toleratedClockError(bound milliseconds: Int64) -> Int { 5_000 + 45_000_000 / Int(milliseconds) }
}
