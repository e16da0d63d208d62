import Bodies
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
        case .noop: record.entry.isDiskProbe ? "disk_probe" : "leader_began"
        case .configuration: "voters_changed"
        case .command: command?.change.kind.name ?? "unknown"
        }
    }

    private var summary: JSONObject {
        if let command { return command.change.summary }
        guard record.entry.kind == .configuration, let voters = try? Configuration(decoding: record.entry.payload) else { return [:] }
        return ["voters": .strings(voters.voters.map(\.description))]
    }

    /// - Parameter state: remembers what became of entries that are not archived yet.
    /// - Parameter mayLabel: whether the caller may see the tokens of a subject. A key may have moved to another one since.
    func body(_ state: TrustState, isRaw: Bool, mayLabel: (String) -> Bool = { _ in true }) -> Body<AuditEntryFields> {
        let outcome = outcome(state)
        return Body {
            $0.index = Int64(clamping: record.entry.index.rawValue)
            $0.term = Int64(clamping: record.entry.term.rawValue)
            $0.time = seconds
            $0.kind = kind
            $0.actor = actor(state)
            $0.requestID = command?.requestID.description
            $0.summary = summary
            $0.outcome = outcome?.name
            $0.code = outcome?.code
            $0.chain = Hex.encode(record.chain)
            if isRaw {
                $0.raw = Body { ($0.kind, $0.bytes) = (Int64(record.entry.kind.rawValue), Base64.encode(record.entry.payload)) }
            } else {
                let label = Body<TokenLabelFields>(ofToken: $0.summary["token_id"]?.stringValue, in: state)
                if let subject: String = label.tokenSubject, mayLabel(subject) { $0.label = label }
                $0.targetName = targetName(state)
            }
        }
    }

    private func targetName(_ state: TrustState) -> String? {
        guard let fingerprint: String = command?.change.certificateMention?.fingerprints.last else {
            return summary["subject"]?.stringValue.flatMap(state.person)?.label
        }
        return state.name(ofCertificate: fingerprint)
    }

    func subjects(_ state: TrustState) -> [String] { command?.change.subjects(in: state) ?? [] }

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
        if subjects(state).contains(where: { isIn(.string($0)) }) { return true }
        return isIn(.object(summary)) || isIn(actor(state)?.json ?? .null) || summary.members.contains { isNamed($0.value) }
    }

    private func actor(_ state: TrustState) -> Body<AuditActorFields>? {
        guard let actor = command?.actor else { return nil }
        return Body {
            $0.id = actor.id
            $0.name = state.name(ofActor: actor.id)
            $0.method = actor.method
            $0.address = actor.address
            $0.role = actor.role?.name
        }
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
