import Crypto
import EventLoop
import HashTreeCollections
import Logging
import Raft
import Synchronization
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
    /// - Returns: the id of the list in force.
    func importRevocationList(
        _ list: RevocationList, of authority: String, by actor: TrustStore.Actor
    ) async throws(ProposeError) -> Committed {
        // What this member holds may be gone by now: it asks before it says that there is nothing to do.
        if heldList(of: authority)?.contents.hash == list.hash {
            _ = try await driver.readBarrier(timeout: Member.defaultTimeout)
        }
        if let held = heldList(of: authority), held.contents.hash == list.hash {
            return Committed(index: held.index, result: CommandResult(id: held.id, index: held.index))
        }
        let contents = RevocationListContents(
            number: list.number, thisUpdateAt: list.thisUpdateAt, nextUpdateAt: list.nextUpdateAt, hash: list.hash,
            count: Int64(list.serials.count), isForUsersOnly: list.isForUsersOnly, points: list.points)
        let begun = try await change(BeginRevocationList(authority: authority, contents: contents), by: actor)
        let id = begun.result.id
        do throws(ProposeError) {
            for part in await parts(of: list, asList: id) {
                _ = try await driver.propose(part: part, by: actor, timeout: Member.defaultTimeout)
            }
            return try await change(CommitRevocationList(id: id), by: actor)
        } catch {
            // The same list may come by a fetch and by an operator at once: the later one goes on, and both are done with it.
            if case .refused(let refusal) = error, refusal.code == .revocationListUnknown, let done = await otherImport(of: list, authority) {
                return done
            }
            _ = try? await change(RemoveRevocationList(id: id), by: actor)
            throw error
        }
    }

    /// Comparing two large CRLs takes too long for a request loop, so it runs there only if no other thread is free.
    private func parts(of list: RevocationList, asList id: String) async -> [any Change] {
        let plan: @Sendable () -> [any Change] = { [state = shared.view.state] in
            RevocationListParts.plan(list.serials.groups.map { PackedSerials(length: $0.length, bytes: $0.bytes) }, asList: id, in: state)
        }
        return (try? await shared.loop.runLong(plan)) ?? plan()
    }

    /// Waits until somebody else has put the same list in force; nil when nobody does in time.
    private func otherImport(of list: RevocationList, _ authority: String) async -> Committed? {
        let deadline = MonotonicInstant.now() + Member.defaultTimeout
        while deadline > .now() {
            if let held = heldList(of: authority), held.contents.hash == list.hash {
                return Committed(index: held.index, result: CommandResult(id: held.id, index: held.index))
            }
            guard (try? await driver.waitUntilApplied(shared.view.index.next, timeout: deadline - .now())) != nil else { return nil }
        }
        return nil
    }

    private func heldList(of authority: String) -> RevocationListRecord? {
        shared.view.state.revocationList(ofAuthority: authority)
    }

    private func change(_ body: any Change, by actor: TrustStore.Actor) async throws(ProposeError) -> Committed {
        try await driver.propose(body, by: actor, requestID: .random(), timeout: Member.defaultTimeout)
    }

    // MARK: - Fetching

    /// Fetches an authority's CRL from here, and puts it in force if it is another one than is held. One fetch of an authority at
    /// a time on each member.
    func fetchRevocationList(
        of fingerprint: String, by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        guard let authority = shared.view.state.authorities[fingerprint] else { throw .noAuthority }
        guard authority.listURL != nil else { throw .noURL }
        guard shared.fetchRecords.lists.withLock({ $0.begin(fingerprint) }) else { throw .underWay }
        do throws(RevocationListFetchError) {
            let fetched = try await fetchAndImport(authority, by: actor)
            noteEnd(of: fingerprint, error: nil)
            if fetched.isNew {
                shared.logger.notice(
                    "activated a fetched CRL",
                    metadata: ["authority": "\(authority.name)", "number": "\(fetched.list?.contents.number ?? "none")", "entries": "\(fetched.list?.contents.count ?? 0)"])
            }
            return fetched
        } catch {
            noteEnd(of: fingerprint, error: "\(error)")
            shared.logger.warning("failed to fetch a CRL", metadata: ["authority": "\(authority.name)", "fingerprint": "\(fingerprint)", "reason": "\(error)"])
            throw error
        }
    }

    private func noteEnd(of fingerprint: String, error: String?) {
        let fetched = Set(shared.view.state.authorities.values.filter { $0.listURL != nil }.map(\.fingerprint))
        shared.fetchRecords.lists.withLock { book in
            book.end(fingerprint, error: error, at: shared.time.roughSeconds)
            // Of those that are gone nobody asks any more.
            book.keep(only: fetched)
        }
    }

    private func fetchAndImport(
        _ authority: AuthorityRecord, by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        let list = try await RevocationListFetch(authority: authority).run(at: { [time = shared.time] in time.roughSeconds })
        let former = heldList(of: authority.fingerprint)?.id
        do throws(ProposeError) {
            let committed = try await importRevocationList(list, of: authority.fingerprint, by: actor)
            return FetchedRevocationList(list: heldList(of: authority.fingerprint), isNew: committed.result.id != former)
        } catch {
            throw .notCommitted(error)
        }
    }
}
