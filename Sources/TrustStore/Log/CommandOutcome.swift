package import JOSE
package import Raft

/// What a command that was carried out made, changed or removed.
package struct CommandResult: Sendable, Equatable {
    /// The id of what the command is about: cluster, member, join token, `kid`, imported key, revocation or named token.
    package private(set) var id = ""
    /// The entry that did it. For something that had been done before, the earlier entry.
    package private(set) var index = LogIndex.zero

    package init(id: String, index: LogIndex) {
        self.id = id
        self.index = index
    }
}

extension CommandResult: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("index", &index)
    }
}

/// The answer to a command, the same on every member, kept so that a repeated request gets it verbatim.
package enum CommandOutcome: Sendable, Equatable {
    case done(CommandResult)
    case refused(CommandRefusal)
}

extension CommandOutcome {
    /// `{"done":{"id","index"}}` or `{"refused":{"code","message"}}`: how it is stored and carried between members.
    package var encodedJSON: JSON { json }

    package init(encodedJSON json: JSON) throws(JSONFieldError) { try self.init(json: json) }
}

extension CommandOutcome: RecordCodable {
    init(json: JSON, context: String) throws(JSONFieldError) {
        var reader = try JSONObjectReader(json, context: context)
        switch (reader.optionalValue("done"), reader.optionalValue("refused")) {
        case (let done?, nil): self = .done(try CommandResult(json: done, context: reader.path("done")))
        case (nil, let refused?): self = .refused(try CommandRefusal(json: refused, context: reader.path("refused")))
        default: throw reader.error("done", "must be present, or \"refused\", but not both")
        }
        try reader.finish()
    }

    func encode(as name: String, into encoder: inout RecordEncoder) {
        guard case .done(let result) = self else { return encoder.put(name, json) }
        encoder.put(name) { $0.put("done", record: result) }
    }

    var json: JSON {
        switch self {
        case .done(let result): ["done": result.json]
        case .refused(let refusal): ["refused": refusal.json]
        }
    }
}
