import Bodies
import Cluster
import EventLoop
import HTTPTypes
import JOSE
import Tokens

/// `/statuslists/{n}`: which named tokens are still good, for verifiers that ask seldom (IETF Token Status List).
enum StatusListEndpoint {
    static let all: [Endpoint] = [
        .getWaiting("/statuslists/{number}", document) { (exchange) async throws(Problem) in
            try exchange.limitStrangers()
            guard exchange.member.freshness(of: exchange.view).isFresh else { throw .memberStale }
            guard let name = StatusListName(exchange.parameter("number")) else { throw .notFound() }
            return try await list(name, exchange)
        }
    ]

    private static func list(_ name: StatusListName, _ exchange: Exchange) async throws(Problem) -> Answer {
        let key = exchange.parameter("number"), workspace = exchange.workspace
        while true {
            let now = exchange.member.time.roughSeconds
            switch workspace.value.statusLists.begin(key, at: exchange.view.index, now: now, secondsMax: StatusList.secondsMax) {
            case .known(let token): return answer(token)
            case .make: return try await build(name, key: key, now: now, exchange)
            case .busy:
                let hasWaited = await withCheckedContinuation { (done: CheckedContinuation<Bool, Never>) in
                    if !workspace.value.statusLists.whenIdle({ done.resume(returning: true) }) { done.resume(returning: false) }
                }
                guard hasWaited else { throw .unavailable(.busy, "too many requests are waiting for a status list; try again") }
            }
        }
    }

    /// Uses the newest view, so that the list also satisfies the requests that are waiting.
    private static func build(_ name: StatusListName, key: String, now: Int64, _ exchange: Exchange) async throws(Problem) -> Answer {
        let newest = exchange.member.view
        let view = exchange.member.freshness(of: newest).isFresh ? newest : exchange.view
        let made = await exchange.outcomeOffLoop {
            guard let token = try StatusList.token(name, in: view.tokens, now: now) else { throw Problem.notFound() }
            return token
        }
        exchange.workspace.value.statusLists.end(key, at: view.index, now: now, token: try? made.get())
        return try answer(made.get())
    }

    private static func answer(_ token: String) -> Answer {
        Answer(status: .ok, body: .plain(Array(token.utf8), contentType: StatusList.mediaType)).tagged()
            .with(.cacheControl, "public, max-age=\(StatusList.secondsMax)")
    }

    private static let document = EndpointDocument(
        id: "getStatusList", tag: .discovery, access: .open, result: .noJSON,
        summary: "Get a signed status list with one bit for each named token, which is 0 while the token is valid (IETF Token Status List)", statuses: [200, 304, 404, 409, 429, 503],
        plainType: StatusList.mediaType)
}
