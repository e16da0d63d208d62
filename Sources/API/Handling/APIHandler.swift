package import Cluster
import Crypto
package import EventLoop
package import HTTP
import HTTPTypes
package import Logging
import Notation
import Raft
import Synchronization
import Tokens
import TrustStore

/// Every request of one request loop: finds its endpoint, learns who calls, waits for the index the
/// caller asked for, checks the scope, runs the endpoint, and turns the result into one answer.
///
/// Made once per loop, because the signature cache and the rate limit belong to the loop.
package final class APIHandler: RequestHandler {
    let member: Member
    let settings: APISettings
    let workspace: LoopBound<Workspace>
    let logger: Logger
    let viewFields = Mutex<(index: LogIndex, bytes: [UInt8])?>(nil)
    /// Only this loop adds there.
    let vouched: DurationCounts
    private let table = EndpointTable.all

    package init(member: Member, loop: EventLoop, settings: APISettings, logger: Logger) {
        self.member = member
        self.settings = settings
        self.logger = logger
        let prefix = Hex.encode(SecureRandom.bytes(6))
        workspace = LoopBound(Workspace(strangers: settings.strangers, requestPrefix: prefix, signatures: settings.signatures), on: loop)
        vouched = settings.counters.countsOfLoop()
        member.tellsJudged { [counters = settings.counters] in counters.judgedTotals }
    }

    package func handle(_ request: IncomingRequest) -> Reply {
        if ForwardAuth.isMeant(by: request.head) {
            return forwardAuth(request)
        }
        // A verdict has little time to leave in (`StalenessBound`), and waits for nothing but others of its kind.
        workspace.loop.sendHeldAnswers()
        let label = requestLabel(request.head)
        if SharedDocument.isPreflight(request.head) {
            settings.counters.answered(status: 204, since: request.requestStart)
            return .now(OutgoingResponse(status: .noContent, fields: SharedDocument.preflightFields, preencodedFields: commonFields(member.view, label: label), body: []))
        }
        do throws(Problem) {
            let call = try parse(request, label)
            let exchange: Exchange? = exchangeWithoutCatchingUp(call)
            if let exchange, case .plain(let work) = call.route.endpoint.work, call.conditions.areMet(by: exchange.view), !lacksState(call, exchange.view),
                let answer = answerNow(call, exchange, work) {
                return .now(answer)
            }
            return .later { await Member.$callerTimeout.withValue(call.conditions.timeout) { await self.answerLater(call, exchange) } }
        } catch {
            return .now(encode(error, for: request, label: label, caller: nil, view: member.view))
        }
    }

    /// Forward-auth is about the head alone. A proxy may announce the body of the request that it asks about and never send it.
    package func readsBody(of head: HTTPHead) -> Bool {
        !ForwardAuth.isMeant(by: head)
    }

    /// Long bodies are for administrators, who prove themselves in the head or by the connection, and for the calls that need them.
    package func bodyBytesMax(of head: HTTPHead, from connection: ConnectionInfo) -> Int? {
        let request = IncomingRequest(head: head, body: [], connection: connection, requestStart: .now())
        guard let call = try? parse(request, .callers("")), let bytesMax = call.route.endpoint.adminBodyBytesMax,
            caller(of: call, member.view).holds(.admin)
        else { return nil }
        return bytesMax
    }

    /// The answer to bytes that are no request.
    package func refusal(_ error: HTTPParseError) -> OutgoingResponse {
        logger.debug("rejected a malformed request", metadata: ["error": "\(error)"])
        return response(
            Problem(error.status, error.description), in: .incus, label: workspace.value.nextRequestLabel(),
            view: member.view)
    }
}

/// A request that has a route, before anybody asked who sent it. A class for the same reason as its route.
final class Call: Sendable {
    let request: IncomingRequest
    let route: EndpointTable.Route
    let query: QueryParameters
    let conditions: Conditions
    /// `X-Request-Id`.
    let label: RequestLabel
    let unknown: UnknownParameters

    init(request: IncomingRequest, route: EndpointTable.Route, query: QueryParameters, conditions: Conditions, label: RequestLabel) {
        self.request = request
        self.route = route
        self.query = query
        self.conditions = conditions
        self.label = label
        unknown = UnknownParameters(query, of: route.endpoint)
    }
}

extension APIHandler {
    func parse(_ request: IncomingRequest, _ label: RequestLabel) throws(Problem) -> Call {
        let head = request.head
        let route = try table.route(head.method, path: try segments(head), inClear: request.connection.isClear && !member.isVerifier)
        if member.isVerifier, !route.endpoint.document.availability.includesVerifier(inPlaintext: request.connection.isClear) { throw .onlyVerifies }
        if PageOfAnotherSite.sent(request), !route.endpoint.isPublicDocument {
            throw Problem(.forbidden, "not authorized: cross-site requests are not allowed")
        }
        let query = head.queryRange == nil ? .none : try QueryParameters(head)
        let conditions = try Conditions(head, query)
        try conditions.requireCluster(of: member)
        return Call(request: request, route: route, query: query, conditions: conditions, label: label)
    }

    private func segments(_ head: HTTPHead) throws(Problem) -> [String] {
        do throws(PathSegments.Failure) {
            return try PathSegments(head).segments
        } catch {
            throw .badRequest("the path is malformed: \(error)")
        }
    }

    /// Nil when this member has to catch up before it can say so.
    private func answerNow(
        _ call: Call, _ exchange: Exchange, _ work: @Sendable (Exchange) throws(Problem) -> Answer
    ) -> OutgoingResponse? {
        do throws(Problem) {
            try authorise(exchange, call.route.endpoint)
            try call.requireNothingIgnored()
            return encode(try work(exchange), for: call, caller: exchange.caller, view: exchange.view)
        } catch {
            if mayBeBehind(error, exchange) { return nil }
            return encode(error, for: call.request, label: call.label, caller: exchange.caller, view: exchange.view)
        }
    }

    /// Nil if this member must catch up before it judges the caller. Only the later verdict is then counted.
    private func exchangeWithoutCatchingUp(_ call: Call) -> Exchange? {
        let view: MemberView = member.view
        var verdicts: [Verdict] = []
        let exchange: Exchange = exchange(call, view, of: caller(of: call, view) { verdicts.append($0) })
        guard !mayLackAccessOfCaller(exchange, call.route.endpoint) else { return nil }
        for verdict in verdicts { settings.counters.judged(verdict) }
        return exchange
    }

    /// - Parameter received: The result of `exchangeWithoutCatchingUp`.
    private func answerLater(_ call: Call, _ received: Exchange?) async -> OutgoingResponse {
        if received == nil { await settings.catchUp.wait(for: member) }
        var caller: Caller?
        do throws(Problem) {
            var exchange = received ?? exchange(call, member.view)
            caller = exchange.caller
            if !call.conditions.areMet(by: exchange.view) {
                // Waiting takes memory here and, for the leader's word, work of the leader. The token
                // of an honest caller may be too new for this view, so he may wait, but not at will.
                try exchange.limitStrangers()
                try await waitForMinIndex(call.conditions)
                exchange = self.exchange(call, member.view)
                caller = exchange.caller
            }
            try authorise(exchange, call.route.endpoint)
            if call.conditions.isLinearizable || isChangeBeforeJoin(call, exchange) {
                try await askTheLeader(call.conditions)
                // The newer view may know that this caller's token was revoked.
                exchange = self.exchange(call, member.view)
                caller = exchange.caller
                try authorise(exchange, call.route.endpoint)
            }
            if lacksState(call, exchange.view) {
                // The state usually arrives within moments. Only an authenticated caller may make this member query the leader.
                if exchange.caller.isTrusted { _ = try? await member.readBarrier(timeout: CatchUp.timeout) }
                exchange = self.exchange(call, member.view)
                caller = exchange.caller
                if lacksState(call, exchange.view) { throw .stillJoining }
                try authorise(exchange, call.route.endpoint)
            }
            try call.requireNothingIgnored()
            let answer: Answer
            do throws(Problem) {
                answer = try await run(call, exchange)
            } catch {
                guard mayBeBehind(error, exchange), try await catchUp(call, exchange, error) else { throw error }
                exchange = self.exchange(call, member.view)
                caller = exchange.caller
                try authorise(exchange, call.route.endpoint)
                answer = try await run(call, exchange)
            }
            let wrote = call.route.endpoint.method != .get
            return encode(answer, for: call, caller: exchange.caller, view: wrote ? member.view : exchange.view)
        } catch {
            return encode(error, for: call.request, label: call.label, caller: caller, view: member.view)
        }
    }

    private func lacksState(_ call: Call, _ view: MemberView) -> Bool {
        member.isBeforeItsJoin(view) && !call.route.endpoint.document.availability.contains(.whileJoining)
    }

    /// A change is made of what the state holds: the CA, the data key, the members' addresses. A joiner has yet to read them. One
    /// that is out of service reads nothing, and must still be told to heal.
    private func isChangeBeforeJoin(_ call: Call, _ exchange: Exchange) -> Bool {
        call.route.endpoint.method != .get && exchange.caller.isTrusted && member.isBeforeItsJoin(exchange.view)
            && member.trouble == nil
    }

    /// Whether a newer state may have what this member did not find, or not have any more what is in the way: what was made or
    /// removed on another member a moment ago. Strangers are not worth a question to the leader.
    private func mayBeBehind(_ problem: Problem, _ exchange: Exchange) -> Bool {
        let isAboutState = [.notFound, .conflict, .preconditionFailed].contains(problem.status)
        let isAboutOneThing = exchange.request.head.method != .get || !exchange.parameters.isEmpty
        return isAboutState && !problem.isNewest && isAboutOneThing && exchange.caller.isTrusted
    }

    /// - Returns: false when there is nothing newer. Without a leader what this member knows is the answer; but that something
    ///   which is to be changed is not there, only a leader can say.
    private func catchUp(_ call: Call, _ exchange: Exchange, _ problem: Problem) async throws(Problem) -> Bool {
        let mayAnswerAlone = call.route.endpoint.method == .get || problem.status != .notFound
        do throws(ProposeError) {
            _ = try await member.readBarrier(timeout: mayAnswerAlone ? CatchUp.timeout : call.conditions.timeout)
        } catch {
            guard mayAnswerAlone else { throw Problem(error) }
            return false
        }
        return member.view.index > exchange.view.index
    }

    private func run(_ call: Call, _ exchange: Exchange) async throws(Problem) -> Answer {
        switch call.route.endpoint.work {
        case .forwardAuth: throw .notFound()
        case .plain(let work): try work(exchange)
        case .waiting(let work): await call.addingEffect(to: try await call.run(work, exchange), exchange)
        case .streaming(let work):
            try await work(exchange, Endpoint.Later(
                refusal: { self.refusal(of: call, needing: $0) }, eventAccess: { self.eventAccess(of: call) },
                exchange: { self.exchange(call, self.member.view) }))
        }
    }

    /// Judged anew, by what this member knows now.
    private func refusal(of call: Call, needing scope: StandardScope) -> Problem? {
        caller(of: call, member.view, isCounted: false).rejection(needing: scope)
    }

    private func eventAccess(of call: Call) -> EventAccess {
        let view = member.view
        return EventAccess(caller: caller(of: call, view, isCounted: false), view: view.tokens)
    }

    func wait(for conditions: Conditions) async throws(Problem) {
        try await waitForMinIndex(conditions)
        if conditions.isLinearizable { try await askTheLeader(conditions) }
    }

    private func waitForMinIndex(_ conditions: Conditions) async throws(Problem) {
        guard let index = conditions.minIndex, member.view.index < index else { return }
        do throws(ProposeError) {
            try await member.waitUntilApplied(index, timeout: conditions.timeout)
        } catch {
            throw Problem(error)
        }
    }

    private func askTheLeader(_ conditions: Conditions) async throws(Problem) {
        do throws(ProposeError) {
            _ = try await member.readBarrier(timeout: conditions.timeout)
        } catch {
            throw Problem(error)
        }
    }

    private func exchange(_ call: Call, _ view: MemberView, of knownCaller: Caller? = nil) -> Exchange {
        return Exchange(
            member: member, view: view, caller: knownCaller ?? caller(of: call, view), access: call.route.endpoint.access, request: call.request,
            parameters: call.route.parameters, query: call.query, conditions: call.conditions, workspace: workspace,
            settings: settings, link: call.route.endpoint.isChange ? String(RequestID.random().low, radix: 36) : nil)
    }
}
