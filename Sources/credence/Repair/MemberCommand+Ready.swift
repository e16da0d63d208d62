import ArgumentParser
import Commands
import HTTP
import HTTPTypes

extension MemberCommand {
    struct Ready: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Exit with code 0 if the member can verify tokens.",
            discussion: "Use it as a readiness probe where /readyz cannot be reached, as in a sidecar.")

        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote: Remote = try connection.remote().withoutFailover
            let response: ClientResponse = try await remote.send(ClientRequest(method: .get, target: "/readyz"))
            guard response.status == .ok else {
                // This throws the member's own error if the response has one.
                _ = try remote.metadata(of: response)
                throw .refused("the member is not ready")
            }
            Terminal.out("ready")
        }
    }
}
