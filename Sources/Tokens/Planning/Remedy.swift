internal import Intake
internal import Notation

/// What an operator can do about an entry of a plan.
package enum Remedy: Sendable, Equatable {
    case revoke(String, kind: Match.Kind? = nil, options: [String] = [])
    case remove(AccessItem.Kind, String)
    /// Removes a member that has a copy of the cluster's secrets, and then replaces those secrets.
    case removeKeyHolder(String)
    /// Revokes all tokens that were issued up to a time. Nil means now.
    case revokeEverything(before: Int64)
    /// Lists entries of the audit log. If `since` is zero, the list has no start time.
    case review(kind: String? = nil, since: Int64)
    case enable(key: String)
    case suspend(subject: String)
    case resume(subject: String)
    case rotateSecrets, resetServerCertificate, uploadServerCertificate

    /// The command line, quoted for a shell.
    package var command: String {
        switch self {
        case .revoke(let id, let kind, let options):
            var words: [String] = ["revoke"]
            if let kind { words += ["--kind", kind.rawValue] }
            return Self.line(words + options, id)
        case .remove(let kind, let name):
            let group: String = kind == .member ? "cluster" : kind.rawValue
            return Self.line([group, "remove"], name)
        case .removeKeyHolder(let name):
            return "\(Remedy.remove(.member, name).command) && \(Remedy.rotateSecrets.command)"
        case .revokeEverything(let time):
            return "credence revoke everything --before \(RFC3339.text(time))"
        case .review(let kind, let since):
            var line = "credence audit list"
            if let kind { line += " --kind \(kind)" }
            if since > 0 { line += " --since \(RFC3339.text(since))" }
            return line
        case .enable(let id): return Self.line(["token", "edit", "--enable"], id)
        case .suspend(let subject): return Self.line(["subject", "suspend"], subject)
        case .resume(let subject): return Self.line(["subject", "resume"], subject)
        case .rotateSecrets: return "credence cluster rotate-secrets"
        case .resetServerCertificate: return "credence cluster update-certificate --reset"
        case .uploadServerCertificate: return "credence cluster update-certificate CERTIFICATE KEY"
        }
    }

    private static func line(_ arguments: [String], _ operand: String) -> String {
        var words: [String] = ["credence"] + arguments
        // Otherwise, the operand would be read as an option.
        if operand.hasPrefix("-") { words.append("--") }
        words.append(operand)
        return words.map(ShellWord.quoted).joined(separator: " ")
    }
}
