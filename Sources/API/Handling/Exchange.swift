import Bodies
import Cluster
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import Raft
import Tokens
import TrustStore

/// One request on its way through its endpoint: who calls, what the path and query said, and the one
/// view that everything is answered from.
///
/// It is a class, because a copy would retain dozens of references, many of which all request loops share.
final class Exchange: Sendable {
    /// Ten times as many JSON values as the largest bulk revocation has.
    private static let authenticatedValuesMax: Int = 1_000_000
    /// The largest unauthenticated request, a batch of JSON-RPC calls, has fewer than 1,500 values.
    private static let unauthenticatedValuesMax: Int = 4_096

    let member: Member
    let view: MemberView
    let caller: Caller
    /// What the operation needs.
    let access: Access
    let request: IncomingRequest
    /// Of the path, decoded.
    let parameters: [String: String]
    let query: QueryParameters
    let conditions: Conditions
    /// What the request loop keeps; touched on that loop only.
    let workspace: LoopBound<Workspace>
    let settings: APISettings
    /// True if an earlier attempt of this request has passed its `If-Match`.
    let hasMetCondition: Bool
    /// The value for `Actor.request`. Nil if the request changes nothing.
    let link: String?
    /// Set if the request's changes go to a copy of the state instead of the log.
    let rehearsal: Rehearsal?

    init(
        member: Member, view: MemberView, caller: Caller, access: Access, request: IncomingRequest, parameters: [String: String],
        query: QueryParameters, conditions: Conditions, workspace: LoopBound<Workspace>, settings: APISettings, hasMetCondition: Bool = false,
        link: String? = nil, rehearsal: Rehearsal? = nil
    ) {
        self.member = member
        self.view = view
        self.caller = caller
        self.access = access
        self.request = request
        self.parameters = parameters
        self.query = query
        self.conditions = conditions
        self.workspace = workspace
        self.settings = settings
        self.hasMetCondition = hasMetCondition
        self.link = link
        self.rehearsal = rehearsal
    }

    /// The same request, with the given values replaced.
    func with(view: MemberView? = nil, caller: Caller? = nil, hasMetCondition: Bool? = nil, rehearsal: Rehearsal? = nil) -> Exchange {
        Exchange(
            member: member, view: view ?? self.view, caller: caller ?? self.caller, access: access, request: request, parameters: parameters,
            query: query, conditions: conditions, workspace: workspace, settings: settings, hasMetCondition: hasMetCondition ?? self.hasMetCondition,
            link: link, rehearsal: rehearsal ?? self.rehearsal)
    }

    /// The value of `If-Match`, if it remains to be checked.
    var ifMatch: String? { hasMetCondition ? nil : request.head.value(of: .ifMatch) }

    var state: TrustState { view.tokens.state }
    /// The view that contains the changes which this request has made so far, also in a rehearsal.
    var newestView: MemberView { rehearsal?.view ?? member.view }
    /// Where this request's changes go.
    var destination: ChangeDestination { member.destination(for: rehearsal) }

    var isRecursive: Bool {
        get throws(Problem) {
            guard let text = try query.value("recursion") else { return false }
            return text != "0"
        }
    }

    func parameter(_ name: String) -> String {
        parameters[name] ?? ""
    }

    /// Reads the JSON body, and enforces the limits of its fields.
    func body<Request>(_: Request.Type, _ unknown: EndpointDocument.UnknownMembers = .refused) throws(Problem) -> Body<Request> {
        try decodeBody { (json) throws(JSONFieldError) in try Body(request: json, unknown: unknown == .refused ? .refuse : .ignore) }
    }

    func decodeBody<Value>(_ parse: (JSON) throws(JSONFieldError) -> Value) throws(Problem) -> Value {
        let json = try parseBody()
        do throws(JSONFieldError) {
            return try parse(json)
        } catch {
            throw Problem(error)
        }
    }

    var bodyValuesMax: Int { caller.isTrusted ? Self.authenticatedValuesMax : Self.unauthenticatedValuesMax }

    /// An absent body reads as `{}`, so that what it lacks is named field by field.
    private func parseBody() throws(Problem) -> JSON {
        if request.body.isEmpty { return .object([:]) }
        try requireJSONContentType()
        do throws(JSONError) {
            // RFC 8259 §8.1: Windows' editors begin a file with a byte order mark, and it may be ignored.
            let mark: [UInt8] = [0xEF, 0xBB, 0xBF]
            return try JSON(parsing: request.body.starts(with: mark) ? Array(request.body.dropFirst(mark.count)) : request.body, valuesMax: bodyValuesMax)
        } catch {
            throw Problem(error)
        }
    }

    func requireJSONContentType() throws(Problem) {
        guard let type = request.head.value(of: .contentType), type != "application/json" else { return }
        let essence = type.prefix { $0 != ";" }.trimmingSpaces.lowercased()
        guard essence == "application/json" else {
            throw Problem(.unsupportedMediaType, "the body must be sent as Content-Type: application/json")
        }
    }

    /// A caller who proved who he is, or sits on this machine, is not limited.
    func limitStrangers() throws(Problem) {
        guard !caller.isTrusted, !request.connection.isUnix else { return }
        try workspace.value.limit(request)
    }

    /// The version that `If-Match` demands, which the entry of the log compares again; nil without one.
    func expectedVersion(of version: LogIndex) throws(Problem) -> LogIndex? {
        guard let text = ifMatch else { return nil }
        let tags = text.split(separator: ",").map { $0.trimmingSpaces.filter { $0 != "\"" } }
        if tags.contains("*") { return nil }
        if tags.contains(String(version.rawValue)) { return version }
        // This view may be older than the tag; what the log says decides.
        if tags.count == 1, let demanded = UInt64(tags[0]), demanded <= LogIndex.max.rawValue { return LogIndex(demanded) }
        throw Problem(.preconditionFailed, "ETag doesn't match: \(version.rawValue) vs \(HeaderText.escaped(tags.first ?? ""))")
    }

    // MARK: Changing the cluster

    /// Who asks, as the log records it.
    var actor: Actor {
        var actor = Actor(id: caller.id, method: caller.method, address: request.connection.peerText,
            trace: caller.trace(in: view.tokens, at: member.time.roughSeconds))
        actor.role = caller.actingRole.map(ActingRole.init)
        actor.request = link
        return actor
    }

    /// Of the `Idempotency-Key`, when the caller sent one.
    var requestID: RequestID? {
        get throws(Problem) { try requestID(actingAs: caller.actingRole) }
    }

    func requestID(actingAs role: RoleRecord?) throws(Problem) -> RequestID? {
        try IdempotencyKey.requestID(request, callerID: caller.id + (role.map { "\0" + $0.id } ?? ""))
    }

    func propose(_ body: any Change) async throws(Problem) -> Committed {
        try await propose(body, try requestID)
    }

    /// A further change of the same request: an `Idempotency-Key` names the first.
    func proposeNext(_ body: any Change) async throws(Problem) -> Committed {
        try await propose(body, nil)
    }

    /// One part of a long list.
    func propose(part: any Change) async throws(Problem) -> Committed {
        do throws(ProposeError) {
            return try await destination.commit(part: part, by: actor, timeout: conditions.timeout)
        } catch {
            throw Problem(error)
        }
    }

    /// What was asked for is the last one; the others make way for it, and a retry repeats them only if the last one is missing.
    func propose(inOrder commands: [any Change]) async throws(Problem) {
        if commands.count > 1, try await earlierResult() != nil { return }
        for command in commands.dropLast() { _ = try await proposeNext(command) }
        if let last = commands.last { _ = try await propose(last) }
    }

    func propose(_ body: any Change, _ requestID: RequestID?) async throws(Problem) -> Committed {
        do throws(ProposeError) {
            return try await destination.commit(body, by: actor, requestID: requestID, timeout: conditions.timeout)
        } catch {
            throw Problem(error)
        }
    }
}

extension Substring {
    var trimmingSpaces: Substring {
        var rest = self[...]
        while rest.first == " " || rest.first == "\t" { rest.removeFirst() }
        while rest.last == " " || rest.last == "\t" { rest.removeLast() }
        return rest
    }
}

extension Collection {
    /// Nil in place of an empty value, which many fields of a request treat as absent.
    var unlessEmpty: Self? { isEmpty ? nil : self }
}
