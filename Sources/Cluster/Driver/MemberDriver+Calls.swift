import EventLoop
import Logging
import Raft
import TrustStore

/// The driver's interface for other threads. Each method turns a `CallResult` into a value or a typed error.
extension MemberDriver {
    /// The longest time that one part of a long import waits for the replicas.
    static let importDelayMax: Duration = .seconds(2)

    /// Runs `work` on the cluster loop, and returns its result or error as a value.
    ///
    /// Callers on other threads must use this and throw only afterwards. If a function only throws after a call to an
    /// actor, Swift 6.3 omits the switch back to the caller's executor in release builds (swiftlang/swift#88259). The
    /// caller would then access a request loop's state from the cluster loop, which ends the process.
    ///
    /// The function is not inlined, so that the switch back happens before the error is visible to the caller.
    @inline(never)
    func outcome<Value: Sendable, Failure: Error>(
        of work: @Sendable (isolated MemberDriver) async throws(Failure) -> Value
    ) async -> Result<Value, Failure> {
        do throws(Failure) {
            return .success(try await work(self))
        } catch {
            return .failure(error)
        }
    }

    /// Asks the core a question from any thread.
    nonisolated func ask<Value: Sendable>(_ question: @Sendable (MemberCore, ClockReading) -> Value) async -> Value {
        await outcome { (driver: isolated MemberDriver) async throws(Never) in driver.query(question) }.get()
    }

    private nonisolated func call(_ call: MemberCall) async -> CallResult {
        await outcome { (driver: isolated MemberDriver) async throws(Never) in await driver.result(of: call) }.get()
    }

    // MARK: - Changes

    /// Replicates a change, and returns when this member's view contains it.
    ///
    /// The caller's task stays on its own thread and encodes the proposal there. A call to the actor would need two more
    /// thread switches.
    nonisolated func propose(
        _ change: any Change, by actor: TrustStore.Actor, requestID: RequestID, timeout: Duration
    ) async throws(ProposeError) -> Committed {
        let proposal = TrustStore.Proposal(
            requestID: requestID, proposedAfter: shared.view.index, actor: actor, change: change)
        let encoded = try EncodedProposal(proposal)
        let result: CallResult = await withCheckedContinuation { continuation in
            let isQueued = shared.loop.execute { [self] in
                assumeIsolated { $0.begin(.propose(encoded, timeout: timeout), continuation) }
            }
            if !isQueued { continuation.resume(returning: .failed(.stopping)) }
        }
        guard case .committed(let committed) = result else { throw result.error }
        return committed
    }

    /// Replicates one part of a long import. It first waits while the replicas are behind.
    nonisolated func propose(part: any Change, by actor: TrustStore.Actor, timeout: Duration) async throws(ProposeError)
        -> Committed
    {
        let deadline = MonotonicInstant.now() + Self.importDelayMax
        await refreshReports()
        while await ask({ $0.lifecycle.isRunning && $1.monotonic < deadline && !$0.hasRoomForImportPart(at: $1) }) {
            await pause(for: shared.tick)
            await refreshReports()
        }
        let committed = try await propose(part, by: actor, requestID: .random(), timeout: timeout)
        await ask { $0.handle(.importPartCommitted(committed.index), at: $1) }
        return committed
    }

    // MARK: - Waits

    nonisolated func waitUntilApplied(_ index: LogIndex, timeout: Duration) async throws(ProposeError) -> LogIndex {
        let result = await call(.waitUntilApplied(index, timeout: timeout))
        guard case .applied(let applied) = result else { throw result.error }
        return applied
    }

    nonisolated func readBarrier(timeout: Duration) async throws(ProposeError) -> LogIndex {
        let result = await call(.readBarrier(timeout: timeout))
        guard case .applied(let applied) = result else { throw result.error }
        return applied
    }

    nonisolated func waitEverywhere(_ index: LogIndex, limit: Duration?) async throws(ProposeError) -> [MemberEffect] {
        let result = await call(.waitEverywhere(index, limit: limit))
        guard case .propagated(let members) = result else { throw result.error }
        return members
    }

    /// On a replica, this waits briefly for the reports of the members that it has no connection to.
    nonisolated func refreshReports() async { _ = await call(.refreshReports) }

    /// Waits on the loop's own timer, which the wall clock does not affect.
    nonisolated func pause(for duration: Duration) async {
        await outcome { (driver: isolated MemberDriver) async throws(Never) in
            let timer = LoopTimer(on: driver.shared.loop)
            await withCheckedContinuation(isolation: driver) { continuation in
                timer.schedule(after: duration) { continuation.resume() }
            }
            withExtendedLifetime(timer) {}
        }.get()
    }

    // MARK: - Operations

    /// Returns the name of the new leader.
    nonisolated func transferLeadership(to name: String?, timeout: Duration) async throws(TransferError) -> String {
        switch await call(.transferLeadership(to: name, timeout: timeout)) {
        case .transferred(let leader): return leader
        case .transferFailed(let error): throw error
        case let other: other.isUnexpected()
        }
    }

    /// Transfers leadership before this member stops. Otherwise, the cluster would have no leader for an election timeout.
    nonisolated func transferLeadershipBeforeStopping(within timeout: Duration) async {
        guard await ask({ core, _ in core.lifecycle.isRunning && core.isLeader && core.voters.count > 1 }) else {
            return
        }
        do throws(TransferError) {
            let successor = try await transferLeadership(to: nil, timeout: timeout)
            shared.logger.notice("transferred leadership before stopping", metadata: ["to": "\(successor)"])
        } catch {
            // This is expected when all members stop together.
            shared.logger.notice("stopping without a transfer of leadership", metadata: ["reason": "\(error)"])
        }
    }

    /// Asks the core to replace this member's log and state with the leader's snapshot.
    nonisolated func heal() async throws(HealError) {
        if case .healFailed(let error) = await call(.heal) { throw error }
    }

    nonisolated var fetches: Fetches { Fetches(driver: self) }
}

extension CallResult {
    /// The error of a call that did not return its usual result.
    fileprivate var error: ProposeError {
        guard case .failed(let error) = self else { isUnexpected() }
        return error
    }

    fileprivate func isUnexpected() -> Never {
        preconditionFailure("the core answered a call with the result of another kind")
    }
}
