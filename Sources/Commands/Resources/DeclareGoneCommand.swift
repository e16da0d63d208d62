import ArgumentParser
import Bodies
import JOSE

/// `credence cluster declare-gone`.
struct DeclareGoneCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "declare-gone",
        abstract: "Declare that the members from before a restore or a recovery have stopped.",
        discussion: """
            Members that were only partitioned could still accept tokens, so no revocation is confirmed everywhere until you run this. \
            Verifiers can still join again automatically.
            Example:
              credence cluster declare-gone --all
            """)

    @Argument(help: "Names of previous members, as shown by `credence doctor`.") var names: [String] = []
    @Flag(help: "Declare all previous members gone.") var all: Bool = false
    @Flag(help: "Let verifiers join again even if they have revocations that this cluster lacks.")
    var discardRevocations: Bool = false
    @OptionGroup var connection: ConnectionOptions

    func perform() async throws(CommandFailure) {
        let hasNames = !names.isEmpty
        guard all != hasNames else { throw .usage("pass either the names of previous members or --all") }
        let remote: Remote = try connection.remote()
        try await remote.requireVersion(minor: 5, alternative: "skip this step")
        let request = Body<PreviousMembersRequestFields> {
            $0.names = all ? nil : names
            $0.discardRevocations = discardRevocations
        }
        let result: JSON = try await remote.post("/1.0/cluster/declare-gone", request.object)
        if let text = connection.format.text(of: result) { return Terminal.out(text) }
        let declared: [String] = try result.decoded(as: PreviousMembersFields.self).names
        Terminal.error(
            declared.isEmpty ? "there are no previous members" : "declared gone: \(Table.cell(.strings(declared)))")
    }
}
