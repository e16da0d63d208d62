import Bodies
import HTTP
import HTTPTypes
import JOSE

/// Keeps the conventions that apply before and after a route's handler.
extension Call {
    /// Throws if the handler would ignore a part of the request that decides its result.
    func requireNothingIgnored() throws(Problem) {
        try unknown.requireIgnorable(in: query, of: route.endpoint)
        guard let condition: String = request.head.value(of: .ifMatch), condition != "*" else { return }
        guard route.endpoint.isChange, !route.endpoint.honorsIfMatch else { return }
        throw .badRequest("this operation does not support the header If-Match, so nothing was changed; omit it")
    }

    /// The values of `Warning` headers for the parts of a successful request that had no effect.
    var warnings: [String] {
        var warnings: [String] = unknown.warning(for: route.endpoint).map { [$0] } ?? []
        guard route.endpoint.isChange else { return warnings }
        if route.endpoint.reportsEffect, query.isGiven("wait"), query.wait == nil {
            warnings.append(#"299 - "wait was ignored; it must be committed, everywhere, or a duration such as 2s""#)
        }
        if route.endpoint.document.body == nil, request.body.count > "{}".utf8.count {
            warnings.append(#"299 - "the body was ignored; this operation has none""#)
        }
        return warnings
    }

    /// Adds `effective_everywhere` to the result of a change, after the wait that the caller chose.
    func addingEffect(to answer: Answer, _ exchange: Exchange) async -> Answer {
        guard route.endpoint.reportsEffect, case .added(let wait) = route.endpoint.document.effect,
            case .sync(.object(var result)) = answer.body
        else { return answer }
        for field in await exchange.effect(default: wait).object.members { result[field.name] = field.value }
        var answer: Answer = answer
        answer.body = .sync(.object(result))
        return answer
    }
}
