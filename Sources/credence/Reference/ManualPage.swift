import API

/// A page for man(1): one of the whole program and one of each noun, made from the same help that `--help` prints.
struct ManualPage {
    /// `credence` or `credence-token`; the file is the name with `.1` behind it.
    let name: String
    let text: String

    static var all: [ManualPage] {
        let root = CommandDescription.root
        return [overview(root)] + root.subcommands.map { of($0, beside: root.subcommands) }
    }

    // MARK: - Pages

    private static func overview(_ root: CommandDescription) -> ManualPage {
        var page = Roff(name: "credence", abstract: root.abstract)
        page.section("SYNOPSIS")
        page.line("credence COMMAND [SUBCOMMAND] [OPTION ...]", font: "B")
        page.section("DESCRIPTION")
        page.paragraph(
            "The credence binary is both the server and the command-line client. Cluster members replicate trusted certificates, revocations and signing keys with Raft. Each member verifies tokens locally, from memory. Every command below has its own manual page.")
        page.section("COMMANDS")
        for noun in root.subcommands {
            let verbs = noun.subcommands.map(\.name).joined(separator: ", ")
            page.item(noun.line, verbs.isEmpty ? noun.abstract : "\(noun.abstract) Subcommands: \(verbs).")
        }
        connectionOptions(root, &page)
        page.section("ENVIRONMENT")
        for (name, text) in Surroundings.variables { page.item(name, text) }
        page.section("EXIT STATUS")
        for (status, text) in Surroundings.statuses { page.item(status, text) }
        page.section("FILES")
        for (path, text) in Surroundings.files { page.item(path, text) }
        page.seeAlso(root.subcommands.map { "credence-\($0.name)" })
        return ManualPage(name: "credence", text: page.text)
    }

    private static func of(_ noun: CommandDescription, beside nouns: [CommandDescription]) -> ManualPage {
        let name = "credence-\(noun.name)"
        var page = Roff(name: name, abstract: noun.abstract)
        page.section("SYNOPSIS")
        for verb in noun.verbs { page.hangingLine(verb.synopsis) }
        page.section("DESCRIPTION")
        page.paragraph(noun.abstract)
        if noun.subcommands.isEmpty {
            page.paragraphs(noun.discussion)
            page.section("OPTIONS")
            for argument in noun.ownArguments { page.item(argument.signatures, argument.text) }
        }
        for verb in noun.verbs where !noun.subcommands.isEmpty {
            page.subsection(verb.line)
            page.paragraph(verb.abstract)
            page.paragraphs(verb.discussion)
            for argument in verb.ownArguments { page.item(argument.signatures, argument.text) }
        }
        if noun.verbs.contains(where: \.isConnecting) { connectionOptions(noun, &page) }
        page.section("EXIT STATUS")
        page.paragraph("0: success. 1: the request was rejected or failed. 2: invalid usage. 3: no member was reachable. 4: the token or certificate is not valid.")
        page.seeAlso(["credence"] + nouns.filter { $0.name != noun.name }.map { "credence-\($0.name)" })
        return ManualPage(name: name, text: page.text)
    }

    private static func connectionOptions(_ command: CommandDescription, _ page: inout Roff) {
        guard let verb = command.verbs.first(where: \.isConnecting) else { return }
        page.section("CONNECTION AND OUTPUT OPTIONS")
        page.paragraph("Every command that connects to a member accepts these options:")
        for argument in verb.arguments where argument.isForConnecting {
            page.item(argument.signatures, argument.text)
        }
    }
}

/// What a program of this name finds around it; told on the overview's page and in the reference.
enum Surroundings {
    static let variables: [(String, String)] = [
        ("CREDENCE_ADDRESS", "Address of the member to connect to, like --address."),
        ("CREDENCE_TOKEN", "Bearer token, like --token. A remote ignores it."),
        ("CREDENCE_FINGERPRINT", "SHA-256 fingerprint of the cluster's server certificate, like --fingerprint."),
        ("CREDENCE_API_INFO", "Token and member address as TOKEN:MULTIADDR, as printed by `credence auth api-info`, or as TOKEN:URL. The connection always uses TLS."),
        ("FULLNODE_API_INFO", "Like CREDENCE_API_INFO. It is read only if no option, no other variable and no member in the default data directory selects a member."),
        ("CREDENCE_REMOTE", "Name of a remote from `credence remote list`, like --remote."),
        ("CREDENCE_CONFIG_DIR", "Directory for saved remotes and sign-ins. Default: $XDG_CONFIG_HOME/credence, or ~/.config/credence."),
        ("CREDENCE_DATA", "Data directory, like --data."),
        ("CREDENCE_KEYSTORE_PASSPHRASE", "Keystore passphrase for `credence serve`."),
        ("CREDENCE_LISTEN and so on", "Options of `credence serve`, also read by the other commands that open a data directory. Flags and the --config file take precedence."),
        ("NO_COLOR", "Turns colored output off when set to a non-empty value. Output that does not go to a terminal is never colored."),
        ("NOTIFY_SOCKET, WATCHDOG_USEC, CREDENTIALS_DIRECTORY", "Set by systemd for `credence serve`."),
    ]

    static let statuses: [(String, String)] = [
        ("0", "Success."), ("1", "The request was rejected or failed."), ("2", "Invalid usage."), ("3", "No member was reachable."),
        ("4", "The token or certificate is not valid (token verify, token explain, trust explain)."),
        ("5", "The cluster differs from the file (apply --dry-run --exit-code)."),
    ]

    static let files: [(String, String)] = [
        ("/etc/credence/credence.yaml", "Configuration of the member that the systemd service runs."),
        ("/etc/credence/passphrase", "Keystore passphrase of that member, readable only by root."),
        ("/var/lib/credence", "Data directory. It contains credence.sock, the Unix socket for local administration."),
    ]
}
