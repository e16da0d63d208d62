import Crypto
import Notation
import TrustStore

extension MarkTestCopy {
    private static let idBytes: Int = 16

    static var withNewID: MarkTestCopy { MarkTestCopy(id: Hex.encode(SecureRandom.bytes(idBytes))) }
}

extension SharedMemberState {
    var isTestCopy: Bool { hasTestCopyFile || view.state.cluster?.testCopyID != nil }

    /// True for a copy from a version before 0.6.0, until its state says that it is one.
    var isUnmarkedTestCopy: Bool { hasTestCopyFile && view.state.cluster?.testCopyID == nil }

    /// Whether another member belongs to the same test copy as this one, or neither belongs to any.
    func isSameCopy(as testCopyID: String?) -> Bool {
        !isUnmarkedTestCopy && view.state.cluster?.testCopyID == testCopyID
    }
}

extension Member {
    /// What tells this cluster from all others. A restore or a recovery keeps it, unless it creates a test copy.
    package var clusterIdentity: String {
        guard shared.isTestCopy else { return clusterID }
        return "\(clusterID)-\(view.state.cluster?.testCopyID ?? "copy")"
    }

    package func isSameCopy(as testCopyID: String?) -> Bool { shared.isSameCopy(as: testCopyID) }

    /// Moves the mark of an earlier version into the state, where every member of the copy has it.
    func markTestCopyIfNeeded() async {
        guard shared.isUnmarkedTestCopy else { return }
        _ = try? await propose(MarkTestCopy.withNewID, by: .system)
    }
}
