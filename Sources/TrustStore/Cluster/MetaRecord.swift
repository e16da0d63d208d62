import JOSE
import Raft

/// The row that stores state-wide values, such as the index of the last applied command.
struct MetaRecord: Sendable, Equatable {
    var version = FormatVersion()
    var lastCommandIndex = LogIndex.zero
    var appliedAtMilliseconds: Int64 = 0
    var featureLevel: Int64 = 0
    /// The number of positions in token status lists that have been assigned. A position is never reused.
    var statusIndexesUsed: Int64 = 0

    init() {}

    init(of state: TrustState) {
        lastCommandIndex = state.lastCommandIndex
        appliedAtMilliseconds = state.appliedAtMilliseconds
        featureLevel = state.featureLevel
        statusIndexesUsed = state.statusIndexesUsed
    }

    /// Raised when older binaries must not read the rows.
    struct FormatVersion: FieldValue {
        private static let current: Int64 = 1

        var stored: JSON? { .integer(Self.current) }
        static func read(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError)
            -> FormatVersion
        {
            guard try reader.integer(name) == current else {
                throw reader.error(name, "is a version that this binary does not support")
            }
            return FormatVersion()
        }
    }
}

extension MetaRecord: Row {
    static let collection = StateCollection.meta
    var rowKey: String { "state" }

    func put(into state: inout TrustState) {
        state.lastCommandIndex = lastCommandIndex
        state.appliedAtMilliseconds = appliedAtMilliseconds
        state.featureLevel = featureLevel
        state.statusIndexesUsed = statusIndexesUsed
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("v", &version)
        visit("last_command_index", &lastCommandIndex)
        visit("applied_at_milliseconds", &appliedAtMilliseconds, max: Int(StateLimits.timeMillisecondsMax))
        visit("feature_level", &featureLevel, max: Int(StateLimits.featureLevelMax))
        visit("status_indexes_used", &statusIndexesUsed, max: Int(StateLimits.statusIndexesMax))
    }
}
