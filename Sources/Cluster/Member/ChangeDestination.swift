import EventLoop
package import MemberCore
package import TrustStore

/// Where a task with several changes writes: the Raft log, or a rehearsal. The task itself is the same for both.
package protocol ChangeDestination: Sendable {
    /// Contains the changes that were committed here.
    var view: MemberView { get }
    /// True if the changes have no effect on the cluster.
    var isRehearsal: Bool { get }

    /// Waits until `view` contains every change that has been acknowledged.
    func catchUp() async throws(ProposeError)
    func commit(_ change: any Change, by actor: TrustStore.Actor) async throws(ProposeError) -> Committed
    /// For one of very many changes, which must not hold up other work.
    func commit(part: any Change, by actor: TrustStore.Actor) async throws(ProposeError)
}

struct RaftLogDestination: ChangeDestination {
    let driver: MemberDriver

    var view: MemberView { driver.shared.view }
    var isRehearsal: Bool { false }

    func catchUp() async throws(ProposeError) { _ = try await driver.readBarrier(timeout: Member.defaultTimeout) }

    func commit(_ change: any Change, by actor: TrustStore.Actor) async throws(ProposeError) -> Committed {
        try await driver.propose(change, by: actor, requestID: .random(), timeout: Member.defaultTimeout)
    }

    func commit(part: any Change, by actor: TrustStore.Actor) async throws(ProposeError) {
        _ = try await driver.propose(part: part, by: actor, timeout: Member.defaultTimeout)
    }
}

private struct RehearsalDestination: ChangeDestination {
    let rehearsal: Rehearsal
    let shared: SharedMemberState

    var view: MemberView { rehearsal.view }
    var isRehearsal: Bool { true }

    func catchUp() {}

    func commit(_ change: any Change, by actor: TrustStore.Actor) throws(ProposeError) -> Committed {
        try rehearsal.apply(change, by: actor, at: shared.time.roughSeconds)
    }

    func commit(part: any Change, by actor: TrustStore.Actor) async throws(ProposeError) {
        _ = try commit(part, by: actor)
        // A rehearsal runs on a request loop.
        await Task.yield()
    }
}

extension Member {
    /// - Parameter rehearsal: Nil for the Raft log.
    package func destination(for rehearsal: Rehearsal?) -> any ChangeDestination {
        guard let rehearsal else { return RaftLogDestination(driver: driver) }
        return RehearsalDestination(rehearsal: rehearsal, shared: shared)
    }
}
