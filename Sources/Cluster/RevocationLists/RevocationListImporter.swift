import Crypto
import EventLoop
import HashTreeCollections
import Raft
import Tokens
import TrustStore

/// Carries out the import of a verified CRL file. `RevocationListImport` decides what it changes.
///
/// The steps are in Sources/Tokens/Authorities/DESIGN.md.
struct RevocationListImporter: Sendable {
    /// An import starts again if another one for the same CA gets in its way.
    private static let attemptsMax: Int = 3

    let destination: ChangeDestination
    /// Supplies the time and the threads. Changes go only to `destination`.
    let driver: MemberDriver
    /// The CAs that are about to be trusted. Their CRLs are staged.
    var additions: [NewAuthority] = []

    /// The state as it will be after the additions.
    var view: TokenView {
        additions.isEmpty ? destination.view.tokens : destination.view.tokens.applying(additions, at: now)
    }
    var now: Int64 { driver.shared.time.roughSeconds }

    /// Uploads the CRL, and activates it with the last entry. Until then, the previous CRL stays active.
    func run(
        _ file: RevocationListFile, of authority: String, from source: RevocationListImport.Source,
        by actor: TrustStore.Actor
    ) async throws(RevocationListFetchError) -> FetchedRevocationList {
        var attempt: Int = 1
        while true {
            let plan: RevocationListImport = try await plan(file, of: authority, from: source)
            do throws(ProposeError) {
                if plan.isNeeded { try await upload(plan, by: actor) }
                return result(of: plan, for: file, isNew: plan.isNeeded || attempt > 1)
            } catch {
                guard case .refused(let refusal) = error, refusal.code == .revocationListUnknown,
                    attempt < Self.attemptsMax
                else { throw .notCommitted(error) }
            }
            await waitForOtherUpload(of: plan.holder)
            attempt += 1
        }
    }

    /// The complete CRL that an import of this file would choose.
    func completeList(in file: RevocationListFile, of authority: String) async -> RevocationList? {
        await offLoop { [now] view in
            file.usableLists(for: authority, in: view).completeList(for: authority, in: view, at: now)
        }
    }

    /// Compares the file with the CRLs that the destination has now. This changes nothing.
    func plan(_ file: RevocationListFile, of authority: String, from source: RevocationListImport.Source)
        async throws(RevocationListFetchError) -> RevocationListImport
    {
        do throws(ProposeError) { try await destination.catchUp() } catch { throw .notCommitted(error) }
        do throws(RevocationListRefusal) { try file.usableLists(for: authority, in: view).check(at: now) } catch {
            throw .refused(error)
        }
        let plan: Result<RevocationListImport, RevocationListImport.Refusal> = await offLoop { [now] view in
            Result { () throws(RevocationListImport.Refusal) in
                try RevocationListImport(file, of: authority, from: source, in: view, at: now)
            }
        }
        return try plan.mapError { RevocationListFetchError.refused(.conflict($0)) }.get()
    }

    /// The leader deletes what an abandoned upload leaves behind.
    private func upload(_ plan: RevocationListImport, by actor: TrustStore.Actor) async throws(ProposeError) {
        var begin = BeginRevocationList(authority: plan.holder, contents: plan.contents)
        if additions.contains(where: { $0.fingerprint == plan.holder }) {
            begin.stagedFor = view.certificate(ofAuthority: plan.holder)?.issuerIdentity.text
        }
        if actor == .system {
            // Otherwise, a server with an older CRL would add a rejected entry to the log at every fetch.
            _ = try Rehearsal(startingFrom: destination.view).apply(begin, by: actor, at: now)
        }
        let id: String = try await destination.commit(begin, by: actor).result.id
        do throws(ProposeError) {
            // Another import may have finished since the plan was made. Any later one cancels this upload.
            guard view.state.revocationList(ofAuthority: plan.holder) == plan.active else {
                throw .refused(
                    CommandRefusal(
                        .revocationListUnknown, "another CRL of this CA was imported at the same time; try again"))
            }
            let entries = await offLoop { plan.entries(asList: id, in: $0.state) }
            for part in entries.parts { try await destination.commit(part: part, by: actor) }
            _ = try await destination.commit(entries.commit.withSubject(in: view.state), by: actor)
        } catch {
            if view.state.revocationLists[id] != nil {
                _ = try? await destination.commit(RemoveRevocationList(id: id), by: actor)
            }
            throw error
        }
    }

    private func result(of plan: RevocationListImport, for file: RevocationListFile, isNew: Bool)
        -> FetchedRevocationList
    {
        let state: TrustState = view.state
        var result = FetchedRevocationList(list: state.revocationList(ofAuthority: plan.holder), isNew: isNew)
        result.deltaRefusal = plan.deltaRefusal
        result.skipped = file.skipped
        result.omitsPartition = plan.omitsPartition
        result.omission = plan.omission
        return result
    }

    /// Comparing two large CRLs takes too long for a request loop, so it runs there only if no other thread is free.
    private func offLoop<Value: Sendable>(_ work: @escaping @Sendable (TokenView) -> Value) async -> Value {
        let view: TokenView = view
        do { return try await driver.shared.loop.runLong { work(view) } } catch { return work(view) }
    }

    /// Starting again immediately would cancel the upload that has cancelled this one.
    private func waitForOtherUpload(of authority: String) async {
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
