import Raft
import TrustStore

/// What the loss of a log entry would mean after a restore or a recovery.
package enum EntrySignificance: Equatable, Sendable {
    /// The members or the next restore write such an entry again, or it only keeps a record.
    case routine
    /// A user's change, or a new signing key.
    case change
    /// A restore or a recovery. It is a change only if it also revoked tokens.
    case rebuild(Generation, isChange: Bool)
    /// The entry that marks a test copy.
    case testCopy(id: String)

    package init(index: UInt64, kind: UInt64, payload: [UInt8]) {
        guard kind == UInt64(EntryKind.command.rawValue) else {
            self = .routine
            return
        }
        self = (try? Command(decoding: payload)).map { Self.of($0, at: index) } ?? .change
    }

    package var isChange: Bool {
        switch self {
        case .routine, .testCopy: false
        case .change: true
        case .rebuild(_, let isChange): isChange
        }
    }

    static func of(_ command: Command, at index: UInt64) -> EntrySignificance {
        switch command.change {
        case let rebuild as RebuildCluster:
            let time: Int64 = command.stampedAtMilliseconds / 1_000
            let generation = Generation(rebuiltAt: time, index: Int64(clamping: index))
            return .rebuild(generation, isChange: rebuild.revokeBefore != nil)
        case let mark as MarkTestCopy: return .testCopy(id: mark.id)
        // Every rebuild deletes these tokens.
        case let token as AddJoinToken where !token.admission.isEphemeral: return .routine
        case is NewSigningKey: return .change
        case is RecordBackup, is SettlePreviousMembers, is ReviewHistory: return .routine
        default: return routineMethods.contains(command.actor.method) ? .routine : .change
        }
    }

    /// The methods of the members' own changes, and of those that admit a member.
    private static let routineMethods: Set<String> = [
        TrustStore.Actor.system.method, "join", BootstrapAdmission.auditMethod,
    ]
}
