import EventLoop
package import MemberCore
import Tokens
package import TrustStore

/// Where changes are written: the Raft log, or a rehearsal. The code that makes them is the same for both.
package struct ChangeDestination: Sendable {
    let driver: MemberDriver
    /// Nil for the Raft log.
    var rehearsal: Rehearsal?

    /// Contains the changes that were committed here.
    package var view: MemberView { rehearsal?.view ?? driver.shared.view }
    var now: Int64 { driver.shared.time.roughSeconds }

    /// Waits until `view` contains every change that has been acknowledged.
    func catchUp() async throws(ProposeError) {
        if rehearsal == nil { _ = try await driver.readBarrier(timeout: Member.defaultTimeout) }
    }

    /// Returns when `view` contains the change.
    @discardableResult package func commit(
        _ change: any Change, by caller: TrustStore.Actor, requestID: RequestID? = nil,
        timeout: Duration = Member.defaultTimeout
    ) async throws(ProposeError) -> Committed {
        let start: MonotonicInstant = .now()
        let named: any Change = change.withSubject(in: view.tokens.state)
        let actor: TrustStore.Actor = caller.recorded(for: named)
        if let rehearsal { return try rehearsal.apply(named, by: actor, at: now) }
        let committed = try await driver.propose(named, by: actor, requestID: requestID ?? .random(), timeout: timeout)
        driver.shared.commits.add(.now() - start)
        return committed
    }

    /// For one of very many changes. It waits first while the replicas are behind.
    @discardableResult package func commit(
        part: any Change, by caller: TrustStore.Actor, timeout: Duration = Member.defaultTimeout
    ) async throws(ProposeError) -> Committed {
        let named: any Change = part is RevokeTokens ? part.withSubject(in: view.tokens.state) : part
        let actor: TrustStore.Actor = caller.recorded(for: named)
        guard let rehearsal else { return try await driver.propose(part: named, by: actor, timeout: timeout) }
        // A rehearsal runs on a request loop.
        await Task.yield()
        return try rehearsal.apply(named, by: actor, at: now)
    }
}

extension Member {
    /// - Parameter rehearsal: Nil for the Raft log.
    package func destination(for rehearsal: Rehearsal?) -> ChangeDestination {
        ChangeDestination(driver: driver, rehearsal: rehearsal)
    }
}
