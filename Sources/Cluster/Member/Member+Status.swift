import Crypto
import HashTreeCollections
package import Raft
import TrustStore

extension Member {
    package func status() async -> ClusterStatus {
        await driver.refreshReports()
        let judged = shared.judged.totals
        var (status, members) = await driver.ask { ($0.status(judged: judged, at: $1), $0.state.members) }
        for position in status.members.indices {
            let certificate = members[status.members[position].id]?.certificate
            status.members[position].certificateExpiresAt = certificate.flatMap { CertificateEnd.seconds(ofDER: $0) }
        }
        return status
    }

    /// Returns the state of an entry on each member, without waiting. This member's view must contain the entry.
    package func effectsByNow(of index: LogIndex) async -> [MemberEffect] {
        await driver.refreshReports()
        return await driver.ask { $0.effectsByNow(of: index, at: $1) }
    }

    /// Sets the source of the token counters that this member reports to its peers.
    package func tellsJudged(_ totals: @escaping @Sendable () -> JudgedTotals) { shared.judged.set(totals) }
}
