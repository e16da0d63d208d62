import Testing

@testable import Commands
@testable import credence

@Suite("Guessed commands and options")
struct GuessTests {
    private static func words(_ line: String) -> [String] { line.split(separator: " ").map(String.init) }

    @Test(
        "a guess is a usage error that names the right command",
        arguments: [
            ("api-key", "token create --api-key"), ("apikey create", "token create --api-key"),
            ("api-keys ls", "token list"), ("api-key delete k", "revoke NAME"),
            ("key create", "token create --api-key"), ("token disable k", "token edit NAME --disable"),
            ("token delete k", "revoke NAME"), ("crl", "authority import-crl"), ("cluster join", "cluster add NAME"),
            ("join", "cluster add NAME"), ("backups create", "snapshot save"), ("certs issue", "trust issue"),
            ("role update", "role edit"), ("user disable", "subject suspend"), ("oidc", "issuer"),
            ("keys create", "token create --api-key"), ("tokens get", "token show"),
            ("client rotate-secret", "client rotate"), ("cluster rotate-ca", "cluster rotate-authority"),
        ])
    func command(guess: String, expected: String) async {
        let mistyped = MistypedCommand(Spelling.canonical(Self.words(guess)))
        #expect(mistyped?.candidates.first == "credence \(expected)")
        #expect(await Invocation.run(Self.words(guess)) == .usage)
    }

    @Test("every suggested command and option exists")
    func suggestionsExist() {
        let commands = CommandGuess.tasks.flatMap(\.commands) + CommandGuess.phrases.flatMap(\.commands)
        for command in commands + CommandGuess.nouns.keys {
            let found = DocumentedCommand.all(inMarkdown: "Run `credence \(command)`.")
            #expect(found.count == 1 && found[0].problem == nil, "\(command)")
        }
    }

    @Test("advice is given only for an option that the command lacks")
    func options() throws {
        for guess in OptionGuess.all {
            for line in guess.commands {
                let command = try #require(CommandDescription.root.verbs.first { $0.line == "credence \(line)" })
                #expect(!command.arguments.flatMap(\.names).contains(guess.option))
                #expect(OptionGuess.advice(for: Self.words("\(line) \(guess.option)=x")) == guess.advice)
                #expect(OptionGuess.advice(for: Self.words("\(line) -- \(guess.option)")) == nil)
            }
        }
        #expect(OptionGuess.advice(for: ["audit", "list", "--limit"]) == nil)
    }
}
