import EventLoop
import Synchronization
import Tokens
package import TrustStore

extension Member {
    /// Fetches an authority's CRL from its `crl_url` now, from this member.
    package func fetchRevocationList(
        of authority: String, into destination: ChangeDestination, by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        try await driver.fetches.fetchRevocationList(of: authority, into: destination, by: actor)
    }

    /// What this member itself tried; nil when it has not.
    package func revocationListAttempt(of authority: String) -> RevocationListAttempt? {
        shared.fetchRecords.lists.withLock { $0.attempts[authority] }
    }

    package var revocationListCounts: RevocationListCounts {
        shared.fetchRecords.lists.withLock { RevocationListCounts(done: $0.doneCount, failed: $0.failedCount) }
    }
}
