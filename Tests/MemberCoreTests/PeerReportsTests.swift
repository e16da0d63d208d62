import Instants
import Raft
import Testing

@testable import MemberCore

@Suite("Peer reports")
final class PeerReportsTests {
    private var context = Fixtures.context(of: 4, members: 5)
    private var reports = PeerReports(seed: 1)
    private var effects = Effects()

    private func duePeers(at milliseconds: Int) -> [Int] {
        context.setTime(.milliseconds(milliseconds))
        return reports.takeDuePeers(context, &effects).map { Int($0.low) }
    }

    private func requestRelay() -> [CallID] { reports.requestRelay(forPropagation: false, context, &effects) }

    @Test("a voter reports to voters every 200 ms and to replicas every 750 ms")
    func periods() {
        context = Fixtures.context(of: 1, members: 5)
        #expect([0, 199, 200, 750].map(duePeers) == [[2, 3, 4, 5], [], [2, 3], [2, 3, 4, 5]])
        context.setApplied(101)
        #expect(duePeers(at: 770) == [2, 3])
    }

    @Test("a replica's report and connectivity accompany its freshness request")
    func withRequest() {
        context.connections.remove(Fixtures.id(5))
        #expect([0, 1].map(duePeers) == [[1, 2, 3], []])
        reports.willRequestFreshness(every: ReportSchedule.replicaPeriod, context)
        #expect([2, 3].map(duePeers) == [[1, 2, 3], []])
        #expect(effects.frames(to: 1).count == 2)
    }

    @Test("a replica that received a report with a ReadIndex response skips one periodic report")
    func withResponse() {
        context = Fixtures.context(of: 1, members: 5)
        let response = Message(
            from: context.id, to: Fixtures.id(4), term: Term(1), body: .readIndexReply(token: 1, index: LogIndex(1)))
        let counts = [0, 10, 600].map { milliseconds in
            context.setTime(.milliseconds(milliseconds))
            return reports.takePeers(toAccompany: [response], context).count
        }
        #expect(counts == [1, 0, 1])
        #expect([600, 1_350].map(duePeers) == [[2, 3, 5], [2, 3, 4, 5]])
    }

    @Test("a replica asks the leader for relayed reports, and reuses them briefly")
    func relay() {
        #expect(reports.waitForRelay(CallID(1), context) == true)
        #expect(requestRelay().isEmpty && effects.frames(to: 1) == [.relayAsked])
        let relayed = RelayedReport(
            member: Fixtures.id(5), ageMilliseconds: 0, report: Fixtures.report(applied: 7), connectivity: nil)
        #expect(reports.received([relayed], context) == [CallID(1)])
        #expect(reports.table.recent(of: Fixtures.id(5), now: context.now)?.appliedIndex == LogIndex(7))
        #expect(reports.waitForRelay(CallID(2), context) == false)
    }

    @Test("a wait for relayed reports ends at its timeout, or immediately without a connection")
    func noRelay() {
        _ = reports.waitForRelay(CallID(1), context)
        context.setTime(PeerReports.relayTimeout)
        #expect(requestRelay() == [CallID(1)])
        context.connections = []
        _ = reports.waitForRelay(CallID(2), context)
        #expect(requestRelay() == [CallID(2)])
    }

    @Test("calls beyond the limit do not wait for relayed reports")
    func limit() {
        let waiting = (0...PeerReports.relayWaitsMax).count { reports.waitForRelay(CallID(UInt64($0)), context) }
        #expect(waiting == PeerReports.relayWaitsMax)
    }
}
