import Raft
import TrustStore

/// Each rebuild begins a new history, so one log passes through several of them. `ReviewHistory` refers to them by name.
extension RebuildHistory {
    private struct Segment {
        let name: String
        /// The entry after which the history begins.
        let base: LogIndex
        let last: LogIndex
    }

    private static let originalName: String = "original"

    private var segments: [Segment] {
        let names: [String] = [Self.originalName] + texts
        let bounds: [LogIndex] = [.zero] + rebuilds.map(\.lastKeptIndex) + [.max]
        return names.indices.map { Segment(name: names[$0], base: bounds[$0], last: bounds[$0 + 1]) }
    }

    /// The last entry of each history that the log has up to an index.
    func lastIndexes(upTo index: LogIndex) -> [String: LogIndex] {
        let reached: [Segment] = segments.filter { $0.base < index }
        return Dictionary(reached.map { ($0.name, min($0.last, index)) }, uniquingKeysWith: max)
    }

    /// The last entry of the log that is within the limit of its history.
    func lastIndex(within limit: (_ history: String) -> LogIndex) -> LogIndex {
        segments.map { min($0.last, limit($0.name)) }.max() ?? .zero
    }

    /// The last entry that is in the same history as this one.
    package func lastIndexBeforeRebuild(from index: UInt64) -> UInt64 {
        segments.map(\.last.rawValue).first { $0 >= index } ?? index
    }

    /// The last entry of the log that the restores of a cluster have reviewed.
    func lastIndex(reviewedBy state: TrustState) -> LogIndex { lastIndex(within: state.reviewedIndex(ofHistory:)) }

    /// The last entry of the log that was in the files of a cluster's restores.
    func lastIndex(readBy state: TrustState) -> LogIndex { lastIndex(within: state.readIndex(ofHistory:)) }
}
