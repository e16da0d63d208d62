import HTTPTypes
import Logging
import Synchronization
import Testing

@testable import CredenceClient

@Suite("Swift client: secrets", .timeLimit(.minutes(30)))
struct ClientSecrecyTests {
    private final class Lines: Sendable {
        let all = Mutex<[String]>([])
    }

    private struct RecordingHandler: LogHandler {
        let lines: Lines
        var metadata: Logger.Metadata = [:]
        var logLevel: Logger.Level = .trace

        subscript(metadataKey key: String) -> Logger.Metadata.Value? {
            get { metadata[key] }
            set { metadata[key] = newValue }
        }

        func log(event: LogEvent) {
            lines.all.withLock { $0.append("\(event.level) \(event.message) \(event.metadata ?? [:])") }
        }
    }

    private func renderings(of value: Any) -> String {
        var text: String = "\(value) \(String(reflecting: value)) "
        dump(value, to: &text)
        return text
    }

    @Test("Descriptions and dumps contain no token or secret")
    func descriptions() async throws {
        let cluster = FakeCluster(
            replies: .grant("SECRET1"), .grant("SECRET2"),
            .result(#"{"token":"SECRET3","id":"t1","expires_at":"2027-01-15T08:00:00Z"}"#))
        let credentials = CredenceClient.Credentials.client(id: "app", secret: "SECRET4")
        let client = try cluster.client(credentials: credentials)
        let source = try client.makeTokenSource(clientID: "app", secret: "SECRET5")
        _ = try await source.token()
        let issued = try await client.issueToken(subject: "alice", scopes: [], audiences: [])
        #expect(issued.token == "SECRET3")
        let unused = try FakeCluster(replies: .refused).client(credentials: .bearerToken("SECRET6"))
        let values: [Any] = [
            client, credentials, source, issued, unused, unused.roles(),
            CredenceClient.Credentials.bearerToken("SECRET7"), CredenceClient.RevocationTarget.token("SECRET8"),
            CredenceClient.IssuedAPIKey(key: "SECRET9", id: "k1"),
        ]
        for value in values { #expect(!renderings(of: value).contains("SECRET"), "\(type(of: value))") }
    }

    @Test(
        "Errors and logs contain no secret, even if the transport or the member repeats the request", arguments: 0..<3)
    func errorsAndLogs(variant: Int) async throws {
        let lines = Lines()
        var configuration = CredenceClient.Configuration()
        configuration.timeout = .milliseconds(1)
        configuration.logger = Logger(label: "test") { _ in RecordingHandler(lines: lines) }
        let cluster = FakeCluster { call in
            let echo: String = "\(call["Authorization"] ?? "") \(call.body.filter { $0 != "\"" }) eyJ.SECRET.x"
            let replies: [FakeCluster.Reply] = [
                .failure(echo), .error(.badRequest, echo), .result(#"{"token":"SECRET","expires_at":"SECRET"}"#),
            ]
            return replies[variant]
        }
        let client = try cluster.client(credentials: .bearerToken("SECRET1"), configuration: configuration)
        let errors: [CredenceError] = [
            try await failure { try await client.verify("SECRET2", audience: nil) },
            try await failure { try await client.revoke(.token("SECRET3")) },
            try await failure { try await client.issueToken(subject: "alice", scopes: [], audiences: []) },
            try await failure { try await client.makeTokenSource(clientID: "app", secret: "SECRET/4").token() },
        ]
        for error in errors { #expect(!renderings(of: error).contains("SECRET")) }
        let logged: [String] = lines.all.withLock { $0 }
        #expect(!logged.isEmpty && !logged.joined().contains("SECRET"))
    }

    @Test("A member's outage is logged as one warning, and its recovery as one message")
    func outage() async throws {
        let lines = Lines()
        var configuration = CredenceClient.Configuration()
        configuration.logger = Logger(label: "test") { _ in RecordingHandler(lines: lines) }
        let client = try FakeCluster(replies: .refused, .refused, .accepted).client(
            members: ["https://a"], configuration: configuration)
        for _ in 1...2 { _ = try await client.caller() }
        #expect(lines.all.withLock { $0 }.map { String($0.prefix { $0 != " " }) } == ["warning", "debug", "info"])
    }

    @Test("Foreign text is shortened and stays on one line")
    func foreignText() {
        #expect(Secret.redact("a\r\nb", removing: []) == "a  b")
        let long = String(repeating: "a", count: Secret.messageCharactersMax + 1)
        #expect(Secret.redact(long, removing: []).count == Secret.messageCharactersMax)
    }
}
