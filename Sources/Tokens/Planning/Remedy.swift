internal import Intake
internal import Notation

/// What an operator can do about an entry of a plan.
package enum Remedy: Sendable, Equatable {
    case revoke(String, kind: Match.Kind? = nil, options: [String] = [])
    case remove(AccessItem.Kind, String)
    case removeKeyHolder(String)
    case revokeEverything(before: Int64?)
    case review(kind: String? = nil, since: Int64)
    case enable(key: String)
    case resume(subject: String)
    case rotateSecrets, resetServerCertificate, uploadServerCertificate

    package var command: String {
        switch self {
        case .revoke(let id, let kind, let options):
            Self.line(["revoke"] + (kind.map { ["--kind", $0.rawValue] } ?? []) + options, id)
        case .remove(let kind, let name): Self.line([kind == .member ? "cluster" : kind.rawValue, "remove"], name)
        case .removeKeyHolder(let name): "\(Remedy.remove(.member, name).command) && \(Remedy.rotateSecrets.command)"
        case .revokeEverything(let time): "credence revoke everything --before \(time.map(RFC3339.text) ?? "now")"
        case .review(let kind, let since):
            "credence audit list" + (kind.map { " --kind \($0)" } ?? "")
                + (since > 0 ? " --since \(RFC3339.text(since))" : "")
        case .enable(let id): Self.line(["token", "edit", "--enable"], id)
        case .resume(let subject): Self.line(["subject", "resume"], subject)
        case .rotateSecrets: "credence cluster rotate-secrets"
        case .resetServerCertificate: "credence cluster update-certificate --reset"
        case .uploadServerCertificate: "credence cluster update-certificate CERTIFICATE KEY"
        }
    }

    private static func line(_ words: [String], _ operand: String) -> String {
        (["credence"] + words + (operand.hasPrefix("-") ? ["--"] : []) + [operand]).map(ShellWord.quoted).joined(
            separator: " ")
    }
}
