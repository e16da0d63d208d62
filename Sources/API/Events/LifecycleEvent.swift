import Cluster
import HTTP
import JOSE
import Raft
import TrustStore

/// A change of the trust store as an event: what was done, to what, and by whom.
enum LifecycleEvent {
    /// Nil for what changed nothing: a command that was refused, or the repetition of an earlier one.
    ///
    /// - Parameter outcome: nil when nobody remembers it.
    static func event(_ index: LogIndex, _ command: Command, _ outcome: CommandOutcome?, location: String) -> Event? {
        var result: CommandResult?
        switch outcome {
        case .refused: return nil
        case .done(let done):
            if done.index < index { return nil }
            result = done
        case nil: break
        }
        let actor = command.actor
        var metadata: JSONObject = [
            "action": .string(command.change.kind.event), "source": .string(source(command.change.subject(result))),
            "context": .object(command.change.summary),
            "requestor": [
                "username": .string(actor.id),
                "protocol": .string(actor.method == "certificate" ? "tls" : actor.method),
                "address": .string(actor.address ?? ""),
            ],
            "index": .integer(Int64(clamping: index.rawValue)), "request_id": .string(command.requestID.description),
        ]
        metadata["role"] = actor.role.map { .string($0.name) }
        if outcome == nil { metadata["outcome"] = "unknown" }
        return Event(
            command.change is NoteUse ? .usage : .lifecycle, index: index, time: command.stampedAtMilliseconds,
            location: location, metadata: metadata)
    }

    /// Nil also for the log's own entries, and for what only a newer binary can read.
    static func event(_ record: AuditRecord, _ state: TrustState, location: String) -> Event? {
        guard record.entry.kind == .command, let command = try? Command(decoding: record.entry.payload) else {
            return nil
        }
        let outcome = record.outcome ?? state.outcome(of: command, at: record.entry.index)
        return event(record.entry.index, command, outcome, location: location)
    }

    /// Where it is, or was.
    private static func source(_ subject: Subject) -> String {
        "/1.0" + (subject.collection.isEmpty ? "" : "/\(subject.collection)")
            + (subject.id.map { "/\(PercentEncoding.encode($0))" } ?? "")
    }
}
