import ArgumentParser
import Bodies
import JOSE
import Notation

/// `credence subject`.
struct SubjectCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "subject", abstract: "Suspend and resume all tokens and API keys of a subject.",
        subcommands: [Suspend.self, Resume.self, List.self])

    struct Suspend: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Reject a subject's tokens and API keys, including later ones, until it is resumed.",
            discussion: """
                OAuth clients and certificates of the same name keep working. The command lists them.
                For a person or an email address, it also rejects the unnamed tokens that a rejected token created, and lists what else they created.

                Example:
                  credence subject suspend customer/42 --reason 'invoice overdue'
                """)
        @OptionGroup var request: Request

        func perform() async throws(CommandFailure) { try await request.send("suspend") }
    }

    struct Resume: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Accept a suspended subject's tokens and API keys again.")
        @OptionGroup var request: Request

        func perform() async throws(CommandFailure) { try await request.send("resume") }
    }

    struct List: Verb {
        static let configuration = CommandConfiguration(abstract: "List the suspended subjects.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            connection.format.show(
                try await connection.remote().list("/1.0/subjects/suspended", by: \SuspensionFields.subject),
                columns: [
                    .init("SUBJECT", \.subject), .init("SUSPENDED", \.createdAt).shortened(to: .date),
                    .init("BY") { .string($0.createdByName ?? $0.createdBy) }.optional(priority: 1),
                    .init("ROLE", \.role).optional(), .init("REASON", \.reason), .init("EMAIL", \.email),
                ])
        }
    }

    /// The arguments and the request that `suspend` and `resume` share.
    struct Request: ParsableArguments {
        @Argument(help: "Subject (sub) of the tokens, or the address of a person who has signed in.") var subject:
            String
        @Option(help: "Reason to store with the change.") var reason: String?
        @Flag(help: "Accept a subject that has no stored token.") var unseen: Bool = false
        @OptionGroup var connection: ConnectionOptions

        func send(_ verb: String) async throws(CommandFailure) {
            let remote: Remote = try connection.remote()
            let body = Body<SuspensionRequestFields> {
                $0.subject = subject
                $0.reason = reason
                $0.unseen = unseen
            }
            let result: Body<SuspensionResultFields> = try await remote.postLong("/1.0/subjects/" + verb, body.object)
                .decoded(as: SuspensionResultFields.self)
            if let text: String = connection.format.text(of: result.json) { Terminal.out(text) }
            for line in PlanText.remainder(result.remainder, warnings: result.warnings) { Terminal.error(line) }
            try result.effect.requireEverywhere("change")
            Terminal.error(Self.conclusion(of: result))
        }

        private static func conclusion(of result: Body<SuspensionResultFields>) -> String {
            let name: String = Table.printable(result.email.map { "\($0) (\(result.subject))" } ?? result.subject)
            guard result.suspended else { return "\(name) is not suspended on any member." }
            let text: String = "\(name) is suspended on every member."
            guard result.remainder.stillWorksCount != 0 else { return text }
            return text + " That does not cover the list above."
        }
    }
}
