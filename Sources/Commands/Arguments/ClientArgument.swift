import ArgumentParser
import Bodies
import HTTP
import JOSE
import TrustStore

/// An OAuth client on the command line, given by its name or its ID.
enum ClientArgument {
    static var help: ArgumentHelp { "Name or ID of the client." }

    /// Text in the format of an ID is always an ID, so that a name cannot redirect a command to another client.
    static func id(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        guard !OAuthClientID.isValid(text) else { return text }
        guard !text.isEmpty else { throw .usage("pass the name or ID of a client; see `credence client list`") }
        let listed: [Body<OAuthClientFields>] = try await remote.list(
            "\(ClientCommand.path)?name=\(PercentEncoding.encode(text))", by: \.clientID)
        let ids: [String] = listed.map(\.clientID)
        guard let id: String = ids.first else {
            if OAuthClientID.flaw(inChosen: text) == nil { return text }
            throw .notFound("there is no client with this name or ID; see `credence client list`")
        }
        guard ids.count == 1 else {
            throw .refused(
                "\(ids.count) clients have this name; pass one of these IDs: \(ids.map(Table.printable).joined(separator: ", "))"
            )
        }
        return id
    }

    static func target(_ text: String, _ remote: Remote) async throws(CommandFailure) -> String {
        ClientCommand.target(try await id(text, remote))
    }
}
