import EventLoop
import HTTP
import HTTPTypes
import JOSE
import TLS

/// Sends requests from the test process, over real sockets. Starting curl costs far more than handling a request, and
/// the tests send thousands. Use curl only to test what real clients send and receive.
enum OwnClient {
    private static let client = Result { HTTPClient(loop: try EventLoop(name: "tests")) }
    private static let anyServer = Result {
        try TLSContext.client(identity: nil, alpn: ["http/1.1"], verification: .custom { _ in true })
    }

    static func tls(port: Int) throws -> HTTPEndpoint {
        .tls(host: "127.0.0.1", port: UInt16(port), try anyServer.get(), serverName: nil)
    }

    /// Returns the response body from a test server on loopback, or nil if the status is not 2xx.
    static func get(_ path: String, _ body: JSON? = nil, fromPort port: Int) async throws -> String? {
        let answer = try await send("GET", path, body, fields: [:], to: .clear(host: "127.0.0.1", port: UInt16(port)))
        return (200..<300).contains(answer.status) ? answer.body : nil
    }

    /// The headers that these curl options set, or nil if there is any other kind of option.
    static func fields(in options: [String]) -> HTTPFields? {
        var fields = HTTPFields()
        var rest = options[...]
        while let option = rest.popFirst() {
            guard option == "--header", let parts = rest.popFirst()?.split(separator: ": ", maxSplits: 1),
                parts.count == 2, let name = HTTPField.Name(String(parts[0]))
            else { return nil }
            fields.append(HTTPField(name: name, value: String(parts[1])))
        }
        return fields
    }

    static func send(
        _ method: String, _ path: String, _ body: JSON?, fields: HTTPFields, to endpoint: HTTPEndpoint
    ) async throws -> Answer {
        guard let method = HTTPRequest.Method(method) else { throw TestFailure("\(method) is no method") }
        var request = ClientRequest(method: method, target: path, fields: fields)
        if let body {
            request.fields[.contentType] = "application/json"
            request.body = .bytes(body.encoded())
        }
        let client = try client.get()
        do throws(HTTPClientError) {
            let response = try await client.send(request, to: endpoint, timeout: .seconds(120))
            return Answer(
                status: response.status.code,
                fields: Dictionary(response.fields.map { ($0.name.canonicalName, $0.value) }) { $1 },
                body: String(decoding: response.body, as: UTF8.self))
        } catch {
            if case .invalidRequest = error { throw TestFailure("\(path) cannot be asked for") }
            try Task.checkCancellation()
            return Answer(status: 0, fields: [:], body: "")
        }
    }
}
