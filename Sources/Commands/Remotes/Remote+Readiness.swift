import HTTP
import HTTPTypes
import Health
import Intake
import JOSE

extension Remote {
    /// The member that uses this data directory, through its Unix socket.
    package static func local(dataDirectory: String) -> Remote {
        let path: String = MemberContact.socketPath(dataDirectory: dataDirectory)
        return Remote(name: "unix:" + path, endpoint: .unix(path: path), token: nil)
    }

    package func isSuperseded() async throws(CommandFailure) -> Bool { try await unreadiness()?.isSuperseded ?? false }

    /// Nil if the member is ready.
    func unreadiness(timeout: Duration = Self.timeout) async throws(CommandFailure) -> Unreadiness? {
        let request = ClientRequest(method: .get, target: "/readyz", body: .none)
        let response: ClientResponse = try await send(request, timeout: timeout)
        guard response.status != .ok else { return nil }
        let json: JSON? = try? JSON(trusting: response.body)
        let text: String? = json?["reason"]?.stringValue ?? json?["error"]?.stringValue
        return Unreadiness(
            reason: Table.printable(text ?? String(decoding: response.body.prefix(200), as: UTF8.self)),
            code: Self.code(of: response), metadata: json?["metadata"])
    }
}
