import ArgumentParser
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
            ("get tokens", "token list"), ("get token ci", "token show"), ("describe node m1", "cluster show"),
            ("delete token ci", "revoke NAME"), ("config use-context prod", "remote switch NAME"),
            ("config current-context", "whoami"), ("operator raft list-peers", "cluster list"),
            ("operator raft snapshot save", "snapshot save"), ("config trust list", "trust list"),
            ("status", "cluster status"), ("remote set-url prod", "remote add NAME ADDRESS --force"),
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
    func options() {
        for guess in OptionGuess.all {
            for line in guess.commands.isEmpty ? ["token list"] : guess.commands {
                for option in guess.options {
                    let unknown = UnknownOption(Self.words("\(line) \(option)=secret"))
                    #expect(unknown?.message == "Unknown option '\(option)'. \(guess.advice)", "\(line)")
                    #expect(UnknownOption(Self.words("\(line) -- \(option)")) == nil)
                }
            }
        }
    }

    @Test(
        "an option is suggested only if it is close or a synonym",
        arguments: [
            ("key rotate --alg ES256", ["--algorithm"]), ("token list -format=json", ["--format"]),
            ("token list --context prod", ["--remote"]), ("token sign --ttl 1h", ["--expires-in"]),
            ("token create --subjcet a", ["--subject"]), ("token list --scopes a", ["--scope"]),
            ("revoke alice -y", ["--yes"]), ("revoke --kind owner --unseen alice --force", ["--yes"]),
            ("whoami --ca-file x", ["--ca"]), ("trust list --all", []), ("cluster list --name m1", []),
            ("whoami --tab", []), ("token create --subject -x --yes", []),
        ])
    func closeOptions(line: String, expected: [String]) throws {
        #expect(try #require(UnknownOption(Self.words(line))).suggestions == expected)
    }

    @Test("every synonym stands for an option that exists")
    func synonymsExist() {
        let names = Set(CommandDescription.root.verbs.flatMap(\.arguments).map(\.name))
        #expect(names.isSuperset(of: OptionGuess.synonyms.keys))
    }

    @Test(
        "-o and --output select the format",
        arguments: [
            "whoami -o json", "whoami -o=json", "whoami -ojson", "whoami --output json", "-o json whoami",
            "-ojson whoami", "--output=json whoami", "subject -o json suspend alice",
        ])
    func output(line: String) throws {
        let arguments = Spelling.canonical(Self.words(line))
        #expect((try Credence.parseAsRoot(arguments) as? any Verb)?.outputFormat == .json)
        #expect(UnknownOption(arguments) == nil)
    }
}
