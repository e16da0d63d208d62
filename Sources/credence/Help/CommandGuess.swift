/// Finds the commands for words that users know from other tools. They are only suggested, and never run.
enum CommandGuess {
    /// Words that stand for a task, whatever follows them.
    static let tasks: [(words: [String], commands: [String])] = [
        (["api-key"], ["token create --api-key", "token list"]),
        (["crl"], ["authority import-crl", "authority fetch-crl"]),
        (["join"], ["cluster add NAME", "init --join TOKEN"]),
        (["leave"], ["cluster remove NAME"]),
        (["bootstrap", "setup"], ["init"]),
        (["start", "run"], ["serve"]),
        (["dev"], ["serve --dev"]),
        (["stop"], ["shutdown"]),
        (["health"], ["doctor", "cluster status"]),
        (["jwks"], ["key export"]),
        (["unrevoke"], ["revoke undo"]),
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
    ]

    /// The other names of each noun.
    static let nouns: [String: [String]] = [
        "token": ["api-key", "jwt", "tokens"],
        "key": ["keys"],
        "trust": ["certs", "certificate", "certificates"],
        "authority": ["authorities"],
        "cluster": ["node", "nodes", "members"],
        "snapshot": ["backups"],
        "audit": ["log", "logs", "history"],
        "subject": ["user", "users"],
        "client": ["oauth", "clients"],
        "issuer": ["oidc", "idp", "issuers"],
        "role": ["policy", "roles"],
        "config": ["settings"],
    ]

    private static let apiKeySpellings: Set<String> = ["api-keys", "apikey", "apikeys", "api_key"]

    /// A noun's first verb in a group is suggested for the others.
    private static let verbGroups: [[String]] = [
        ["create", "add", "save", "new", "generate", "issue"],
        ["show", "get", "inspect", "describe", "info", "lookup"],
        ["edit", "set", "update", "modify", "change", "rename"],
        ["remove", "delete", "rm"],
        ["list", "ls"],
        ["verify", "check", "validate", "introspect"],
        ["explain", "decode", "debug"],
        ["suspend", "disable", "block"],
        ["resume", "enable", "unblock"],
        ["follow", "tail", "watch"],
    ]

    /// Returns whole command lines for the first two words of an unknown command.
    static func commands(noun: String, verb: String?, root: CommandDescription) -> [String] {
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
