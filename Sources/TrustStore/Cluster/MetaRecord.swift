import JOSE
import Raft

/// The row that stores state-wide values, such as the index of the last applied command.
struct MetaRecord: Sendable, Equatable {
    var version = FormatVersion()
    var lastCommandIndex = LogIndex.zero
    var appliedAtMilliseconds: Int64 = 0
    var featureLevel: Int64 = 0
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

/// Allows changes of this feature level in the log. The leader proposes it once every member's binary supports the
/// level.
package struct RaiseFeatureLevel: AppliedChange {
    static let kind = ChangeKind("raise_feature_level", event: "cluster-feature-level-raised")
    var facts: ChangeFacts { .neutral }

    package private(set) var level: Int64 = 0

    init() {}

    package init(_ level: Int64) { self.level = level }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("level", &level, .range(TrustState.firstFeatureLevel...StateLimits.featureLevelMax), shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        guard level > step.state.featureLevel else {
            throw .invalid("level", "must be above \(step.state.featureLevel), where the cluster is")
        }
        if !step.state.supports(.issuanceTraces), level >= Feature.issuanceTraces.level {
            step.beginTracing()
        }
        if !step.state.supports(.trustChangeRecords), level >= Feature.trustChangeRecords.level {
            step.beginRecordingTrustChanges()
        }
        step.putMeta { $0.featureLevel = level }
        return step.done(String(level))
    }
}
