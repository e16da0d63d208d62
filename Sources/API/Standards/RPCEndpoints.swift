import Bodies
import Cluster
import HTTP
import HTTPTypes
import JOSE
import Tokens

/// JSON-RPC 2.0 as Forest and Lotus nodes speak it.
enum RPCEndpoints {
    /// Calls in one body: what one request may make this loop do.
    static let batchCallsMax = 64

    static let all: [Endpoint] = RPCVersion.allCases.flatMap { version in
        [
            Endpoint(
                method: .post, path: PathPattern(version.path), document: document(version),
                work: .waiting { (exchange) async throws(Problem) in
                    try await answer(RPCRequest(exchange: exchange, version: version))
                }),
            RPCSocket.endpoint(version),
        ]
    }

    private static func document(_ version: RPCVersion) -> EndpointDocument {
        EndpointDocument(
            id: "callRPC" + version.rawValue.uppercased(), tag: .rpc, access: .open, availability: [.whileJoining, .onVerifierSocket], result: .either([RPCResponseFields.schema, .array(RPCResponseFields.schema)]),
            summary: "Call the JSON-RPC 2.0 methods Filecoin.AuthNew, Filecoin.AuthVerify, Filecoin.Shutdown, Filecoin.Version and rpc.discover. Send one call or a batch "
                + "of at most \(batchCallsMax). Pass the token as Authorization: Bearer T, Authorization: T or ?token=T. Without a token, "
                + "the caller has the read permission",
            query: [EndpointDocument.Parameter(name: "token", summary: "The token, for clients that cannot send headers.")],
            body: [], statuses: [200, 204, 401, 429, 503])
    }

    private static func answer(_ request: RPCRequest) async throws(Problem) -> Answer {
        if case .untrusted(let reason?) = request.exchange.caller, request.bringsToken {
            guard !reason.isOfMember else { throw Problem(ofMember: reason) }
            // With nothing in it, as Lotus and Forest answer.
            let hint = reason.isDisclosable ? reason.rawValue : nil
            return Answer(status: .unauthorized, body: .plain([], contentType: ""))
                .with(.wwwAuthenticate, BearerChallenge.invalidToken(hint: hint).text)
        }
        try request.exchange.requireJSONContentType()
        return try await answer(to: request.exchange.request.body, request).map { .json($0) } ?? Answer(status: .noContent, body: .plain([], contentType: ""))
    }

    /// To a call or a batch of them, one after the other in their order: a token made by one may be what the next one asks about.
    ///
    /// - Returns: nil where nothing is to be said.
    static func answer(to body: [UInt8], _ request: RPCRequest) async throws(Problem) -> JSON? {
        let parsed: JSON
        do throws(JSONError) {
            parsed = try JSON(parsing: body, valuesMax: request.exchange.bodyValuesMax)
        } catch {
            return response(["error": RPCError.parse("\(error)").json], to: .null)
        }
        guard case .array(let calls) = parsed else { return try await answer(parsed, request) }
        guard (1...batchCallsMax).contains(calls.count) else {
            return response(["error": RPCError.invalidRequest("a batch must contain 1 to \(batchCallsMax) calls").json], to: .null)
        }
        var answers: [JSON] = []
        for call in calls {
            if let answer = try await answer(call, request) { answers.append(answer) }
        }
        return answers.isEmpty ? nil : .array(answers)
    }

    /// Nil for a notification, whatever became of it (§4.1).
    private static func answer(_ json: JSON, _ request: RPCRequest) async throws(Problem) -> JSON? {
        let call: RPCCall
        do throws(RPCError) {
            call = try RPCCall(json)
        } catch {
            return response(["error": error.json], to: RPCCall.answerID(of: json))
        }
        do throws(RPCFailure) {
            let result = try await perform(call, request)
            return call.id.map { response(["result": result], to: $0) }
        } catch {
            switch error {
            case .call(let error): return call.id.map { response(["error": error.json], to: $0) }
            case .request(let problem): throw problem
            }
        }
    }

    private static func perform(_ call: RPCCall, _ request: RPCRequest) async throws(RPCFailure) -> JSON {
        guard let method = RPCMethod.named(call.method) else { throw .call(.methodNotFound) }
        guard !request.exchange.member.isVerifier || method.isOnVerifier else { throw .request(.onlyVerifies) }
        guard request.mayCall(method) else {
            if case .untrusted(let reason?) = request.exchange.caller, reason.isOfMember { throw .request(Problem(ofMember: reason)) }
            throw .call(.missingPermission(method.name, method.permission))
        }
        do throws(RPCError) { try method.checkCount(call.params) } catch { throw .call(error) }
        return try await method.work(request, call.params)
    }

    static func response(_ outcome: JSONObject, to id: JSON) -> JSON {
        var response: JSONObject = ["jsonrpc": "2.0"]
        for member in outcome.members { response[member.name] = member.value }
        response["id"] = id
        return .object(response)
    }
}

extension RPCRequest {
    /// Without any token everybody may read here, whatever certificate he has; with one, what the token permits, which can
    /// be less.
    fileprivate func mayCall(_ method: RPCMethod) -> Bool {
        exchange.caller.holds(method.permission) || method.permission == .read && !bringsToken
    }

    /// Also one that is no good.
    fileprivate var bringsToken: Bool {
        do throws(Problem) {
            return try BearerToken.bytes(exchange.request.head, exchange.query, .rpc) != nil
        } catch {
            return true
        }
    }
}
