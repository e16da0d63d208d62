import ArgumentParser
import JOSE
import Testing

@testable import Commands
@testable import credence

@Suite("Guessed and earlier spellings")
struct SpellingTests {
    private func canonical(_ line: String) -> [String] {
        Spelling.canonical(line.split(separator: " ").map(String.init))
    }

    private func parsed<Command>(_ line: String, as: Command.Type) throws -> Command {
        try #require(try Credence.parseAsRoot(canonical(line)) as? Command)
    }

    @Test(
        "a guess becomes the command",
        arguments: [
            ("backup save f", "snapshot save f"), ("cert ls", "trust list"), ("ca create f", "authority add f"),
            ("member add m2", "cluster add m2"), ("client add add", "client create add"),
            ("issuer rule create ci", "issuer rule add ci"), ("key delete k", "key remove k"),
            ("issuer set ci", "issuer edit ci"),
            ("help member list", "help cluster list"),
            ("--token list auth api-info -p read", "auth api-info --token list -p read"),
            ("--remote=prod role --format json show -- x", "role show --remote=prod --format json -- x"),
            ("--token t clutser list", "clutser --token t list"),
        ])
    func guess(line: String, command: String) { #expect(canonical(line).joined(separator: " ") == command) }

    @Test(
        "other arguments are unchanged",
        arguments: [
            "", "--token", "member heal", "revoke ls", "revoke -- list", "role show version", "--yes cluster rm m2",
        ])
    func unchanged(line: String) { #expect(canonical(line).joined(separator: " ") == line) }

    @Test("an option has the same name in each command")
    func options() throws {
        let answers = try InitAnswers(
            parsed("init --advertise a:1 --encrypt-keystore false", as: Init.self), OptionSources(file: nil)
        ).complete()
        #expect(answers.address == "a:1" && answers.passphraseFile(beside: "/c") == nil)
        #expect(try parsed("init --keystore-passphrase-file p", as: Init.self).passphraseFile == "p")
        #expect(
            try parsed("backup save f --snapshot-passphrase-file p", as: SnapshotCommand.Save.self).passphraseFile
                == "p")
        #expect(try parsed("events --after 7", as: EventsCommand.self).followFrom == 7)
        let issue = try parsed(
            "cert issue --name n --out n --ttl 1h --project a --project b", as: TrustCommand.Issue.self)
        #expect(issue.expiresIn == "1h" && issue.conditions.projectNames == ["a", "b"])
    }

    @Test(
        "init rejects contradictory keystore options",
        arguments: ["true --no-passphrase", "false --passphrase-file p", "perhaps"])
    func contradiction(options: String) throws {
        let flags = try parsed("init --encrypt-keystore \(options)", as: Init.self)
        #expect(throws: CommandFailure.self) { try InitAnswers(flags, OptionSources(file: nil)) }
    }
}
