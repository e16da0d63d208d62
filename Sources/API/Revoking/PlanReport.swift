import Bodies
import Tokens

/// Converts plans and matches for responses.
enum PlanReport {
    static func remainder(_ entries: [PlanEntry]) -> Body<StillWorksFields> {
        Body {
            $0.stillWorks = list(entries)
            $0.stillWorksCount = count(entries)
        }
    }

    static func describe(_ gain: CredentialGain) -> Body<CredentialGainFields> {
        Body {
            $0.apiKeys = Int64(gain.apiKeyCount)
            $0.tokens = Int64(gain.tokenCount)
            $0.certificates = Int64(gain.certificateCount)
            $0.blocked = Int64(gain.blockedCount)
            $0.administrators = list(gain.administrators)
            $0.administratorsCount = Int64(gain.administratorCount)
            $0.impact = Body<AuthorityImpactFields> { $0.warnings = gain.warnings.unlessEmpty }
            $0.issuing = list(gain.issuing)
            $0.issuingCount = Int64(gain.issuingCount)
        }
    }

    /// The entries that fit in a response.
    static func list(_ entries: [PlanEntry]) -> [Body<PlanEntryFields>] {
        entries.prefix(PlanEntryFields.listedMax).map { entry in
            Body {
                $0.kind = entry.kind
                $0.id = entry.id.unlessEmpty
                $0.summary = entry.summary
                $0.command = entry.remedy?.command
                if entry.isPermanent { $0.permanent = true }
            }
        }
    }

    /// The number of items that all entries stand for, including the entries that do not fit in a response.
    static func count(_ entries: [PlanEntry]) -> Int64 {
        entries.reduce(0) { $0 + Int64($1.count) }
    }

    static func describe(_ match: Match) -> Body<CredentialMatchFields> {
        // A match by format is an ID of which the cluster has no record. Revoking it requires `--unseen`.
        let options: [String] = match.way == .format ? ["--unseen"] : []
        return Body {
            $0.kind = match.kind.rawValue
            $0.id = match.id
            $0.name = match.name
            $0.subject = match.subject
            $0.matchedBy = match.way.rawValue
            $0.works = match.standing.isCurrent
            $0.command = Remedy.revoke(match.id, kind: match.kind, options: options).command
        }
    }
}
