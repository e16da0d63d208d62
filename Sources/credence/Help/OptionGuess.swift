/// Names the existing way for an option that users expect, but that a command does not have.
enum OptionGuess {
    static let all: [(commands: [String], option: String, advice: String)] = [
        (
            ["serve", "snapshot restore", "member rekey"], "--no-passphrase",
            "To store the keystore without a passphrase, pass --encrypt-keystore false."
        ),
        (
            ["token list"], "--limit",
            "To shorten the list, filter it with --subject, --name or --status, or pipe it to `head`."
        ),
        (
            ["token create"], "--role",
            "To create a token that holds a role, pass --scope role:NAME. "
                + "To let a role manage an API key, run `credence token edit ID --role NAME`."
        ),
        (
            ["token show", "token edit", "token rotate", "token explain"], "--subject",
            "To select one token of a subject, pass its ID from `credence token list --subject SUBJECT`."
        ),
    ]

    /// Returns nil unless the arguments have such an option.
    static func advice(for arguments: [String]) -> String? {
        let options = arguments.prefix { $0 != "--" }.map { String($0.prefix { $0 != "=" }) }
        return all.first { guess in
            let paths = guess.commands.map { $0.split(separator: " ").map(String.init) }
            return options.contains(guess.option) && paths.contains { arguments.starts(with: $0) }
        }?.advice
    }
}
