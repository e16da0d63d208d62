import Bodies
import Tokens

/// Converts plans and matches for responses.
enum PlanReport {
    static func remainder(_ entries: [PlanEntry]) -> Body<StillWorksFields> {
        Body { ($0.stillWorks, $0.stillWorksCount) = list(entries) }
    }

    /// The entries that fit in a response, and the number of all entries.
    static func list(_ entries: [PlanEntry]) -> ([Body<PlanEntryFields>]?, Int64?) {
        let listed: [Body<PlanEntryFields>] = entries.prefix(PlanEntryFields.listedMax).map { entry in
            Body {
                $0.kind = entry.kind
                $0.id = entry.id.unlessEmpty
                $0.summary = entry.summary
                $0.command = entry.remedy?.command
            }
        }
        return (listed, entries.reduce(0) { $0 + Int64($1.count) })
    }

    static func describe(_ match: Match) -> Body<CredentialMatchFields> {
        Body {
            $0.kind = match.kind.rawValue
            $0.id = match.id
            $0.name = match.name
            $0.subject = match.subject
            $0.matchedBy = match.way.rawValue
            $0.works = match.standing.isCurrent
            $0.command =
                Remedy.revoke(match.id, kind: match.kind, options: match.way == .format ? ["--unseen"] : []).command
        }
    }
}
