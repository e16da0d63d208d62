import Crypto
import EventLoop
import HashTreeCollections
import Logging
import Synchronization
import Tokens
import TrustStore

extension Fetches {
    /// A fetch that a user asks for. It is never conditional, and does not wait for the leader's scheduled fetch.
    /// Each member runs one at a time for each CA.
    func fetchRevocationList(of fingerprint: String, into destination: ChangeDestination, by actor: TrustStore.Actor) async throws(RevocationListFetchError) -> FetchedRevocationList {
        guard shared.fetchRecords.lists.withLock({ $0.begin(fingerprint) }) else { throw .underWay }
        defer { shared.fetchRecords.lists.withLock { $0.end(fingerprint) } }
        return try await fetchRevocationList(of: fingerprint, into: destination, by: actor, cache: RevocationListCache())
    }

    /// Fetches a CA's CRL and its delta CRL from this member, and activates what is new.
    func fetchRevocationList(
        of fingerprint: String, into destination: ChangeDestination, by actor: TrustStore.Actor, cache: RevocationListCache
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        let view: TokenView = shared.view.tokens
        guard let authority = view.state.authorities[fingerprint] else { throw .noAuthority }
        guard authority.listURL != nil else { throw .noURL }
        guard let issuer: Certificate = view.certificate(ofAuthority: fingerprint) else { throw .authorityUnreadable }
        var fetch = RevocationListFetch(of: authority, issuer, into: destination)
        await fetch.run(by: actor, cache: cache)
        await note(fetch)
        if let error = fetch.error { throw error }
        return fetch.result
    }

    /// Records the result of a fetch on this member, and replicates it if it differs from the previous one.
    func note(_ fetch: RevocationListFetch) async {
        let authority: AuthorityRecord = fetch.authority
        let destination: ChangeDestination = fetch.destination
        if destination.rehearsal == nil {
            log(fetch)
            noteEnd(of: authority.fingerprint, error: fetch.error?.description)
        }
        let state: TrustState = destination.view.state
        guard fetch.error?.concernsSource ?? true,
            let url: String = authority.listURL, let current: AuthorityRecord = state.authorities[authority.fingerprint]
        else { return }
        let member: String = state.members[shared.identity.id]?.name ?? shared.identity.name
        let note = NoteRevocationListFetch(
            error: fetch.error?.description, deltaError: fetch.result.deltaError, fetching: url, of: current, by: member)
        // If this fails, the next fetch tries again.
        if let note { _ = try? await destination.commit(note, by: .system) }
    }

    /// An overdue CRL is retried often, so the same failure is logged only once.
    private func log(_ fetch: RevocationListFetch) {
        let authority: AuthorityRecord = fetch.authority
        if fetch.result.isNew, let contents: RevocationListContents = fetch.result.list?.contents {
            shared.logger.notice(
                "activated a fetched CRL",
                metadata: ["authority": "\(authority.name)", "number": "\(contents.latestNumber ?? "none")", "entries": "\(contents.count)"])
        }
        func warn(_ message: Logger.Message, _ reason: String) {
            shared.logger.warning(message, metadata: ["authority": "\(authority.name)", "fingerprint": "\(authority.fingerprint)", "reason": "\(reason)"])
        }
        let lastError: String? = shared.fetchRecords.lists.withLock { $0.attempts[authority.fingerprint]?.error }
        if let error: String = fetch.error?.description, error != lastError { warn("failed to fetch a CRL", error) }
        if let error: String = fetch.result.deltaError, authority.deltaFetchError == nil { warn("failed to fetch a delta CRL", error) }
    }

    private func noteEnd(of fingerprint: String, error: String?) {
        let fetched = Set(shared.view.state.authorities.values.filter { $0.listURL != nil }.map(\.fingerprint))
        shared.fetchRecords.lists.withLock { book in
            book.record(fingerprint, error: error, at: shared.time.roughSeconds)
            // Of those that are gone nobody asks any more.
            book.keep(only: fetched)
        }
    }
}
