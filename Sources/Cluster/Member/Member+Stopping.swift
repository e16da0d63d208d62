import EventLoop
import HashTreeCollections
import TrustStore

extension Member {
    /// Voters report to each other five times per second.
    private static let reportWait: Duration = .milliseconds(500)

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
        let obstacle: String? = await driver.ask { core, clocks in
            core.obstacleToStopping(reportsSince: since, at: clocks)
        }
        guard let obstacle else { return nil }
        await driver.ask { $0.handle(.stopping(false), at: $1) }
        return obstacle
    }
}
