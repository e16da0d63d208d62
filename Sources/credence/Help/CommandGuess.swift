/// Finds the commands for words that users know from other tools. They are only suggested, and never run.
enum CommandGuess {
    /// Words that stand for a task, whatever follows them.
    static let tasks: [(words: [String], commands: [String])] = [
        (["api-key"], ["token create --api-key", "token list"]),
        (["crl"], ["authority import-crl", "authority fetch-crl"]),
        (["join"], ["cluster add NAME", "init --join TOKEN"]),
        (["leave"], ["cluster remove NAME"]),
        (["bootstrap", "setup"], ["init"]),
        (["start", "run", "server", "daemon"], ["serve"]),
        (["dev"], ["serve --dev"]),
        (["stop"], ["shutdown"]),
        (["health"], ["doctor", "cluster status"]),
        (["jwks"], ["key export"]),
        (["unrevoke"], ["revoke undo"]),
        (["status", "cluster-info", "info"], ["cluster status", "whoami"]),
        (["list-peers", "peers"], ["cluster list"]),
        (["remove-peer"], ["cluster remove NAME"]),
        (["step-down"], ["cluster transfer"]),
        (["use", "switch", "use-context"], ["remote switch NAME"]),
        (["monitor", "watch"], ["events", "audit follow"]),
        (["warning", "warnings", "debug", "diagnose"], ["doctor"]),
        (["operation", "operations"], ["cluster list-tokens", "trust list-tokens"]),
        (["diff", "plan"], ["apply --file FILE --dry-run"]),
        (["lease"], ["revoke NAME", "token renew"]),
        (["pki"], ["trust issue", "authority add"]),
        (["secret", "secrets"], ["token list", "client list"]),
        (["api-resources"], ["--help"]),
    ]

    /// Actions that are an option, or that belong to another noun.
    static let phrases: [(nouns: [String], verbs: [String], commands: [String])] = [
        (["api-key"], ["create", "add", "new", "issue", "generate"], ["token create --api-key"]),
        (["token", "key"], ["disable", "suspend", "block"], ["token edit NAME --disable"]),
        (["token", "key"], ["enable", "resume", "unblock"], ["token edit NAME --enable"]),
        (["token"], ["delete", "remove", "rm", "revoke"], ["revoke NAME"]),
        (["key", "client", "trust", "issuer"], ["revoke"], ["revoke NAME"]),
        (["key"], ["create", "add", "new", "generate"], ["token create --api-key", "key rotate"]),
        (["key"], ["verify"], ["token verify"]),
        (["key"], ["show", "get"], ["key export", "token show"]),
        (["token"], ["refresh"], ["token renew", "token rotate"]),
        (["client"], ["rotate-secret"], ["client rotate"]),
        (["cluster", "member"], ["join"], ["cluster add NAME", "init --join TOKEN"]),
        (["cluster", "member"], ["leave"], ["cluster remove NAME"]),
        (["cluster"], ["init", "bootstrap"], ["init"]),
        (["cluster"], ["rotate-ca"], ["cluster rotate-authority"]),
        (["cluster"], ["members", "nodes"], ["cluster list"]),
        (["cluster"], ["health"], ["doctor", "cluster status"]),
        (["subject"], ["delete", "remove", "rm", "revoke"], ["revoke SUBJECT"]),
        (["authority"], ["crl"], ["authority import-crl", "authority fetch-crl"]),
        (
            ["config", "remote", "context"], ["use-context", "use", "set-default", "default", "select"],
            ["remote switch NAME"]
        ),
        (["config"], ["get-contexts", "get-clusters"], ["remote list"]),
        (["config", "remote", "context"], ["current-context", "current", "get-default"], ["whoami", "remote list"]),
        (["config"], ["view", "show", "dump"], ["config list", "remote list"]),
        (["config"], ["set-context", "set-cluster", "set-credentials"], ["remote add"]),
        (["config"], ["delete-context"], ["remote remove NAME"]),
        (["config"], ["edit"], ["config set", "apply"]),
        (["remote"], ["show", "get", "info"], ["whoami --remote NAME", "remote list"]),
        (["remote"], ["set-url", "set-urls", "edit", "set", "update", "refresh"], ["remote add NAME ADDRESS --force"]),
        (["remote"], ["rename"], ["remote add NAME ADDRESS", "remote remove NAME"]),
        (["auth"], ["whoami", "can-i"], ["whoami", "token verify"]),
        (["auth"], ["list"], ["issuer list", "authority list"]),
        (["auth"], ["enable"], ["issuer add", "authority add"]),
        (["auth"], ["login"], ["login"]),
        (["token"], ["capabilities"], ["token verify"]),
        (["role"], ["write"], ["role create", "role edit"]),
        (["cluster"], ["step-down", "evacuate"], ["cluster transfer"]),
    ]

    /// Words under which Vault and Incus group commands that are at the top level here.
    private static let groupingWords: Set<String> = ["operator", "raft", "admin"]

    /// The other names of each noun.
    static let nouns: [String: [String]] = [
        "token": ["api-key", "jwt", "tokens"],
        "key": ["keys"],
        "trust": ["cert", "certs", "certificate", "certificates"],
        "authority": ["authorities"],
        "cluster": ["node", "nodes", "members"],
        "snapshot": ["backups"],
        "audit": ["log", "logs", "history"],
        "subject": ["user", "users"],
        "client": ["oauth", "clients"],
        "issuer": ["oidc", "idp", "issuers"],
        "role": ["policy", "policies", "roles"],
        "config": ["settings"],
        "remote": ["remotes", "context", "contexts"],
    ]

    private static let apiKeySpellings: Set<String> = ["api-keys", "apikey", "apikeys", "api_key"]

    /// A noun's first verb in a group is suggested for the others.
    private static let verbGroups: [[String]] = [
        ["create", "add", "save", "new", "generate", "issue"],
        ["show", "get", "inspect", "describe", "info", "lookup", "read"],
        ["edit", "set", "update", "modify", "change", "rename"],
        ["remove", "delete", "rm"],
        ["list", "ls"],
        ["verify", "check", "validate", "introspect"],
        ["explain", "decode", "debug"],
        ["suspend", "disable", "block"],
        ["resume", "enable", "unblock"],
        ["follow", "tail", "watch"],
    ]

    /// Returns whole command lines for the words of an unknown command.
    static func commands(for words: [String], root: CommandDescription) -> [String] {
        guard let first: String = words.first else { return [] }
        let rest = Array(words.dropFirst())
        if groupingWords.contains(first) || first == "config" && rest.first == "trust" {
            let isCommand: Bool = root.subcommand(named: rest.first ?? "") != nil
            let found: [String] = commands(for: rest, root: root)
            return found.isEmpty && isCommand ? ["\(root.line) \(rest[0])"] : found
        }
        // kubectl has the verb first, and its `get` lists everything unless a name follows.
        if root.subcommand(named: first) == nil, verbGroups.contains(where: { $0.contains(first) }),
            let noun = rest.first
        {
            let verb: String = first == "get" && rest.count == 1 ? "list" : first
            let found: [String] = commands(noun: noun, verb: verb, root: root)
            if !found.isEmpty { return found }
        }
        return commands(noun: first, verb: rest.first, root: root)
    }

    private static func commands(noun: String, verb: String?, root: CommandDescription) -> [String] {
        let word = apiKeySpellings.contains(noun) ? "api-key" : noun
        let name = nouns.first { $0.value.contains(word) }?.key ?? word
        let command = root.subcommands.first { $0.name == name }
        if let verb {
            let phrase = phrases.first { $0.verbs.contains(verb) && !Set($0.nouns).isDisjoint(with: [word, name]) }
            if let phrase { return phrase.commands.map { "\(root.line) \($0)" } }
            if let command, let match = subcommand(meaning: verb, of: command) { return [match.line] }
        }
        if let task = tasks.first(where: { $0.words.contains(word) }) {
            return task.commands.map { "\(root.line) \($0)" }
        }
        guard let command, name != word else { return [] }
        return [command.line]
    }

    private static func subcommand(meaning verb: String, of noun: CommandDescription) -> CommandDescription? {
        let names = [verb] + (verbGroups.first { $0.contains(verb) } ?? [])
        return names.compactMap { name in noun.subcommands.first { $0.name == name } }.first
    }
}
