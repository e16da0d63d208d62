import ArgumentParser
import Bodies
import JOSE
import Notation

/// `credence cluster declare-gone`.
struct DeclareGoneCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "declare-gone",
        abstract: "Declare that the members from before a restore or a recovery have stopped.",
        discussion: """
            Members that were only partitioned could still accept tokens, so no revocation is confirmed everywhere until you run this. \
            The command fails if it finds a second cluster that accepts tokens at a previous address. \
            A permanent verifier may accept tokens without its voters, so --all waits up to 10 seconds for it to report that it has stopped. \
            If it does not report, make sure that it has stopped, and pass its name. Verifiers can still join again automatically. \
            Also pass the name of a removed member that may still use staleness_policy=serve, once it has stopped.

            Example:
              credence cluster declare-gone --all
            """)

    @Argument(help: "Names of previous members, as shown by `credence doctor`.") var names: [String] = []
    @Flag(help: "Declare all previous members gone, except permanent verifiers that may be running.") var all: Bool =
        false
    @Flag(
        help:
            "Let verifiers join again even if they have revocations that this cluster lacks. With --all, this includes offline ones."
    )
    var discardRevocations: Bool = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let hasNames = !names.isEmpty
        guard all != hasNames else { throw .usage("pass either the names of previous members or --all") }
        let remote: Remote = try connection.remote()
        let request = Body<PreviousMembersRequestFields> {
            $0.names = all ? nil : names
            $0.discardRevocations = discardRevocations
        }
        let result: JSON = try await remote.post("/1.0/cluster/declare-gone", request.object)
        let body: Body<PreviousMembersFields> = try result.decoded(as: PreviousMembersFields.self)
        if let text = connection.format.text(of: result) {
            Terminal.out(text)
        } else if !body.names.isEmpty {
            Terminal.error("declared gone: \(Table.cell(.strings(body.names)))")
        } else if body.remaining == nil {
            Terminal.error("there are no previous members")
        }
        guard let remaining: [String] = body.remaining else { return }
        let arguments: String = Table.printable(remaining.map { ShellWord.quoted($0) }.joined(separator: " "))
        Terminal.error(
            "WARNING: these members have not reported to this cluster, so they were not declared gone: "
                + "\(Table.cell(.strings(remaining))). They may still accept tokens, so no revocation is confirmed "
                + "everywhere. Restart each running verifier with an address of this cluster in its option peer. "
                + "If they have stopped, run `credence cluster declare-gone \(arguments)`"
        )
    }
}
