import EventLoop
import HashTreeCollections
import Raft
import Synchronization
import TrustStore

/// Brings external data into the log: the CRLs of trusted CAs and the keys of external issuers. Any thread may use it.
struct Fetches: Sendable {
    typealias KeyRefresh = Task<Result<Void, ProposeError>, Never>

    /// What a member remembers about its own fetches. Both tables have locks because every request loop uses them.
    final class Records: Sendable {
        let lists = Mutex(RevocationListBook())
        /// The refreshes in progress, by issuer name.
        fileprivate let keyRefreshes = Mutex<[String: KeyRefresh]>([:])
    }

    /// This allows for a DNS lookup, two requests and their log entries.
    private static let keyRefreshTimeout: Duration = .seconds(25)

    let driver: MemberDriver

    var shared: SharedMemberState { driver.shared }

    /// Call this when this member is no longer the leader, so that it shows no time for the next CRL fetch.
    func clearListSchedule() { shared.fetchRecords.lists.withLock { $0.unschedule() } }

    /// Asks the leader to fetch an issuer's keys, or joins the refresh that is already in progress.
    ///
    /// - Returns: Nil if the issuer is unknown or its keys come from a file. Also nil if the last request has been
    ///   answered and is less than `IssuerFetch.askSecondsMin` old.
    func keyRefresh(for name: String) -> KeyRefresh? {
        guard let issuer = shared.view.state.issuers[name], issuer.source != .file else { return nil }
        let now = shared.time.roughSeconds
        let records = shared.fetchRecords
        return records.keyRefreshes.withLock { refreshes in
            if let refresh = refreshes[name] { return refresh }
            guard issuer.fetch.isAsked || issuer.fetch.mayAsk(at: now) else { return nil }
            let refresh = KeyRefresh {
                defer { records.keyRefreshes.withLock { $0[name] = nil } }
                return await driver.outcome { (_: isolated MemberDriver) async throws(ProposeError) in
                    try await refreshKeys(of: name)
                }
            }
            refreshes[name] = refresh
            return refresh
        }
    }

    /// Logs a request for the issuer's keys, and waits until the result of the fetch is applied or the issuer is removed.
    private func refreshKeys(of name: String) async throws(ProposeError) {
        let deadline = MonotonicInstant.now() + Self.keyRefreshTimeout
        let request = try await driver.propose(
            AskForIssuerKeys(of: name), by: .system, requestID: .random(), timeout: Member.defaultTimeout)
        while true {
            let view = shared.view
            guard let issuer = view.state.issuers[name] else { return }
            // `answered` is the log index of the latest request for which the leader has attempted a fetch.
            let isAnswered = issuer.fetch.answered >= request.result.index
            if isAnswered { return }
            let now = MonotonicInstant.now()
            guard now < deadline else { throw .notApplied(waitedFor: view.index.next, applied: view.index) }
            _ = try await driver.waitUntilApplied(view.index.next, timeout: deadline - now)
        }
    }
}
