import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("Timekeeper")
final class TimekeeperTests {
    private let context = Fixtures.context(members: 1)
    private var timekeeper = Timekeeper(of: Fixtures.id(1), at: Fixtures.start)
    private var effects = Effects()

    private func tick() -> Bool { timekeeper.tick(isStarting: true, context, &effects) }

    /// Both arguments are milliseconds relative to the cluster's time at the arrival of the report.
    private func received(wall: Int64, told: Int64?) -> ReceivedReport {
        _ = tick()
        let time = Fixtures.startWall
        let report = PeerReport(
            appliedIndex: .zero, commitIndex: .zero, term: Term(1), isLeader: false, ageMilliseconds: nil,
            wallClockMilliseconds: time + wall, version: "0.3.0", featureLevel: 2, lineageCounter: 0, digest: nil,
            clusterTimeMilliseconds: told.map { time + $0 })
        return ReceivedReport(report: report, at: context.now, wallClock: time)
    }

    private func error(wall: Int64, told: Int64?) -> Int64? {
        let report = received(wall: wall, told: told)
        return timekeeper.error(in: report)
    }

    @Test("the delay of a report does not count as a clock error")
    func late() { #expect(error(wall: -9_000, told: -9_000) == 0 && error(wall: -12_000, told: -9_000) == -3_000) }

    @Test(
        "a wrong clock is detected with or without the cluster's time in the report",
        arguments: [-9_000, 9_000] as [Int64])
    func wrong(wall: Int64) { #expect(error(wall: wall, told: 0) == wall && error(wall: wall, told: nil) == wall) }

    @Test("a delay never explains a clock that is ahead")
    func ahead() { #expect(error(wall: 9_000, told: 9_000) == 9_000) }

    @Test("a peer's wrong clock is logged once")
    func warning() {
        let report = received(wall: 9_000, told: 0)
        for _ in 0..<2 { timekeeper.received(report, from: Fixtures.id(2), context, &effects) }
        #expect(effects.list.count == 1)
    }

    @Test("a pause that only the wall clock has counted is reported to the caller")
    func pause() {
        #expect(!tick())
        context.clocks = ClockReading(
            monotonic: Fixtures.start + .milliseconds(20), wallMilliseconds: Fixtures.startWall + 2_000)
        #expect(tick())
    }

    @Test("a replica's next turn is on the beat that is nearest to one period later")
    func beat() {
        let delays = [1_000, 1_003, 1_024, 1_025, 1_049, nil].map {
            TickSchedule.delay(near: .milliseconds(200), at: $0)
        }
        #expect(delays == [200, 197, 176, 225, 201, 200].map { .milliseconds($0) })
    }
}
