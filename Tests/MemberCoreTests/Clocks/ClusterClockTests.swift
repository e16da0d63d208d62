import Instants
import Raft
import TestTraits
import Testing

@testable import MemberCore

@Suite("Cluster time")
struct ClusterClockTests {
    private static let seeds = UInt64(0)..<12
    private static let moreSeeds = seeds.upperBound..<60
    private static let troublesBesideReleased: [ClockWorld.Trouble] = [.one, .pause, .calm]

    @Test(
        "verification, timestamps and revocations stay correct under every clock fault", .slow,
        arguments: ClockWorld.Trouble.allCases)
    func worlds(trouble: ClockWorld.Trouble) { Self.check(trouble, Self.seeds) }

    @Test(
        "the invariants hold alongside a member of the released version with a correct clock",
        arguments: troublesBesideReleased)
    func worldsBesideReleased(trouble: ClockWorld.Trouble) { Self.check(trouble, Self.seeds, besideReleased: true) }

    @Test("the invariants hold for many more seeds", .long, arguments: ClockWorld.Trouble.allCases)
    func withMoreSeeds(trouble: ClockWorld.Trouble) {
        Self.check(trouble, Self.moreSeeds)
        if Self.troublesBesideReleased.contains(trouble) { Self.check(trouble, Self.moreSeeds, besideReleased: true) }
    }

    private static func check(_ trouble: ClockWorld.Trouble, _ seeds: Range<UInt64>, besideReleased: Bool = false) {
        for seed in seeds {
            let world = ClockWorld(trouble, seed: seed, besideReleased: besideReleased).run()
            #expect(
                world.violations.isEmpty,
                "\(trouble) seed \(seed), \(world.machines.count) members: \(world.violations.sorted())")
            #expect(besideReleased || (world.verdicts > 100 && world.changes > 20), "\(trouble) seed \(seed)")
        }
    }

    // MARK: - One member

    private static let id = MemberID(high: 0, low: 1)
    private static let start: Int64 = 2_000_000_000_000

    /// Samples a single member's time every half second. Each sample is the error in milliseconds, or nil if the time
    /// is unknown.
    private static func alone(seconds: Int64, wrong: (Int64) -> Int64) -> [Int64?] {
        var clock = ClusterClock(of: id, at: instant(0))
        return stride(from: 0, to: seconds * 1_000, by: 20).compactMap { time -> Int64?? in
            _ = clock.tick(wall: start + time + wrong(time), voters: [id], at: instant(time))
            return time % 500 == 0 ? .some(clock.now(at: instant(time)).map { $0 - start - time }) : nil
        }
    }

    private static func instant(_ milliseconds: Int64) -> MonotonicInstant {
        MonotonicInstant(nanoseconds: UInt64(1_000_000_000 + milliseconds * 1_000_000))
    }

    @Test("a single member ignores a jump that lasts nine seconds, and adopts a lasting one after ten")
    func aloneJump() {
        let year: Int64 = 31_536_000_000
        let glitch = Self.alone(seconds: 40) { (10_000..<19_000).contains($0) ? year : 0 }
        #expect(
            glitch[..<20].allSatisfy { $0 == 0 } && glitch[20..<38].allSatisfy { $0 == nil }
                && glitch[38...].allSatisfy { $0 == 0 }, "\(glitch)")
        let jump = Self.alone(seconds: 40) { $0 >= 10_000 ? -year : 0 }
        #expect(jump[20..<40].allSatisfy { $0 == nil } && jump[40...].allSatisfy { $0 == -year }, "\(jump)")
    }

    @Test("a single member never accepts 1970 as the time, at startup or later")
    func aloneUnset() {
        #expect(Self.alone(seconds: 20) { _ in -Self.start }.allSatisfy { $0 == nil })
        #expect(Self.alone(seconds: 40) { $0 >= 10_000 ? -Self.start : 0 }.allSatisfy { $0 == 0 })
    }

    @Test("a single member spreads a leap second over ten seconds, and detects a stopped clock")
    func aloneSlew() {
        let leap = Self.alone(seconds: 30) { $0 >= 10_000 ? -1_000 : 0 }
        #expect((-60 ... -50).contains(leap[21] ?? 0) && leap[41...].allSatisfy { $0 == -1_000 }, "\(leap)")
        let standing = Self.alone(seconds: 30) { min(0, 10_000 - $0) }
        #expect(standing[34...].allSatisfy { $0 == nil }, "\(standing)")
    }

    @Test("revoking everything issued until now covers tokens from a member that last reported seconds ago")
    func seldomHeard() {
        var clock = ClusterClock(of: Self.id, at: Self.instant(0))
        _ = clock.tick(wall: Self.start, voters: [Self.id], at: Self.instant(0))
        clock.heard(wall: Self.start, time: Self.start + 3_000, from: MemberID(high: 0, low: 2), at: Self.instant(0))
        #expect(
            clock.latestIssueSeconds(at: Self.instant(4_900))
                == (Self.start + 4_900 + 3_000 + ClusterClock.reportLagMilliseconds) / 1_000)
    }

    @Test(
        "a delayed report is not mistaken for a pause of this machine, and does not hide one",
        arguments: [([0, -13_000, 0], false), ([0, -13_000, -6_000], false), ([0, -13_000, 6_000], true)]
            as [([Int64], Bool)])
    func lateReports(errors: [Int64], stoodStill: Bool) {
        var clock = ClusterClock(of: Self.id, at: Self.instant(0))
        _ = clock.tick(wall: Self.start, voters: [Self.id], at: Self.instant(0))
        for time in errors.map({ Self.start + $0 }) {
            clock.heard(wall: time, time: time, from: MemberID(high: 0, low: 2), at: Self.instant(0))
        }
        let leapt = clock.tick(wall: Self.start, voters: [Self.id], at: Self.instant(0))
        #expect(leapt == stoodStill)
    }

    @Test(
        "an extreme time in a report causes no arithmetic trap",
        arguments: [Int64.min, -1, 0, .max])
    func extremes(time: Int64) {
        var clock = ClusterClock(of: Self.id, at: Self.instant(0))
        let peer = MemberID(high: 0, low: 2)
        for moment in stride(from: Int64(0), to: 30_000, by: 500) {
            clock.heard(wall: time, time: time, from: peer, at: Self.instant(moment))
            _ = clock.tick(wall: Self.start + moment, voters: [Self.id, peer], at: Self.instant(moment))
            _ = clock.latestIssueSeconds(at: Self.instant(moment))
        }
    }
}
