import Crypto
import HashTreeCollections
package import Raft
import TrustStore

extension Member {
    /// Returns the state of the cluster and of each member, as this member sees it.
    package func status() async -> ClusterStatus {
        await driver.refreshReports()
        let judged = shared.judged.totals
        // One query returns both, so that they describe the same state.
        var (status, members) = await driver.ask { core, clocks in
            (core.status(judged: judged, at: clocks), core.state.members)
        }
        for position in status.members.indices {
            let certificate = members[status.members[position].id]?.certificate
            status.members[position].certificateExpiresAt = certificate.flatMap { CertificateEnd.seconds(ofDER: $0) }
        }
        return status
    }

    /// Returns the state of an entry on each member, without waiting. This member's view must contain the entry.
    package func effectsByNow(of index: LogIndex) async -> [MemberEffect] {
        await driver.refreshReports()
        return await driver.ask { $0.effectsByNow(of: index, at: $1) } + effectsInLaterCopy
    }

    /// Sets the source of the token counters that this member reports to its peers.
    package func tellsJudged(_ totals: @escaping @Sendable () -> JudgedTotals) { shared.judged.set(totals) }
}
