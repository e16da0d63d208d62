import Crypto
import HashTreeCollections
import JOSE
import Notation
import Raft
import TrustStore

/// One entry of the audit record as the API shows it.
struct AuditItem {
    let record: AuditRecord
    /// Nil for entries of the log's own, and for what only a newer binary can read.
    let command: Command?

    init(_ record: AuditRecord) {
        self.record = record
        command = record.entry.kind == .command ? try? Command(decoding: record.entry.payload) : nil
    }

    var seconds: Int64? { command.map { $0.stampedAtMilliseconds / 1_000 } }

    var kind: String {
        switch record.entry.kind {
        case .noop: "leader_began"
        case .configuration: "voters_changed"
        case .command: command?.change.kind.name ?? "unknown"
        }
    }

    private var summary: JSONObject {
        if let command { return command.change.summary }
        guard record.entry.kind == .configuration, let voters = try? Configuration(decoding: record.entry.payload) else { return [:] }
        return ["voters": .strings(voters.voters.map(\.description))]
    }

    private static let actorSchema: Schema = .component(
        "AuditActor", "The caller that requested a change.",
        [
            .required("id", .string), .required("name", .nullable(.string)), .required("method", .string),
            .required("address", .nullable(.string)),
            .required("role", .nullable(.string), "The role through which the actor made the change."),
        ])

    private static let rawSchema: Schema = .component(
        "AuditRawEntry", "A log entry as it is hashed.",
        [
            .required("kind", .integer),
            .required("bytes", .string, "The payload in base64."),
        ])

    static let schema: Schema = .component(
        "AuditEntry", "An entry of the audit log.",
        [
            .required("index", .integer), .required("term", .integer), .required("time", .nullable(.time)), .required("kind", .string),
            .required("actor", .nullable(actorSchema)),
            .required("request_id", .nullable(.string)),
            .required("summary", .anyObject, "The fields of the change, which depend on its kind."),
            .required("outcome", .nullable(.values(["done", "refused", "repeated"]))),
            .required("code", .nullable(.string), "The cause, if the outcome is refused."),
            .required("chain", .string, "The hash chain up to this entry, in hexadecimal."),
            .optional("raw", rawSchema, "Present with raw=1."),
        ] + TokenLabel.properties)

    /// - Parameter state: remembers what became of entries that are not archived yet.
    func json(_ state: TrustState, isRaw: Bool) -> JSON {
        let outcome = outcome(state)
        var object: JSONObject = [
            "index": .integer(Int64(clamping: record.entry.index.rawValue)),
            "term": .integer(Int64(clamping: record.entry.term.rawValue)),
            "time": seconds.map { .string(RFC3339.text($0)) } ?? .null, "kind": .string(kind), "actor": actor(state),
            "request_id": command.map { .string($0.requestID.description) } ?? .null, "summary": .object(summary),
            "outcome": outcome.map { .string($0.name) } ?? .null, "code": outcome?.code.map(JSON.string) ?? .null,
            "chain": .string(Hex.encode(record.chain)),
        ]
        if !isRaw { TokenLabel.add(of: command?.proposal.change(RevokeToken.self)?.tokenID, in: state, to: &object) }
        if isRaw {
            object["raw"] = [
                "kind": .integer(Int64(record.entry.kind.rawValue)), "bytes": .string(Base64.encode(record.entry.payload)),
            ]
        }
        return .object(object)
    }

    /// - Parameter text: in lower case.
    func mentions(_ text: String, _ state: TrustState) -> Bool {
        func isIn(_ value: JSON) -> Bool {
            switch value {
            case .string(let found): found.lowercased().contains(text)
            case .array(let elements): elements.contains(where: isIn)
            case .object(let object): object.members.contains { isIn($0.value) }
            default: false
            }
        }
        // Who a fingerprint is, as the list shows it.
        func isNamed(_ value: JSON) -> Bool { value.stringValue.flatMap { state.certificateEntry(everNamed: $0)?.name.lowercased().contains(text) } ?? false }
        return isIn(.object(summary)) || isIn(actor(state)) || summary.members.contains { isNamed($0.value) }
    }

    private func actor(_ state: TrustState) -> JSON {
        guard let actor = command?.actor else { return .null }
        return [
            "id": .string(actor.id), "name": state.certificateEntry(everNamed: actor.id).map { .string($0.name) } ?? .null, "method": .string(actor.method),
            "address": actor.address.map(JSON.string) ?? .null, "role": actor.role.map { .string($0.name) } ?? .null,
        ]
    }

    private func outcome(_ state: TrustState) -> (name: String, code: String?)? {
        guard let command else { return nil }
        switch record.outcome ?? state.outcome(of: command, at: record.entry.index) {
        case nil: return nil
        case .refused(let refusal): return ("refused", refusal.code.rawValue)
        // Asked for again later on: the answer was that of the first time.
        case .done(let result): return (result.index < record.entry.index ? "repeated" : "done", nil)
        }
    }
}
