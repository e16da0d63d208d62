import Crypto
import EventLoop
import HashTreeCollections
import Logging
import Raft
import Synchronization
import Tokens
package import TrustStore

/// What a fetch came to.
package struct FetchedRevocationList: Sendable {
    /// The one in force now.
    package let list: RevocationListRecord?
    /// False when it was in force already.
    package let isNew: Bool
}

extension Fetches {
    /// Puts a CRL, whose signature was checked, through the log piece by piece, and in force with the last entry. Until then
    /// the one before it stays in force; what is left of one that was given up is swept by the leader.
    ///
    /// In a rehearsal, it changes only the rehearsed state.
    func importRevocationList(
        _ list: RevocationList, of authority: String, by actor: TrustStore.Actor
    ) async throws(ProposeError) -> FetchedRevocationList {
        // The plan depends on the CRLs that the cluster has now.
        if Rehearsal.current == nil { _ = try await driver.readBarrier(timeout: Member.defaultTimeout) }
        let plan = RevocationListImport(list, of: authority, in: newestView)
        if let existing = plan.existing { return FetchedRevocationList(list: existing, isNew: false) }
        try await requireNoConflict(plan)
        let begun = try await change(BeginRevocationList(authority: plan.holder, contents: list.contents), by: actor)
        let id = begun.result.id
        do throws(ProposeError) {
            // Another import may have finished meanwhile. Any later one cancels this upload.
            try await requireNoConflict(plan)
            let parts: [any Change] = await offLoop { RevocationListParts.plan(list.packedSerials, asList: id, in: $0) }
            for part in parts { try await upload(part, by: actor) }
            _ = try await change(CommitRevocationList(id: id, superseded: plan.superseded), by: actor)
        } catch {
            // The same list may come by a fetch and by an operator at once: the later one goes on, and both are done with it.
            guard case .refused(let refusal) = error, refusal.code == .revocationListUnknown, await otherImport(of: list, plan.holder) else {
                _ = try? await change(RemoveRevocationList(id: id), by: actor)
                throw error
            }
        }
        return FetchedRevocationList(list: heldList(of: plan.holder), isNew: true)
    }

    private var newestView: TokenView { (Rehearsal.current?.view ?? shared.view).tokens }

    private func requireNoConflict(_ plan: RevocationListImport) async throws(ProposeError) {
        if let conflict: String = await offLoop(plan.conflict) { throw .refused(CommandRefusal(.invalid, conflict)) }
    }

    /// Comparing two large CRLs takes too long for a request loop, so it runs there only if no other thread is free.
    private func offLoop<Value: Sendable>(_ work: @escaping @Sendable (TrustState) -> Value) async -> Value {
        let state: TrustState = newestView.state
        do { return try await shared.loop.runLong { work(state) } } catch { return work(state) }
    }

    /// Waits until another import has activated the same CRL. Returns false if none does in time.
    private func otherImport(of list: RevocationList, _ authority: String) async -> Bool {
        let deadline = MonotonicInstant.now() + Member.defaultTimeout
        while deadline > .now() {
            if heldList(of: authority)?.contents.hash == list.hash { return true }
            guard (try? await driver.waitUntilApplied(shared.view.index.next, timeout: deadline - .now())) != nil else { return false }
        }
        return false
    }

    private func heldList(of authority: String) -> RevocationListRecord? {
        newestView.state.revocationList(ofAuthority: authority)
    }

    private func change(_ body: any Change, by actor: TrustStore.Actor) async throws(ProposeError) -> Committed {
        if let rehearsal = Rehearsal.current { return try rehearsal.apply(body, by: actor, at: shared.time.roughSeconds) }
        return try await driver.propose(body, by: actor, requestID: .random(), timeout: Member.defaultTimeout)
    }

    private func upload(_ part: any Change, by actor: TrustStore.Actor) async throws(ProposeError) {
        if Rehearsal.current == nil {
            _ = try await driver.propose(part: part, by: actor, timeout: Member.defaultTimeout)
        } else {
            _ = try await change(part, by: actor)
            // A rehearsal runs on a request loop.
            await Task.yield()
        }
    }

    // MARK: - Fetching

    /// Fetches an authority's CRL from here, and puts it in force if it is another one than is held. One fetch of an authority at
    /// a time on each member.
    func fetchRevocationList(
        of fingerprint: String, by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        guard let authority = shared.view.state.authorities[fingerprint] else { throw .noAuthority }
        guard authority.listURL != nil else { throw .noURL }
        if Rehearsal.current != nil {
            let fetched: FetchedRevocationList = try await fetchAndImport(authority, by: actor)
            await noteFetch(of: authority, error: nil)
            return fetched
        }
        guard shared.fetchRecords.lists.withLock({ $0.begin(fingerprint) }) else { throw .underWay }
        defer { shared.fetchRecords.lists.withLock { $0.end(fingerprint) } }
        do throws(RevocationListFetchError) {
            let fetched = try await fetchAndImport(authority, by: actor)
            await noteFetch(of: authority, error: nil)
            if fetched.isNew {
                shared.logger.notice(
                    "activated a fetched CRL",
                    metadata: ["authority": "\(authority.name)", "number": "\(fetched.list?.contents.number ?? "none")", "entries": "\(fetched.list?.contents.count ?? 0)"])
            }
            return fetched
        } catch {
            await noteFetch(of: authority, error: error)
            shared.logger.warning("failed to fetch a CRL", metadata: ["authority": "\(authority.name)", "fingerprint": "\(fingerprint)", "reason": "\(error)"])
            throw error
        }
    }

    /// Records the result of a fetch on this member, and replicates it if it differs from the previous one.
    ///
    /// - Parameter authority: The record whose URL was fetched.
    func noteFetch(of authority: AuthorityRecord, error: RevocationListFetchError?) async {
        if Rehearsal.current == nil { noteEnd(of: authority.fingerprint, error: error?.description) }
        let state: TrustState = newestView.state
        guard state.supports(.revocationListFetchFailures), error?.concernsSource ?? true,
            let url: String = authority.listURL, let current: AuthorityRecord = state.authorities[authority.fingerprint]
        else { return }
        let member: String = state.members[shared.identity.id]?.name ?? shared.identity.name
        guard let note = NoteRevocationListFetch(error: error?.description, fetching: url, of: current, by: member) else { return }
        // If this fails, the next fetch tries again.
        _ = try? await change(note, by: .system)
    }

    private func noteEnd(of fingerprint: String, error: String?) {
        let fetched = Set(shared.view.state.authorities.values.filter { $0.listURL != nil }.map(\.fingerprint))
        shared.fetchRecords.lists.withLock { book in
            book.record(fingerprint, error: error, at: shared.time.roughSeconds)
            // Of those that are gone nobody asks any more.
            book.keep(only: fetched)
        }
    }

    private func fetchAndImport(
        _ authority: AuthorityRecord, by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        let list = try await RevocationListFetch(authority: authority).run(at: { [time = shared.time] in time.roughSeconds })
        do throws(ProposeError) {
            return try await importRevocationList(list, of: authority.fingerprint, by: actor)
        } catch {
            throw .notCommitted(error)
        }
    }
}
