import Crypto
package import EventLoop
import HashTreeCollections
import JOSE
import Logging
package import Raft
package import TLS
package import Tokens
package import TrustStore
import Synchronization

/// One member of a cluster: what every layer above asks and tells. Safe from any thread.
///
/// Reading and verifying are plain calls on the current view and never wait. Changes go through the
/// log from whichever member they arrive at.
package final class Member: Sendable {
    /// For how long whoever asked wants to wait: of the request that is being answered, if it says so.
    @TaskLocal package static var callerTimeout: Duration?
    package static var defaultTimeout: Duration { callerTimeout ?? .seconds(5) }

    let driver: MemberDriver
    let shared: SharedMemberState
    let loop: EventLoop
    let storage: StorageThread
    let directory: DataDirectory
    /// The first address that the cluster had for this member, before this run could announce another.
    let addressAtStart: String?
    private let tlsIdentity: Mutex<TLSServerIdentity>
    /// The cluster's own imported key, in the version that is known to be everywhere.
    let settledImportedKey = Mutex(LogIndex.zero)
    let backupsRunning = BackupPlace.Register()
    let subjectIndex: SharedSubjectIndex
    let latestForecast: Mutex<DiskForecast?> = Mutex(nil)
    let auditUpkeep: Mutex<Task<Void, Never>?> = Mutex(nil)
    var uses: UseRecorder { shared.uses }
    private let onTLSChange = HandlerBox<Bool>()

    init(driver: MemberDriver, storage: StorageThread, directory: DataDirectory) async throws(StartError) {
        self.driver = driver
        shared = driver.shared
        loop = shared.loop
        self.storage = storage
        self.directory = directory
        addressAtStart = shared.view.state.members[shared.identity.id]?.addresses.first
        subjectIndex = SharedSubjectIndex(path: directory.auditIndexPath)
        do {
            tlsIdentity = Mutex(try await driver.outcome { (driver: isolated MemberDriver) async throws in try driver.serverIdentity() }.get())
        } catch {
            throw .internalFailure("cannot use the server certificate: \(error)")
        }
        shared.listeners.serverIdentity.set { [weak self] identity in self?.replaceTLS(identity) }
        restoreUses()
        await driver.start()
    }

    var identity: MemberIdentity { shared.identity }
    var logger: Logger { shared.logger }

    package var id: MemberID { identity.id }
    /// As the cluster knows it now; a member that waits for its first entries goes by the name it joined with.
    package var name: String { view.state.members[id]?.name ?? identity.name }
    package var clusterID: String { identity.clusterID }
    package var isVerifier: Bool { identity.isVerifier }

    // MARK: - Reading

    package var view: MemberView { shared.view }

    /// A joiner serves before it has read the log as far as its own join. Until then its state is empty, or of former times.
    package func isBeforeItsJoin(_ view: MemberView) -> Bool {
        // By the one table first: to hand over the state counts a reference for each of its tables.
        !view.tokens.state.members.keys.contains(identity.id) && !view.state.hasOrHad(member: identity.id)
    }

    /// The cluster's; this machine's own clock is one of those that correct it.
    package var time: ClusterTime { shared.time }

    package func freshness(of view: MemberView) -> Freshness {
        view.freshness(now: .now())
    }

    /// The whole verdict about a token: signature, rules, and whether this member may vouch at all.
    ///
    /// Freshness is judged last and at this moment, after the signature, so that time spent on the
    /// signature counts against it. A stale member reports only a `FinalRejection`, because it must not
    /// make the holder discard a token that a newer state accepts.
    ///
    /// - Parameter isUse: false if the token is only being examined, for example to revoke it.
    package func verify(
        _ token: borrowing Span<UInt8>, in view: MemberView, expecting: Expectation, cache: SignatureCache?, isUse: Bool = true
    ) -> Verdict {
        var at = MonotonicInstant(nanoseconds: 0)
        return judge(token, in: view, expecting: expecting, cache: cache, isUse: isUse, at: &at, mayVouch: \.vouches).verdict
    }

    /// As `verify`, with the freshness that it was judged by, for the answer to tell.
    ///
    /// - Parameter at: set to when it was judged, which then needs not be asked of the clock once more.
    package func vouch(
        _ token: borrowing Span<UInt8>, in view: MemberView, expecting: Expectation, cache: SignatureCache?, at: inout MonotonicInstant
    ) -> (verdict: Verdict, freshness: Freshness) {
        judge(token, in: view, expecting: expecting, cache: cache, at: &at, mayVouch: \.vouches)
    }

    /// As `verify`, for the token of whoever calls this member. The policy `serve` lets a member vouch for others from
    /// what it knew last; nobody may act on this cluster by that.
    ///
    /// - Parameter asLastKnown: for what changes nothing and is about this member alone.
    package func authenticate(
        _ token: borrowing Span<UInt8>, in view: MemberView, expecting: Expectation, cache: SignatureCache?, asLastKnown: Bool = false,
        isUse: Bool = true
    ) -> Verdict {
        if asLastKnown {
            let known = TokenVerifier.verify(copy token, in: view.tokens, now: time.roughSeconds, expecting: expecting, cache: cache)
            if case .accepted(let verified) = known {
                if isUse { uses.record(verified, in: view.tokens, now: time.roughSeconds) }
                return known
            }
        }
        var at = MonotonicInstant(nanoseconds: 0)
        return judge(token, in: view, expecting: expecting, cache: cache, isUse: isUse, at: &at, mayVouch: \.isFresh).verdict
    }

    private func judge(
        _ token: borrowing Span<UInt8>, in view: MemberView, expecting: Expectation, cache: SignatureCache?, isUse: Bool = true,
        at: inout MonotonicInstant, mayVouch: (Freshness) -> Bool
    ) -> (verdict: Verdict, freshness: Freshness) {
        let now = time.seconds
        let result = TokenJudge.judge(
            copy token, in: view.tokens, now: now ?? time.roughSeconds, isTimeKnown: now != nil, expecting: expecting, cache: cache,
            freshness: {
                view.freshness(at: {
                    at = .now()
                    return at
                })
            }, mayVouch: mayVouch, wantKeys: { wantKeys(of: $0) })
        if isUse, let now, case .accepted(let verified) = result.verdict { uses.record(verified, in: view.tokens, now: now) }
        return result
    }

    package func explain(_ token: [UInt8], in view: MemberView, expecting: Expectation = Expectation(), namingDeletions: Bool = true) -> Explanation {
        let now = time.seconds
        var explanation = TokenExplainer.explain(token, in: view.tokens, now: now ?? time.roughSeconds, expecting: expecting, namingDeletions: namingDeletions)
        if now == nil { explanation = explanation.judgedWithoutTime() }
        let freshness = freshness(of: view)
        let isFinal: Bool = freshness.isFresh || verify(token.span, in: view, expecting: expecting, cache: nil, isUse: false).reason != .memberStale
        return explanation.judged(
            byMemberFresh: freshness.isFresh, vouching: freshness.vouches, ageMilliseconds: freshness.ageMilliseconds, isRejectionFinal: isFinal)
    }

    /// A founder, also one that was killed at once, knows its cluster when it has applied its own first entries.
    package var awaitsItsFounding: Bool { view.state.cluster == nil && shared.bootstrapPeers.isEmpty }

    /// What keeps this member from taking part in the log, for readiness; nil when nothing does.
    package var trouble: String? {
        let lifecycle = shared.lifecycle
        // A verifier works without its disk. If its backlog fills up, it becomes stale.
        return lifecycle.haltReason ?? lifecycle.quarantineReason ?? (isVerifier ? nil : storage.trouble)
    }

    /// Like `trouble`, but without a full disk while no quorum can write and this member still accepts tokens.
    package var troubleAffectingReadiness: String? {
        guard shared.isDiskTroubleShared.load(ordering: .relaxed), freshness(of: view).vouches else { return trouble }
        let lifecycle: Lifecycle = shared.lifecycle
        return lifecycle.haltReason ?? lifecycle.quarantineReason
    }

    /// Calls `tell` at once and then about every `period`, on the cluster loop, for as long as that loop makes progress.
    package func reportProgress(every period: Duration, _ tell: @escaping @Sendable () -> Void) async {
        await driver.reportProgress(every: period, tell)
    }

    // MARK: - Listeners

    package var serverTLS: TLSServerIdentity { tlsIdentity.withLock { $0 } }

    /// Called whenever the listeners must present something new; at most one handler.
    package func onServerTLSChange(_ handler: @escaping @Sendable (_ isForClients: Bool) -> Void) {
        onTLSChange.set(handler)
    }

    /// Called with the fingerprints of client certificates that are trusted no more, once this member's view says so; at
    /// most one handler.
    package func onCertificatesDistrusted(_ handler: @escaping @Sendable (Set<String>) -> Void) {
        shared.listeners.distrusted.set(handler)
    }

    /// Called on the cluster loop after each step of the log, once this member's view has it; at most one handler, which
    /// must not take long.
    package func onApplied(_ handler: @escaping @Sendable (AppliedChanges) -> Void) {
        shared.listeners.applied.set(handler)
    }

    /// Called on the cluster loop when something about the cluster changed; at most one handler, which must not take long.
    package func onClusterEvent(_ handler: @escaping @Sendable (ClusterEvent) -> Void) {
        shared.listeners.clusterEvent.set(handler)
    }

    private func replaceTLS(_ identity: TLSServerIdentity) {
        let former = tlsIdentity.withLock { exchange(&$0, with: identity) }
        // Every change of a setting touches the record that it stands in.
        guard former.chain != identity.chain || former.own != identity.own else { return }
        onTLSChange.call(former.chain != identity.chain)
    }

    /// Takes over a connection whose ALPN chose the members' protocol. From any loop.
    ///
    /// Anybody can offer that protocol, so strangers are dropped here, on the loop that accepted
    /// them: the cluster loop, which keeps the leader's heartbeats, only hears from known keys.
    package func accept(peer: DetachedTLSStream) {
        guard let key = peer.peerCertificate?.subjectPublicKeyInfo, shared.peerKeys.admits(key, shared) else { return }
        loop.execute { [driver] in driver.assumeIsolated { $0.accept(peer) } }
    }

    // MARK: - Changing

    /// Carries a change through the log; returns when this member's view contains it.
    @discardableResult package func propose(
        _ body: any Change, by actor: TrustStore.Actor, requestID: RequestID? = nil,
        timeout: Duration = defaultTimeout
    ) async throws(ProposeError) -> Committed {
        try await destination(for: nil).commit(body, by: actor, requestID: requestID, timeout: timeout)
    }

    @discardableResult package func waitUntilApplied(
        _ index: LogIndex, timeout: Duration = defaultTimeout
    ) async throws(ProposeError) -> LogIndex {
        guard view.index < index else { return view.index }
        return try await driver.waitUntilApplied(index, timeout: timeout)
    }

    @discardableResult package func readBarrier(
        timeout: Duration = defaultTimeout
    ) async throws(ProposeError) -> LogIndex {
        try await driver.readBarrier(timeout: timeout)
    }

    /// Waits until what this member's view contains since `index` holds on every member, and says why
    /// for each. Takes `max_staleness` or `limit` at most.
    package func untilEverywhere(_ index: LogIndex, limit: Duration? = nil) async throws(ProposeError) -> [MemberEffect] {
        try await driver.waitEverywhere(index, limit: limit) + effectsInLaterCopy
    }

    /// Returns the new leader's name. Takes little more than an election timeout at most.
    @discardableResult package func transferLeadership(
        to name: String? = nil, timeout: Duration = defaultTimeout
    ) async throws(TransferError) -> String {
        try await driver.transferLeadership(to: name, timeout: timeout)
    }

    /// Replaces this member's log and state by its leader's snapshot (docs/consensus.md §10).
    package func heal() async throws(HealError) {
        try await driver.heal()
    }

    static let handOverMax: Duration = .seconds(2)

    /// Before the last requests are finished: whoever leads next can take changes meanwhile.
    package func handOver() async { await driver.transferLeadershipBeforeStopping(within: Self.handOverMax) }

    package func stop() async {
        await driver.stop()
        await saveUses()
        await stopAuditUpkeep()
        await storage.close()
        loop.shutdown()
        directory.release()
    }
}
