import EventLoop
import HashTreeCollections
package import Raft
import Synchronization
import TrustStore

/// An export that a verifier wrote before it followed a successor, with changes that the cluster lacks.
package struct KeptExport: Equatable, Sendable {
    static let pathBytesMax: Int = 4_096

    /// On the verifier's machine.
    package let path: String
    package let lastChangeIndex: LogIndex

    package init(path: String, lastChangeIndex: LogIndex) {
        self.path = path
        self.lastChangeIndex = lastChangeIndex
    }
}

/// The exports that the cluster's verifiers have recently reported to this member. Any thread may use it.
final class KeptExports: Sendable {
    private struct Report {
        let export: KeptExport
        let at: MonotonicInstant

        func isRecent(now: MonotonicInstant) -> Bool { now - at < PreviousMembers.lifetime }
    }

    /// Has at most one report for each member.
    private let reports = Mutex<[MemberID: Report]>([:])

    /// - Parameter export: Nil withdraws the verifier's report.
    func note(_ export: KeptExport?, of verifier: MemberID, now: MonotonicInstant) {
        reports.withLock { reports in
            reports = reports.filter { $0.value.isRecent(now: now) }
            reports[verifier] = export.map { Report(export: $0, at: now) }
        }
    }

    /// By the name of the verifier.
    func recent(in state: TrustState, now: MonotonicInstant) -> [String: KeptExport] {
        var exports: [String: KeptExport] = [:]
        for (id, report) in reports.withLock({ $0 }) where report.isRecent(now: now) {
            if let verifier = state.members[id] { exports[verifier.name] = report.export }
        }
        return exports
    }
}
