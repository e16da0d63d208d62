import EventLoop
import Logging
import Raft
import Synchronization
import TrustStore

/// Keeps the index of the audit log and the forecast of the disk current. No start, write or verification waits for it.
struct AuditUpkeep {
    private static let period: Duration = .seconds(2)
    private static let retryDelay: Duration = .seconds(60)
    /// While this many entries arrive between two steps, indexing uses a twentieth of a core. Otherwise, it uses half.
    private static let busyEntries: Int = 100
    private static let busyPauseFactor: Int = 19

    private let member: Member
    private let retention: AuditRetention
    private var forecasts: Throttle = Throttle(.seconds(60))
    /// The applied index at the previous step.
    private var seen: LogIndex = .zero
    private var hasUnindexedEntries: Bool = true
    private var hasWarned: Bool = false

    init(of member: Member, retention: AuditRetention) {
        self.member = member
        self.retention = retention
    }

    /// Runs until the task is cancelled.
    consuming func run() async {
        var pause: Duration = .zero
        while (try? await Task.sleep(for: pause)) != nil {
            do {
                pause = try await step()
            } catch {
                pause = Self.retryDelay
                guard !hasWarned, !Task.isCancelled else { continue }
                hasWarned = true
                member.logger.warning(
                    "cannot index the audit log; searches by subject are slower until a retry succeeds",
                    metadata: ["reason": "\(error)"])
            }
        }
    }

    /// Returns the pause before the next step.
    private mutating func step() async throws -> Duration {
        // A read of the audit log would make the Raft log wait until the state is saved.
        guard await member.storage.ask({ $0.side.isBusy }) == false else { return Self.period / 4 }
        if forecasts.admits(.now()) {
            try await member.updateDiskForecast(retention: retention)
            // Other members may have filled a gap.
            hasUnindexedEntries = true
        }
        let view: MemberView = member.view
        guard hasUnindexedEntries || view.index != seen, mayIndex(view) else { return Self.period }
        let isBusy: Bool = view.index >= seen.advanced(by: Self.busyEntries)
        let began: MonotonicInstant = .now()
        seen = view.index
        hasUnindexedEntries = try await member.extendAuditIndex()
        guard hasUnindexedEntries else { return Self.period }
        return min(Self.period, (.now() - began) * (isBusy ? Self.busyPauseFactor : 1))
    }

    /// A verifier shares its disk with an application, and is rarely searched. A stale member may not have applied the
    /// entries that its index already has.
    private func mayIndex(_ view: MemberView) -> Bool {
        let hasRoom: Bool = (member.diskForecast?.freeBytes ?? 0) >= AuditBackfillQueue.freeBytesMin
        return !member.isVerifier && hasRoom && member.trouble == nil && member.freshness(of: view).isFresh
    }
}

extension Member {
    /// Call this once. The work ends when the member stops.
    package func startAuditUpkeep(_ options: MemberOptions) {
        let retention: AuditRetention = options.auditRetention
        auditUpkeep.withLock { $0 = Task { await AuditUpkeep(of: self, retention: retention).run() } }
    }

    func stopAuditUpkeep() async {
        let task: Task<Void, Never>? = auditUpkeep.withLock { $0.take() }
        task?.cancel()
        await task?.value
        subjectIndex.close()
    }
}
