import Crypto
import EventLoop
import HashTreeCollections
import Raft
import Tokens
package import TrustStore

/// The result of importing or fetching a CRL.
package struct FetchedRevocationList: Sendable {
    /// The CRL that is active now.
    package let list: RevocationListRecord?
    /// False if it was active already.
    package internal(set) var isNew: Bool
    /// Why a delta CRL in an imported file was left out.
    var deltaRefusal: DeltaRefusal?
    /// Why the delta CRL could not be fetched. The CA's status reports it.
    var deltaError: String?
    fileprivate var skipped: [RevocationListError] = []
    fileprivate var omitsPartition: Bool = false
    fileprivate var awaitsUpgrade: Bool = false

    init(list: RevocationListRecord?, isNew: Bool) {
        self.list = list
        self.isNew = isNew
    }

    /// What was left out, in whole sentences.
    package var warnings: [String] {
        var warnings: [String] = skipped.map { "A CRL in the file was skipped: \($0)." }
        let isOmissionInStatus: Bool = list?.contents.omitsPartition ?? false
        if omitsPartition, !isOmissionInStatus {
            let problem: AuthorityProblem = .omittedPartition
            warnings.append("This CA is only partly checked: \(problem.detail). \(problem.advice)")
        }
        if let refusal: DeltaRefusal = awaitsUpgrade ? .needsUpgrade : deltaRefusal {
            warnings.append("The delta CRL is not applied: \(refusal).")
        }
        return warnings
    }
}

extension Fetches {
    /// An import starts again if another one for the same CA gets in its way.
    private static let importAttemptsMax: Int = 3

    var newestView: TokenView { (Rehearsal.current?.view ?? shared.view).tokens }

    func currentList(of authority: String) -> RevocationListRecord? { newestView.currentList(ofAuthority: authority) }

    /// Uploads a verified CRL through the log, and activates it with the last entry. Until then, the previous CRL stays
    /// active. The leader deletes what an abandoned upload leaves behind.
    ///
    /// In a rehearsal, it changes only the rehearsed state.
    func importRevocationList(
        _ file: RevocationListFile, of authority: String, from source: RevocationListImport.Source,
        by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        var attempt: Int = 1
        while true {
            let plan: RevocationListImport = try await planImport(file, of: authority, from: source)
            do throws(ProposeError) {
                if plan.isNeeded { try await upload(plan, by: actor) }
                return result(of: plan, for: file, isNew: plan.isNeeded || attempt > 1)
            } catch {
                guard case .refused(let refusal) = error, refusal.code == .revocationListUnknown,
                    attempt < Self.importAttemptsMax
                else { throw .notCommitted(error) }
            }
            await waitForOtherUpload(of: plan.holder)
            attempt += 1
        }
    }

    /// The complete CRL that an import of this file would choose.
    func completeList(in file: RevocationListFile, of authority: String) async -> RevocationList? {
        let now: Int64 = shared.time.roughSeconds
        return await offLoop { file.completeList(for: authority, in: $0, at: now) }
    }

    /// Compares the file with the CRLs that the cluster has now.
    func planImport(_ file: RevocationListFile, of authority: String, from source: RevocationListImport.Source)
        async throws(RevocationListFetchError)
        -> RevocationListImport
    {
        do throws(ProposeError) {
            if Rehearsal.current == nil { _ = try await driver.readBarrier(timeout: Member.defaultTimeout) }
        } catch {
            throw .notCommitted(error)
        }
        let now: Int64 = shared.time.roughSeconds
        let plan: Result<RevocationListImport, RevocationListImport.Refusal> = await offLoop { view in
            Result { () throws(RevocationListImport.Refusal) in
                try RevocationListImport(file, of: authority, from: source, in: view, at: now)
            }
        }
        return try plan.mapError { RevocationListFetchError.refused(.conflict($0)) }.get()
    }

    private func result(of plan: RevocationListImport, for file: RevocationListFile, isNew: Bool)
        -> FetchedRevocationList
    {
        let state: TrustState = newestView.state
        var result = FetchedRevocationList(list: state.revocationList(ofAuthority: plan.holder), isNew: isNew)
        result.deltaRefusal = plan.deltaRefusal
        result.skipped = file.skipped
        result.omitsPartition = plan.omitsPartition
        let hasDeltas: Bool = !file.deltas.isEmpty || file.completeLists.contains { $0.deltaPoints != nil }
        result.awaitsUpgrade = hasDeltas && !state.supports(.deltaRevocationLists)
        return result
    }

    private func upload(_ plan: RevocationListImport, by actor: TrustStore.Actor) async throws(ProposeError) {
        let begin = BeginRevocationList(authority: plan.holder, contents: plan.contents)
        if actor == .system, Rehearsal.current == nil {
            // Otherwise, a server with an older CRL would add a rejected entry to the log at every fetch.
            _ = try Rehearsal(startingFrom: shared.view).apply(begin, by: actor, at: shared.time.roughSeconds)
        }
        let id: String = try await change(begin, by: actor).result.id
        do throws(ProposeError) {
            // Another import may have finished since the plan was made. Any later one cancels this upload.
            guard newestView.state.revocationList(ofAuthority: plan.holder) == plan.active else {
                throw .refused(
                    CommandRefusal(
                        .revocationListUnknown, "another CRL of this CA was imported at the same time; try again"))
            }
            let entries = await offLoop { plan.entries(asList: id, in: $0.state) }
            for part in entries.parts { try await upload(part, by: actor) }
            _ = try await change(entries.commit.withSubject(in: newestView.state), by: actor)
        } catch {
            if newestView.state.revocationLists[id] != nil {
                _ = try? await change(RemoveRevocationList(id: id), by: actor)
            }
            throw error
        }
    }

    /// Comparing two large CRLs takes too long for a request loop, so it runs there only if no other thread is free.
    private func offLoop<Value: Sendable>(_ work: @escaping @Sendable (TokenView) -> Value) async -> Value {
        let view: TokenView = newestView
        do { return try await shared.loop.runLong { work(view) } } catch { return work(view) }
    }

    /// Starting again at once would cancel the upload that has cancelled this one.
    private func waitForOtherUpload(of authority: String) async {
        let deadline: MonotonicInstant = .now() + Member.defaultTimeout
        while deadline > .now() {
            let view: MemberView = shared.view
            let isUploading: Bool = view.state.revocationLists.values.contains {
                $0.authority == authority && !$0.isInForce
            }
            guard isUploading, (try? await driver.waitUntilApplied(view.index.next, timeout: deadline - .now())) != nil
            else { return }
        }
    }

    func change(_ body: any Change, by actor: TrustStore.Actor) async throws(ProposeError) -> Committed {
        if let rehearsal = Rehearsal.current {
            return try rehearsal.apply(body, by: actor, at: shared.time.roughSeconds)
        }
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
}
