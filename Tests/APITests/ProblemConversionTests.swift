import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Testing
import Tokens
import TrustStore

@testable import API

@Suite("Conversion of errors to responses")
struct ProblemConversionTests {
    private struct UnknownError: Error, CustomStringConvertible {
        let description = "the secret is hunter2"
    }

    /// An error, and the result of its own initializer of `Problem`.
    private struct Sample {
        let error: any Error
        let expected: Problem

        init<Failure: Error>(_ error: Failure, _ convert: (Failure) -> Problem) {
            self.error = error
            expected = convert(error)
        }
    }

    private static let samples: [Sample] = [
        Sample(Problem.notFound("no such key")) { $0 },
        Sample(AuditError.busy) { Problem($0) },
        Sample(BackupFailure.passphraseRequired) { Problem($0) },
        Sample(CommandRefusal(.apiKeyUnknown)) { Problem($0) },
        Sample(HealError.leads) { Problem($0) },
        Sample(JSONError(problem: .tooDeep, offset: 3)) { Problem($0) },
        Sample(JSONFieldError(field: "name", "is required")) { Problem($0) },
        Sample(MintError.logAhead) { Problem($0) },
        Sample(MintFailure.memberStale) { Problem($0) },
        Sample(ProposeError.noLeader) { Problem($0) },
        Sample(RemovalError.quorumAtRisk("too few voters")) { Problem($0) },
        Sample(RevocationListFetchError.noURL) { Problem($0) },
        Sample(TransferError.notTakenOver) { Problem($0) },
        Sample(WebSocketHandshake.Failure.version) { Problem($0) },
    ]

    @Test("an error that a handler throws gives the same problem as its initializer")
    func knownErrors() async throws {
        try await ServedMember.with { served async throws in
            for sample in Self.samples {
                for problem in try await Self.problems(throwing: sample.error, on: served) {
                    #expect(problem == sample.expected)
                }
            }
        }
    }

    @Test("an unknown error gives 500, and its text reaches neither the caller nor the log")
    func unknownError() async throws {
        try await ServedMember.with { served async throws in
            for problem in try await Self.problems(throwing: UnknownError(), on: served) {
                #expect(problem.status == .internalServerError)
                #expect(problem.message == "internal error; see this member's log")
                #expect(problem.detail?.contains("UnknownError") == true)
                #expect(problem.detail?.contains("hunter2") == false)
            }
        }
    }

    @Test("a 503 has the code that it was given, whatever its message begins with")
    func codeOfUnavailable() {
        let busy = Problem.unavailable(.busy, "try again")
        #expect(busy.message == "busy: try again")
        #expect(busy.code == .busy)
        #expect(Problem.unavailable(withoutCode: "busy: try again").code == nil)

        let logAhead = Problem(MintError.logAhead)
        #expect(logAhead.message.hasPrefix("clock_unsure: the log's time"))
        #expect(logAhead.code == .clockUnsure)
    }

    /// Throws the error from each kind of handler, and from work that runs off the request loop.
    private static func problems(throwing error: any Error, on served: ServedMember) async throws -> [Problem] {
        let document = EndpointDocument(id: "fail", tag: .server, access: .open, result: .empty, summary: "Fail")
        let endpoints: [Endpoint] = [
            .get("/", document) { _ in throw error },
            .getWaiting("/", document) { _ in throw error },
            .getStreaming("/", document) { _, _ in throw error },
            .post("/", document, reading: NoFields.self) { _, _ in throw error },
            .getWaiting("/", document) { exchange in try await exchange.offLoop { throw error } },
            .getWaiting("/", document) { exchange in try await exchange.list { throw error } },
        ]
        var problems: [Problem] = []
        for endpoint in endpoints {
            let problem = await problem(of: endpoint, exchange(on: served))
            problems.append(try #require(problem))
        }
        return problems
    }

    private static func problem(of endpoint: Endpoint, _ exchange: Exchange) async -> Problem? {
        let later = Endpoint.Later(
            refusal: { _ in nil }, eventAccess: { EventAccess(caller: exchange.caller, view: exchange.view.tokens) },
            exchange: { exchange })
        do throws(Problem) {
            switch endpoint.work {
            case .forwardAuth: break
            case .plain(let work): _ = try work(exchange)
            case .waiting(let work): _ = try await work(exchange)
            case .streaming(let work): _ = try await work(exchange, later)
            }
            return nil
        } catch {
            return error
        }
    }

    private static func exchange(on served: ServedMember) -> Exchange {
        var parser = RequestParser()
        var offset = 0
        let bytes = Array("GET / HTTP/1.1\r\nHost: test\r\n\r\n".utf8)
        while parser.advance(bytes.span, from: &offset) == .head {}
        let request = IncomingRequest(
            head: parser.head, body: [], connection: ServedMember.Channel.tls.info, requestStart: .now())
        return Exchange(
            member: served.member, view: served.member.view, caller: .untrusted(refused: nil), access: .open,
            request: request, parameters: [:], query: .none, conditions: .none, workspace: served.handler.workspace,
            settings: served.handler.settings)
    }
}
