import HTTP
import HTTPTypes
import Intake
import JOSE

extension Remote {
    /// The member that uses this data directory, through its Unix socket.
    package static func local(dataDirectory: String) -> Remote {
        let path: String = MemberContact.socketPath(dataDirectory: dataDirectory)
        return Remote(name: "unix:" + path, endpoint: .unix(path: path), token: nil)
    }

    /// The reason that `/readyz` gives, or nil if the member is ready.
    func reasonForNotReady(timeout: Duration) async throws(CommandFailure) -> String? {
        let request = ClientRequest(method: .get, target: "/readyz", fields: [.userAgent: "credence"], body: .none)
        let response: ClientResponse = try await send(request, timeout: timeout)
        guard response.status != .ok else { return nil }
        let json: JSON? = try? JSON(trusting: response.body)
        let text: String? = json?["reason"]?.stringValue ?? json?["error"]?.stringValue
        return Table.printable(text ?? String(decoding: response.body.prefix(200), as: UTF8.self))
    }
}
