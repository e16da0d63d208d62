import EventLoop
import HashTreeCollections
import Raft
import TrustStore

extension Member {
    /// Voters report to each other five times per second.
    private static let reportWait: Duration = .milliseconds(500)
    /// How often to wait for reports while the other voters store the entry that tests their disks.
    private static let probeWaitsMax: Int = 8

    /// Tells the other members that this one will stop, so that they do not count on it for a quorum.
    package func announceStop() async {
        await driver.ask { $0.handle(.stopping(true), at: $1) }
    }

    /// Announces a stop, and withdraws it if the other voters would have no quorum.
    ///
    /// The announcement comes before the check. Of two members that are asked at the same time, at least one therefore
    /// sees the other's announcement.
    ///
    /// - Returns: The reason why this member must keep running, or nil if it may stop.
    package func prepareToStop() async -> String? {
        await announceStop()
        guard view.state.members.count > 1 else { return nil }
        // The first pause lets the announcement spread. The check uses the reports that arrive during the second.
        await driver.pause(for: Self.reportWait)
        let since = MonotonicInstant.now()
        await driver.pause(for: Self.reportWait)
        var obstacle: String? = await driver.ask { $0.obstacleToStopping(reportsSince: since, at: $1) }
        if obstacle == nil { obstacle = await obstacleAfterTestingDisks(reportsSince: since) }
        guard let obstacle else { return nil }
        await driver.ask { $0.handle(.stopping(false), at: $1) }
        return obstacle
    }

    /// Writes an entry without effect, and waits until enough other voters have applied it.
    private func obstacleAfterTestingDisks(reportsSince since: MonotonicInstant) async -> String? {
        guard let probe: LogIndex = await driver.ask({ core, _ in core.indexToTestBeforeStopping }) else { return nil }
        // This member's own disk may hang, so only the reports of the others show the outcome.
        let proposal = Task { try await propose(NoteRequest([]), by: .system) }
        defer { proposal.cancel() }
        var obstacle: String?
        for _ in 0..<Self.probeWaitsMax {
            await driver.pause(for: Self.reportWait)
            obstacle = await driver.ask { $0.obstacleToStopping(reportsSince: since, probe: probe, at: $1) }
            if obstacle == nil { break }
        }
        return obstacle
    }
}
