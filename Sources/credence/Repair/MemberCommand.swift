import ArgumentParser
import Commands
import JOSE

struct MemberCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "member", abstract: "Probe, repair, recover, rekey or wipe a single member.",
        discussion: "To add, list or remove members, see `credence cluster`.", subcommands: [Ready.self, Heal.self, Recover.self, Wipe.self, Rekey.self])
}

extension MemberCommand {
    struct Heal: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Replace a diverged member's log and state with a snapshot from the leader.")
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            _ = try await connection.remote().withoutFailover.post("/1.0/cluster/heal", [:])
            Terminal.error("requested a snapshot from the leader; follow the progress with `credence cluster status`")
        }
    }
}
