import Commands
import Notation

/// Names the existing way for an option that users expect, but that a command does not have.
enum OptionGuess {
    /// The names that other tools have for an option, without hyphens.
    static let synonyms: [String: Set<String>] = [
        "remote": ["context", "cluster", "profile", "r"],
        "address": ["server", "endpoint", "endpoints", "host", "url", "addr", "s", "H"],
        "ca": ["cacert", "ca-cert", "certificate-authority", "root"],
        "cert": ["client-cert", "client-certificate"],
        "key": ["client-key"],
        "expires-in": ["ttl", "duration", "lifetime", "expiry", "expires", "not-after", "validity"],
        "subject": ["user", "username", "sub"],
        "scope": ["policy", "policies", "permission", "permissions"],
        "name": ["display-name"],
        "limit": ["tail", "n", "lines"],
        "yes": ["y", "force", "f", "assume-yes", "auto-approve", "confirm"],
        "force": ["f", "overwrite"],
        "file": ["filename"],
    ]

    /// A rule without commands applies to every command. Earlier rules take precedence.
    static let all: [(commands: [String], options: [String], advice: String)] = [
        (
            ["serve", "snapshot restore", "member rekey"], ["--no-passphrase"],
            "To store the keystore without a passphrase, pass --encrypt-keystore false."
        ),
        (["serve", "init"], ["--join-token", "--token"], "To join a cluster, pass --join TOKEN."),
        (
            ["token list"], ["--limit"],
            "To shorten the list, filter it with --subject, --name or --status, or pipe it to `head`."
        ),
        (
            ["token create"], ["--role"],
            "To create a token that holds a role, pass --scope role:NAME. "
                + "To let a role manage an API key, run `credence token edit ID --role NAME`."
        ),
        (
            ["token show", "token edit", "token rotate", "token explain"], ["--subject"],
            "To select one token of a subject, pass its ID from `credence token list --subject SUBJECT`."
        ),
        (
            ["token sign"], ["--sub", "--subject", "--scope"],
            "A signed JWT has the identity of its certificate. For another one, run `credence token create --subject SUBJECT`."
        ),
        (
            ["trust add"], ["--name"],
            "To trust a certificate file, run `credence trust add-certificate FILE --name NAME --project PROJECT`. "
                + "To create an enrollment token, run `credence trust add NAME --project PROJECT`."
        ),
        (
            ["audit", "audit list"], ["-f", "--follow", "-w", "--watch"],
            "To print new entries as they arrive, run `credence audit follow`."
        ),
        (
            ["cluster list", "cluster status"], ["-w", "--watch"],
            "To refresh the status until you interrupt it, run `credence cluster top`."
        ),
        (
            ["remote add"], ["--accept-certificate"],
            "To skip the prompt, pass the server certificate's fingerprint in --fingerprint."
        ),
        ([], ["-w", "--watch", "--follow"], "To see changes as they happen, run `credence events`."),
        ([], ["--json", "-json", "-j"], "For JSON output, pass --format json."),
        ([], ["--yaml"], "For YAML output, pass --format yaml."),
        (
            [], ["-field", "--field", "--jq", "--jsonpath"],
            "To select a field, pass --format json and pipe the output to `jq`."
        ),
        (
            [], ["-k", "--insecure", "--insecure-skip-tls-verify", "-tls-skip-verify", "--tls-skip-verify"],
            "The server certificate is always verified. Pass --ca FILE or --fingerprint SHA256, or save a remote with `credence remote add`."
        ),
        ([], ["--kubeconfig"], "To keep remotes in another directory, set CREDENCE_CONFIG_DIR."),
        ([], ["-A", "--all-namespaces", "--all-projects"], "Lists already include every project, so omit the option."),
    ]

    static func advice(for option: String, of command: CommandDescription) -> String? {
        let words: String = command.path.dropFirst().joined(separator: " ")
        return all.first { $0.options.contains(option) && ($0.commands.isEmpty || $0.commands.contains(words)) }?.advice
    }

    /// Incus selects a remote with an argument such as `prod:`.
    static func adviceAboutRemote(in arguments: [String]) -> String? {
        guard let word: String = arguments.first(where: { $0.count > 1 && $0.last == ":" }) else { return nil }
        return "To select a remote, pass --remote \(Table.printable(ShellWord.quoted(String(word.dropLast()))))."
    }
}
