import Raft

/// Revokes every credential that has one of these principals in its trace.
///
/// The principals' own credentials must be revoked first. Otherwise they can issue new credentials afterwards.
package struct RevokeDescendants: AppliedChange {
    static let kind = ChangeKind("revoke_descendants", event: "revocation-created")
    var facts: ChangeFacts { .removal }

    /// One principal whose descendants are revoked.
    package struct Source: Sendable, Equatable, Record {
        /// The principal's name, for lists and the audit log.
        package var name = ""
        /// The digest that traces contain.
        package var principal = ""
        /// What the principal issued before this second stays valid.
        package var since: Int64 = 0

        init() {}

        package init(name: String, principal: String, since: Int64) {
            self.name = name
            self.principal = principal
            self.since = since
        }

        mutating func fields(_ visit: inout some FieldVisitor) {
            visit("name", &name, .text)
            visit("principal", &principal, .key)
            visit("since", &since, .time)
        }
    }

    /// This many sources with the longest names fit into one log entry.
    package static let sourcesMax = 100

    var sources: [Source] = []
    var reason: String?
    /// All changes of a group are undone together. Without a group, the revocation is permanent.
    package var group: RevocationGroup?

    init() {}

    package init(_ sources: [Source], reason: String?, group: RevocationGroup? = nil) {
        self.sources = sources
        self.reason = reason
        self.group = group
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("sources", &sources, max: Self.sourcesMax)
        visit("reason", &reason, .text, shown: true)
        visit("group", &group)
    }

    func checkWhole() throws(CommandRefusal) {
        guard (1...Self.sourcesMax).contains(sources.count) else {
            throw .invalid("sources", "must hold 1 to \(Self.sourcesMax) principals")
        }
    }

    func summarize(to writer: inout RecordWriter) {
        writer.put("of", sources.map(\.name))
        if let since = sources.map(\.since).min(), since > 0 { writer.put("since", since) }
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("revocations", result?.id) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        for (ordinal, source) in sources.enumerated() {
            let period = DescendantRevocationRecord.Period(since: source.since, index: step.index, seconds: step.now)
            try step.addDescendantRevocation(
                DescendantRevocationRecord(
                    principal: source.principal, name: source.name, periods: [period], reason: reason,
                    createdAt: step.now, createdBy: step.author, index: step.index, ordinal: UInt16(ordinal),
                    group: group))
        }
        return step.done(String(step.index.rawValue))
    }
}
