import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import Tokens

/// `/auth/verify`: what a proxy asks before it lets a request through, by whatever method the request has. The one path that is
/// measured against a proxy answering a constant, so it is a plain call that builds bytes and nothing else.
///
/// Envoy asks the same below `/auth/envoy`: it puts that before the path and query of the request that it asks about, which say
/// nothing here. What a token must permit comes in header fields that Envoy sets.
enum ForwardAuth {
    static let path = "/auth/verify"
    /// All it knows. Anything else is refused: a misspelt `scope` in a proxy's configuration must not
    /// become a check that nobody makes.
    static let parameters: Set = ["scope", "audience", "project", "claims", "from", "consistency"]

    /// What a request requires of the token, and which claims it wants returned.
    struct Question: Sendable {
        var expectation = Expectation.ofService()
        var claims: RequestedClaims?
        var places = CredentialPlaces()
    }

    static let noToken = Problem.notAuthorized(.missing, message: "no bearer token in the Authorization header")

    /// Those in the OpenAPI file; any other is answered too.
    static let methods: [HTTPRequest.Method] = [.get, .post, .put, .patch, .delete, .options]

    static let envoyPath = "/auth/envoy/{path}"
    static let envoyPrefix = Array("/auth/envoy/".utf8)
    static let envoyProjectPath: String = "/auth/envoy-project/{path}"
    private static let envoyProjectPrefix: [UInt8] = Array("/auth/envoy-project/".utf8)
    /// Common to the routes for tokens and for certificates, after which Envoy appends its client's target.
    static let envoyRoutesPrefix = Array("/auth/envoy".utf8)

    static func isMeant(by head: HTTPHead) -> Bool {
        head.hasPath(path) || isOfEnvoy(head) || CertificateAuth.isMeant(by: head) || CertificateAuth.isBound(head)
    }

    static func isOfEnvoy(_ head: HTTPHead) -> Bool {
        head.bytes[head.pathRange].starts(with: envoyPrefix) || isOfEnvoyWithProject(head)
    }

    private static func isOfEnvoyWithProject(_ head: HTTPHead) -> Bool {
        head.bytes[head.pathRange].starts(with: envoyProjectPrefix)
    }

    /// An empty field, or one that came twice, must not become a check that nobody makes.
    static func requirement(_ name: HTTPField.Name, in head: HTTPHead) throws(Problem) -> String? {
        guard head.count(of: name) <= 1 else { throw .badRequest("header \(name.rawName) is given more than once") }
        guard let value = head.value(of: name) else { return nil }
        guard !value.isEmpty else { throw .badRequest("header \(name.rawName) must not be empty") }
        return String(value)
    }

    static func question(ofEnvoy head: HTTPHead) throws(Problem) -> Question {
        func value(_ name: HTTPField.Name) throws(Problem) -> String? { try requirement(name, in: head) }
        let project: String? = try value(.credenceProject)
        guard (project != nil) == isOfEnvoyWithProject(head) else {
            throw .badRequest("to require a project, send the header Credence-Project, and use the path prefix /auth/envoy-project")
        }
        return Question(
            expectation: .ofService(scope: try value(.credenceScope), audience: try value(.credenceAudience), project: project),
            claims: try RequestedClaims(try value(.credenceClaims)), places: try CredentialPlaces(try value(.credenceFrom)))
    }

    /// The header lines of an accepted token.
    static func appendFields(_ token: VerifiedToken, to bytes: inout [UInt8]) {
        bytes += "X-Auth-Subject: ".utf8
        HeaderText.append(token.subject, to: &bytes)
        bytes += "\r\nX-Auth-Scopes: ".utf8
        for (position, scope) in token.scopes.names.enumerated() {
            if position > 0 { bytes.append(UInt8(ascii: " ")) }
            HeaderText.append(scope, to: &bytes)
        }
        bytes += "\r\nX-Auth-Method: ".utf8
        bytes += token.method.rawValue.utf8
        bytes += "\r\nX-Auth-Token-Id: ".utf8
        HeaderText.append(token.tokenID, to: &bytes)
        bytes += "\r\n".utf8
    }
}

extension APIHandler {
    func forwardAuth(_ request: IncomingRequest) -> Reply {
        let head = request.head
        let label = requestLabel(head)
        let view = member.view
        do throws(Problem) {
            if CertificateAuth.isMeant(by: head) { return try CertificateAuth(handler: self, request: request, label: label).reply(from: view) }
            if ForwardAuth.isOfEnvoy(head) { return .now(try vouch(request, try ForwardAuth.question(ofEnvoy: head), view, label)) }
            if head.queryRange == nil && head.range(of: .credenceMinIndex) == nil {
                return .now(try vouch(request, ForwardAuth.Question(), view, label))
            }
            let query = try workspace.value.queries.query(of: head)
            let conditions = try Conditions(head, query.parameters)
            let question = query.question
            if conditions.areMet(by: view) { return .now(try vouch(request, question, view, label)) }
            // Waiting is for those who hold something that looks like a token, and not at will: who
            // waits holds a place that others need.
            _ = try question.places.credential(in: head)
            if !request.connection.isUnix { try limitStrangers(request) }
            return .later { await self.forwardAuthLater(request, conditions, question, label) }
        } catch {
            return .now(encode(error, for: request, label: label, caller: nil, view: view))
        }
    }

    private func forwardAuthLater(
        _ request: IncomingRequest, _ conditions: Conditions, _ question: ForwardAuth.Question, _ label: RequestLabel
    ) async -> OutgoingResponse {
        do throws(Problem) {
            try await wait(for: conditions)
            return try vouch(request, question, member.view, label)
        } catch {
            return encode(error, for: request, label: label, caller: nil, view: member.view)
        }
    }

    private func vouch(
        _ request: IncomingRequest, _ question: ForwardAuth.Question, _ view: MemberView, _ label: RequestLabel
    ) throws(Problem) -> OutgoingResponse {
        let (source, token) = try question.places.credential(in: request.head)
        let bytes = source.span
        let workspace = workspace.value
        var judgedAt = request.requestStart
        let (verdict, freshness) = member.vouch(
            bytes.extracting(token), in: view, expecting: try bound(question.expectation, to: request), cache: workspace.signatures, at: &judgedAt)
        switch verdict {
        case .accepted(let accepted):
            vouched.addAlone(judgedAt - request.requestStart)
            var fields = commonFields(view, label: label, freshness)
            ForwardAuth.appendFields(accepted, to: &fields)
            let projects: ProjectAccess = view.tokens.projectAccess(of: accepted, at: member.time.roughSeconds)
            CallerDetails.appendFields(accepted, projects: projects, claims: question.claims, to: &fields)
            Validity(of: accepted, freshness, in: view, time: member.time, judgedAt: judgedAt).appendField(to: &fields)
            if let warning = StalenessWarning(freshness) { fields += warning.line }
            return OutgoingResponse(status: .ok, preencodedFields: fields)
        case .rejected(let reason, let known):
            settings.counters.refused(reason, since: request.requestStart)
            var problem = Self.problem(reason, question.expectation)
            problem.credential = known.map { RejectedCredential(id: $0.tokenID, subject: $0.subject) }
            // Clients try another member after a rejection with this header.
            if !freshness.vouches { problem.fields[.credenceStale] = "true" }
            throw question.places.challenging(problem)
        }
    }

    /// A bound token is good only over TLS with its certificate (RFC 8705 §3).
    private func bound(_ expectation: Expectation, to request: IncomingRequest) throws(Problem) -> Expectation {
        if CertificateAuth.isBound(request.head) {
            var bound = expectation
            bound.clientCertificateThumbprint = try ForwardedCertificate.thumbprint(in: request.head, after: CertificateAuth.boundPrefix)
            bound.isBindingRequired = true
            return bound
        }
        guard let certificate = request.connection.clientCertificate else { return expectation }
        var bound = expectation
        bound.clientCertificateThumbprint = certificate.fingerprint
        return bound
    }

    /// 401 for a token that is no good, 403 for a good one that does not reach, 503 when this member
    /// cannot tell.
    private static func problem(_ reason: RejectionReason, _ expectation: Expectation) -> Problem {
        var problem: Problem
        switch reason {
        case _ where reason.isOfMember:
            problem = Problem(ofMember: reason)
        case .insufficientScope:
            problem = .notAuthorized(.insufficientScope(needed: expectation.scope ?? ""), message: reason.rawValue)
        case .audienceMismatch, .projectMismatch:
            let message: String = expectation.omission(causing: reason).map { "\(reason.rawValue): \($0)" } ?? reason.rawValue
            problem = .notAuthorized(.forbidden(why: reason.rawValue), message: message)
        default:
            problem = .notAuthorized(
                .invalidToken(hint: reason.isDisclosable ? reason.rawValue : nil), message: reason.disclosed)
        }
        problem.detail = reason.rawValue
        let isForbidden = reason == .insufficientScope || reason == .audienceMismatch || reason == .projectMismatch
        problem.fields[.credenceReason] = isForbidden ? reason.rawValue : reason.disclosed
        return problem
    }
}
