package import Crypto
import EventLoop
import HashTreeCollections
import Raft
package import Tokens
package import TrustStore

/// Writes the log entries that `RevocationListImport` plans. The steps are in Sources/Tokens/Authorities/DESIGN.md.
package struct RevocationListImporter: Sendable {
    /// An import starts again if another one for the same CA gets in its way.
    private static let attemptsMax: Int = 3

    let destination: ChangeDestination
    /// The CAs that are about to be trusted. Their CRLs are staged.
    package var additions: [NewAuthority] = []
    /// Stages the first CRL of a trusted CA too. The caller then commits `ActivateRevocationLists`.
    package var stagesFirstList: Bool = false
    package var options: RevocationListImport.Options = RevocationListImport.Options()

    package init(into destination: ChangeDestination) { self.destination = destination }

    /// The state as it will be after the additions.
    var view: TokenView {
        additions.isEmpty ? destination.view.tokens : destination.view.tokens.applying(additions, at: destination.now)
    }

    /// Uploads the new list, and activates or stages it with the last entry. Until then, the previous one stays active.
    package func run(_ lists: [RevocationList], of identity: AuthorityIdentity, by actor: TrustStore.Actor)
        async throws(RevocationListFetchError) -> FetchedRevocationList
    {
        var attempt: Int = 1
        while true {
            let plan: RevocationListImport = try await plan(lists, of: identity)
            do throws(ProposeError) {
                try await upload(plan, by: actor)
                var result = FetchedRevocationList(
                    list: view.state.revocationList(ofAuthority: plan.holder), isNew: plan.begin != nil || attempt > 1)
                result.deltaRefusal = plan.deltaRefusal
                result.undoneCount = plan.undoneCount
                return result
            } catch {
                guard case .refused(let refusal) = error, refusal.code == .revocationListUnknown,
                    attempt < Self.attemptsMax
                else { throw .notCommitted(error) }
            }
            await waitForOtherUpload(of: plan.holder)
            attempt += 1
        }
    }

    /// The holder of a list that waits for `ActivateRevocationLists`. The lists of `additions` do not, because each
    /// `NewAuthority` activates its own.
    package func holderToActivate(after result: FetchedRevocationList) -> String? {
        guard let list: RevocationListRecord = result.list, list.state == .staged else { return nil }
        return isAboutToBeAdded(list.authority) ? nil : list.authority
    }

    private func isAboutToBeAdded(_ fingerprint: String) -> Bool {
        additions.contains { $0.fingerprint == fingerprint }
    }

    private func plan(_ lists: [RevocationList], of identity: AuthorityIdentity) async throws(RevocationListFetchError)
        -> RevocationListImport
    {
        do throws(ProposeError) { try await destination.catchUp() } catch { throw .notCommitted(error) }
        let view: TokenView = view
        guard !view.authority(identity).certificates.isEmpty else { throw .noAuthority }
        let plan: Result<RevocationListImport, RevocationListRefusal> = await offLoop { [now = destination.now] in
            Result { () throws(RevocationListRefusal) in
                try RevocationListImport(
                    lists, of: view.authority(identity), options: options, in: view.state, at: now)
            }
        }
        return try plan.mapError(RevocationListFetchError.refused).get()
    }

    /// The leader deletes what an abandoned upload leaves behind.
    private func upload(_ plan: RevocationListImport, by actor: TrustStore.Actor) async throws(ProposeError) {
        guard var begin: BeginRevocationList = plan.begin else { return }
        let waitsForOthers: Bool = stagesFirstList && begin.canStageForTrustedCA && plan.authority.currentList == nil
        if waitsForOthers || isAboutToBeAdded(plan.holder) {
            begin.stagedFor = plan.authority.identity.text
        }
        let id: String = try await destination.commit(begin, by: actor).result.id
        do throws(ProposeError) {
            // Another import may have finished since the plan was made. Any later one cancels this upload.
            let view: TokenView = view
            guard view.authority(plan.authority.identity).lists == plan.authority.lists else {
                throw .refused(
                    CommandRefusal(
                        .revocationListUnknown, "another CRL of this CA was imported at the same time; try again"))
            }
            let entries = await offLoop { plan.entries(asList: id, in: view.state) }
            for part in entries.parts { try await destination.commit(part: part, by: actor) }
            try await destination.commit(entries.commit, by: actor)
        } catch {
            if destination.view.state.revocationLists[id] != nil {
                _ = try? await destination.commit(RemoveRevocationList(id: id), by: actor)
            }
            throw error
        }
    }

    /// Comparing two large CRLs takes too long for a request loop, so it runs there only if no other thread is free.
    private func offLoop<Value: Sendable>(_ work: @escaping @Sendable () -> Value) async -> Value {
        do { return try await destination.driver.shared.loop.runLong(work) } catch { return work() }
    }

    /// Starting again immediately would cancel the upload that has cancelled this one.
    private func waitForOtherUpload(of authority: String) async {
        let driver: MemberDriver = destination.driver
        let deadline: MonotonicInstant = .now() + Member.defaultTimeout
        while deadline > .now() {
            let view: MemberView = driver.shared.view
            let isUploading: Bool = view.state.revocationLists.values.contains {
                $0.authority == authority && $0.state == .uploading
            }
            guard isUploading, (try? await driver.waitUntilApplied(view.index.next, timeout: deadline - .now())) != nil
            else { return }
        }
    }
}
