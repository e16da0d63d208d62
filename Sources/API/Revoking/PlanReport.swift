import JOSE
import Tokens

/// The JSON form of plans and matches.
enum PlanReport {
    static let entriesMax: Int = 1_000

    static let entrySchema: Schema = .component(
        "PlanEntry", "A credential, a class of unnamed tokens, or another source of access.",
        [
            .required("kind", .string), .required("id", .nullable(.string)), .required("summary", .string),
            .required("command", .nullable(.string), "The command that ends the access, or that shows what to review."),
        ])

    static let matchSchema: Schema = .component(
        "CredentialMatch", "A credential or an owner that a text identifies.",
        [
            .required("kind", .values(Match.Kind.allCases.map(\.rawValue))), .required("id", .string),
            .required("name", .string),
            .required("subject", .nullable(.string)),
            .required("matched_by", .values(Match.Way.allCases.map(\.rawValue))),
            .required("works", .boolean, "False if the credential was already revoked or expired."),
            .required("command", .string, "The command that revokes exactly this match."),
        ])

    static let stillWorksProperties: [Schema.Property] = properties(
        "still_works", "Related access that this request does not end.")

    static func properties(_ name: String, _ summary: String) -> [Schema.Property] {
        [
            .optional(name, .array(entrySchema), "\(summary) At most \(entriesMax) entries are listed."),
            .optional(name + "_count", .integer),
        ]
    }

    static func add(_ entries: [PlanEntry], as name: String, to object: inout JSONObject) {
        object[name] = .array(entries.prefix(entriesMax).map(json))
        object[name + "_count"] = .integer(Int64(entries.count))
    }

    static func json(_ match: Match) -> JSON {
        [
            "kind": .string(match.kind.rawValue), "id": .string(match.id), "name": .string(match.name),
            "subject": match.subject.map(JSON.string) ?? .null, "matched_by": .string(match.way.rawValue),
            "works": .bool(match.works),
            "command": .string(PlanEntry.revokeCommand(match.kind, match.id, isUnseen: match.way == .format)),
        ]
    }

    private static func json(_ entry: PlanEntry) -> JSON {
        [
            "kind": .string(entry.kind), "id": entry.id.isEmpty ? .null : .string(entry.id),
            "summary": .string(entry.summary),
            "command": entry.command.map(JSON.string) ?? .null,
        ]
    }
}
