import ArgumentParser
import Bodies
import EventLoop
import JOSE
import Notation
import Tokens

/// The verbs of Forest and Lotus, for their users' hands and scripts.
struct AuthCommand: Noun {
    static let configuration = CommandConfiguration(
        commandName: "auth", abstract: "Create tokens with the same commands as Forest and Lotus (Filecoin nodes).", subcommands: [CreateToken.self, ApiInfo.self])
}

/// What both verbs ask for.
struct NodeTokenOptions: ParsableArguments {
    @Option(name: [.customShort("p"), .long], help: "Permission level: \(NodeTokenRequest.permissions.joined(separator: ", ")). Each level includes the ones before it.") var perm: String
    @Option(
        name: [.customLong("exp"), .customLong("expire-in"), .customLong("expires-in"), .customLong("ttl")],
        help: "Token lifetime, in seconds or with a unit (30m, 12h, 60d). Default: the maximum that the cluster allows.")
    var exp: String?

    /// What `Filecoin.AuthNew` takes.
    func params() throws(CommandFailure) -> JSON {
        guard let permissions = NodeTokenRequest.permissions(upTo: perm) else {
            throw .usage("--perm must be one of \(NodeTokenRequest.permissions.joined(separator: ", "))")
        }
        guard let exp else { return [.strings(permissions)] }
        return [.strings(permissions), .integer(try Lifetime.seconds(exp, option: "--exp"))]
    }

    func token(from remote: Remote) async throws(CommandFailure) -> String {
        let result = try await remote.rpc("Filecoin.AuthNew", try params())
        guard let bytes = result.stringValue.flatMap(Base64.decode) else {
            throw .unreachable("the response from \(remote.name) is not a Credence response; check the address and port")
        }
        return String(decoding: bytes, as: UTF8.self)
    }
}

extension AuthCommand {
    struct CreateToken: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Create a Forest- and Lotus-style token with a permission level and an expiry.",
            discussion: """
                Only the token is printed to standard output.

                Example:
                  credence auth create-token --perm write --exp 30d
                """)

        @OptionGroup var options: NodeTokenOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let token = try await options.token(from: try connection.remote())
            Terminal.out(connection.format.text(of: .object(["token": .string(token)])) ?? token)
        }
    }

    struct ApiInfo: Verb {
        static let configuration = CommandConfiguration(
            commandName: "api-info", abstract: "Create a token and print it with a member's address as CREDENCE_API_INFO, which every command reads.")

        @OptionGroup var options: NodeTokenOptions
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            let remote = try connection.remote()
            // First, so that no token is made that then cannot be printed.
            let server = try await remote.server().environment
            let address = try Self.address(of: remote, advertised: server?.addresses.first)
            let info = APIInfo(token: try await options.token(from: remote), address: address)
            let fingerprint = server?.certificateFingerprint ?? ""
            let answer: JSON = .object(["api_info": .string(info.text), "fingerprint": .string(fingerprint)])
            if let text = connection.format.text(of: answer) { return Terminal.out(text) }
            Terminal.out("\(APIInfo.variable)=\(info.text)")
            Terminal.error("commands send a token only after verifying the server certificate, so also set CREDENCE_FINGERPRINT=\(Table.printable(fingerprint)) in the environment")
        }

        /// Where this command just reached it, or, over the Unix socket, where it tells others to reach it.
        static func address(of remote: Remote, advertised: String?) throws(CommandFailure) -> Multiaddr {
            
            let reached = ConnectionOptions.hostPort(remote.name)
            for text in [reached, advertised].compactMap(\.self) {
                if let target = try? HostPort(parsing: text) { return Multiaddr(target) }
            }
            throw .refused("the member at \(remote.name) advertises no address; pass one with --address")
        }
    }
}
