import Cluster
import HTTP
import JOSE
import Raft
import TrustStore

/// Describes a change of the trust store as an event, with its action, its resource and its requestor.
enum LifecycleEvent {
    /// Returns nil if the command changed nothing, because it was rejected or repeats an earlier one.
    ///
    /// - Parameter outcome: Nil if the outcome is no longer known.
    static func event(_ index: LogIndex, _ command: Command, _ outcome: CommandOutcome?, location: String) -> Event? {
        // The changes of a request have their own events.
        if command.change is NoteRequest { return nil }
        if (command.change as? SuspendSubject)?.isRepetition == true { return nil }
        var result: CommandResult?
        switch outcome {
        case .refused: return nil
        case .done(let done):
            // A repeated command has the result of its first application, with that earlier index.
            let isRepetition = done.index < index
            if isRepetition { return nil }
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
            // `NoteUse` only records the last use of credentials.
            command.change is NoteUse ? .usage : .lifecycle, index: index, time: command.stampedAtMilliseconds,
            location: location, metadata: metadata)
    }

    /// Also returns nil for an entry that is not a command, and for a command that only a newer binary can decode.
    static func event(_ record: AuditRecord, _ state: TrustState, location: String) -> Event? {
        guard record.entry.kind == .command, let command = try? Command(decoding: record.entry.payload) else {
            return nil
        }
        let outcome = record.outcome ?? state.outcome(of: command, at: record.entry.index)
        return event(record.entry.index, command, outcome, location: location)
    }

    /// The API path of the resource, which may no longer exist.
    private static func source(_ subject: Subject) -> String {
        var path = "/1.0"
        if !subject.collection.isEmpty { path += "/\(subject.collection)" }
        if let id = subject.id { path += "/\(PercentEncoding.encode(id))" }
        return path
    }
}
