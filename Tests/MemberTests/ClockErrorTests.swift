import EventLoop
import Logging
import Raft
import Testing

@testable import Cluster

@Suite("How far another member's clock is off")
struct ClockErrorTests {
    /// Both are milliseconds from the cluster's time at which the report comes.
    private func error(wall: Int64, told: Int64?) throws -> Int64? {
        let own = MemberID(high: 0, low: 1)
        var keeper = Timekeeper(of: own, telling: ClusterTime(), logger: Logger(label: "test"))
        let instant = MonotonicInstant.now()
        keeper.tick(now: instant, voters: [own], isStarting: true) {}
        let time = try #require(keeper.now(at: instant))
        let report = PeerReport(
            appliedIndex: .zero, commitIndex: .zero, term: Term(1), isLeader: false, ageMilliseconds: nil,
            wallClockMilliseconds: time + wall, version: CredenceVersion.text, featureLevel: 2, lineageCounter: 0,
            digest: nil, clusterTimeMilliseconds: told.map { time + $0 })
        return keeper.error(in: ReceivedReport(report: report, at: instant, wallClock: time))
    }

    @Test("the time that its report was on the way does not count")
    func late() throws {
        #expect(try error(wall: -9_000, told: -9_000) == 0)
        #expect(try error(wall: -12_000, told: -9_000) == -3_000)
    }

    @Test("a wrong clock is found, whether or not the time is told", arguments: [-9_000, 9_000] as [Int64])
    func wrong(wall: Int64) throws {
        #expect(try error(wall: wall, told: 0) == wall)
        #expect(try error(wall: wall, told: nil) == wall)
    }

    @Test("no way explains a clock that is ahead")
    func ahead() throws { #expect(try error(wall: 9_000, told: 9_000) == 9_000) }
}
