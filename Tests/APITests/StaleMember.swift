import Crypto
import EventLoop
import JOSE
import Notation
import Testing

@testable import Cluster

/// A member that has stopped and whose view has become stale. Its handler still responds.
enum StaleMember {
    /// Runs `prepare` on a fresh member, and `check` after the view has become stale under the given policy.
    static func with<Prepared>(
        policy: String, prepare: (ServedMember) async throws -> Prepared,
        check: (ServedMember, Prepared) async throws -> Void
    ) async throws {
        let directory: String = "\(TemporaryDirectory.undisturbed)/credence-stale-\(Hex.encode(SecureRandom.bytes(8)))"
        defer { TemporaryDirectory.remove(directory) }
        let loop = try EventLoop(name: "api-test")
        defer { loop.shutdown() }
        let started: StartedMember = try await Member.start(
            ServedMember.options(directory), logger: RecordedLog().logger
        ) { Issue.record("halted: \($0)") }
        let served = ServedMember(serving: started.member, adminToken: started.adminToken ?? "", on: loop)
        let prepared: Prepared
        do {
            try await served.untilFresh()
            _ = try await served.operate("PATCH", "/1.0/cluster/settings", ["staleness_policy": .string(policy)])
            prepared = try await prepare(served)
        } catch {
            await started.member.stop()
            throw error
        }
        await started.member.stop()
        started.member.view.proven.advance(to: longAgo)
        try await check(served, prepared)
    }

    /// A copy of the view that was last confirmed before the staleness bound.
    static func stale(_ view: MemberView) -> MemberView {
        MemberView(tokens: view.tokens, index: view.index, proven: FreshnessPoint(continuing: longAgo))
    }

    private static var longAgo: MonotonicInstant { MonotonicInstant.now() - .seconds(6) }
}
