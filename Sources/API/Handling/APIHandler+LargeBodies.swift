import Cluster
package import HTTP
import HTTPTypes
import Tokens

extension APIHandler {
    /// Names the limit. If only the credential keeps the request from a higher limit, it names that cause instead.
    package func refusal(ofBodyOf request: IncomingRequest, bytesMax: Int) -> OutgoingResponse {
        let label: RequestLabel = requestLabel(request.head)
        let view: MemberView = member.view
        var problem = Problem(.contentTooLarge, "request body too large: the limit is \(bytesMax) bytes")
        guard let call: Call = try? parse(request, label), let higher: Int = call.route.endpoint.adminBodyBytesMax,
            higher > bytesMax
        else { return response(problem, in: .incus, label: label, view: view) }

        let caller: Caller = caller(of: call, view, isCounted: false)
        if case .untrusted(.some) = caller, let rejection: Problem = caller.rejection(needing: .admin) {
            return encode(rejection, for: request, label: label, caller: caller, view: view)
        }
        let condition: String = caller.holds(.admin) ? "a Content-Length header" : "an administrator's credential"
        problem.message += ", or \(higher) bytes with \(condition)"
        return response(problem, in: .incus, label: label, view: view)
    }
}

extension Caller {
    /// Nil if the caller has the scope.
    func rejection(needing scope: StandardScope) -> Problem? {
        do throws(Problem) {
            try require(scope)
            return nil
        } catch {
            return error
        }
    }
}
