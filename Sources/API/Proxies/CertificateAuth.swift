import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import Tokens
import TrustStore

/// Forward auth for client certificates. The proxy performs the TLS handshake and asks on every request whether the
/// certificate is still trusted.
struct CertificateAuth {
    static let path = "/auth/certificate/{header}"
    static let envoyPath = "/auth/envoy-certificate/{path}"
    /// `ForwardAuth` serves this one, because its verdict is about a token.
    static let boundPath = "/auth/bound/{header}"
    static let paths: [String] = [path, envoyPath, boundPath]

    static let boundPrefix = Array("/auth/bound/".utf8)
    private static let prefix = Array("/auth/certificate/".utf8)
    private static let envoyPrefix = Array("/auth/envoy-certificate/".utf8)
    /// An unknown parameter is an error, so that a misspelled `project` does not skip the check.
    private static let parameters: Set<String> = ["project", "name", "consistency"]

    /// What `X-Auth-Name` contains. A new header could be forged, because existing proxies do not remove it.
    private enum NameSource: String {
        case usual = ""
        case principalName = "upn"
    }

    let handler: APIHandler
    let request: IncomingRequest
    let label: RequestLabel

    /// Whether this type serves the request. That excludes `boundPath`.
    static func isMeant(by head: HTTPHead) -> Bool {
        let path = head.bytes[head.pathRange]
        return path.starts(with: prefix) || path.starts(with: envoyPrefix)
    }

    static func isBound(_ head: HTTPHead) -> Bool { head.bytes[head.pathRange].starts(with: boundPrefix) }

    func reply(from view: MemberView) throws(Problem) -> Reply {
        let head = request.head
        if head.bytes[head.pathRange].starts(with: Self.envoyPrefix) {
            let project: String? = try ForwardAuth.requirement(.credenceProject, in: head)
            return .now(try answer(header: .clientCert, project: project, name: .usual, view))
        }
        let header = try ForwardedCertificate.header(namedBy: head, after: Self.prefix)
        let query = head.queryRange == nil ? .none : try QueryParameters(head)
        try query.requireOnly(Self.parameters)
        let project = try query.value("project")
        guard let name = NameSource(rawValue: try query.value("name") ?? "") else {
            throw .badRequest("query parameter name must be upn")
        }
        let conditions = try Conditions(head, query)
        if conditions.areMet(by: view) { return .now(try answer(header: header, project: project, name: name, view)) }
        if !request.connection.isUnix { try handler.limitStrangers(request) }
        return .later {
            do throws(Problem) {
                try await handler.wait(for: conditions)
                return try answer(header: header, project: project, name: name, handler.member.view)
            } catch {
                return handler.encode(error, for: request, label: label, caller: nil, view: handler.member.view)
            }
        }
    }

    private func answer(header: HTTPField.Name, project: String?, name source: NameSource, _ view: MemberView)
        throws(Problem)
        -> OutgoingResponse
    {
        let workspace = handler.workspace.value
        guard let value = try ForwardedCertificate.value(of: header, in: request.head) else {
            throw Self.problem(.unauthorized, detail: "no certificate in header \(header.rawName)")
        }
        let cached = workspace.forwardedCertificates.certificate(for: value)
        // The status is not 400, because Caddy sends the text of its placeholder for a client without a certificate.
        guard let certificate = cached ?? ForwardedCertificate.der(in: value).flatMap({ try? Certificate(der: $0) })
        else {
            throw Self.problem(.unauthorized, detail: "no readable certificate in header \(header.rawName)")
        }
        guard !Self.isOfMember(certificate, in: view) else {
            throw refusal(.insufficientScope, certificate, "it belongs to a member")
        }
        // `authority` is the trusted CA that admitted the certificate, or nil if it has its own trust store entry.
        let verdict: (record: TrustedCertificateRecord, authority: String?, freshness: Freshness)
        do throws(RejectionReason) {
            verdict = try handler.member.verify(certificate: certificate, in: view, paths: workspace.paths)
        } catch {
            throw refusal(error, certificate, error.rawValue)
        }
        if cached == nil { workspace.forwardedCertificates.insert(certificate, for: value) }
        let record = verdict.record
        // A stale member may have missed a change to the certificate's type or projects.
        let denial: RejectionReason = verdict.freshness.isFresh ? .insufficientScope : .memberStale
        guard record.type == .client else { throw refusal(denial, certificate, "it may only read metrics") }
        if let project, !ProjectAccess(record).includes(project) {
            throw refusal(denial, certificate, "it is restricted to other projects")
        }
        if project == nil, record.isRestricted, view.state.supports(.namedAccess) {
            throw refusal(denial, certificate, "it is restricted, and the check names no project")
        }
        var name: String = record.name
        if source == .principalName {
            // A client with a trust store entry may have signed its own certificate.
            guard verdict.authority != nil else {
                throw refusal(denial, certificate, "it has a trust store entry, so its user principal name is not used")
            }
            guard certificate.principalNames.count == 1 else {
                throw refusal(denial, certificate, "it needs exactly one user principal name")
            }
            name = certificate.principalNames[0]
        }
        // Records the duration of the accepted request in this loop's histogram.
        handler.vouched.addAlone(.now() - request.requestStart)
        var fields = handler.commonFields(view, label: label, verdict.freshness)
        Self.appendFields(record, name: name, authority: verdict.authority, to: &fields)
        Self.appendAlternativeNames(of: verdict.authority == nil ? nil : certificate, to: &fields)
        // `trustedUntil` is set only for the previous certificate of a renewed entry, and is the end of its overlap.
        let expiresAt: Int64 = min(certificate.notAfterAt, record.trustedUntil ?? .max)
        Validity(expiresAt: expiresAt, verdict.freshness, in: view, time: handler.member.time, judgedAt: .now())
            .appendField(to: &fields)
        if let warning = StalenessWarning(verdict.freshness) { fields += warning.line }
        return OutgoingResponse(status: .ok, preencodedFields: fields)
    }

    /// Whether this is the certificate of a cluster member. Every member certificate has a URI name, so most clients
    /// need no search.
    private static func isOfMember(_ certificate: Certificate, in view: MemberView) -> Bool {
        certificate.uriNames.contains { $0.hasPrefix("credence://") }
            && view.state.members.values.contains { $0.certificate == certificate.der }
    }

    /// Every header is sent even if it is empty, so that a proxy always replaces a client's header of that name.
    private static func appendFields(
        _ record: TrustedCertificateRecord, name: String, authority: String?, to bytes: inout [UInt8]
    ) {
        bytes += "X-Auth-Subject: ".utf8
        bytes += record.fingerprint.utf8
        bytes += "\r\nX-Auth-Name: ".utf8
        HeaderText.append(name, to: &bytes)
        // The list of projects is empty both for an unrestricted certificate and for one that may use no project.
        bytes += (record.isRestricted ? "\r\nX-Auth-Restricted: true" : "\r\nX-Auth-Restricted: false").utf8
        bytes += "\r\nX-Auth-Projects: ".utf8
        for (position, project) in record.projects.enumerated() where record.isRestricted {
            if position > 0 { bytes.append(UInt8(ascii: " ")) }
            HeaderText.append(project, to: &bytes)
        }
        bytes += "\r\nX-Auth-Authority: ".utf8
        bytes += (authority ?? "").utf8
        bytes += "\r\nX-Auth-Method: certificate\r\n".utf8
    }

    /// - Parameter certificate: Nil unless a trusted CA certified the names. A client with a trust store entry may have
    ///   signed its own certificate, with any names.
    private static func appendAlternativeNames(of certificate: Certificate?, to bytes: inout [UInt8]) {
        func append(_ prefix: String, _ names: [String]?) {
            bytes += prefix.utf8
            for (position, name) in (names ?? []).enumerated() {
                if position > 0 { bytes.append(UInt8(ascii: " ")) }
                HeaderText.append(name, to: &bytes)
            }
            bytes += "\r\n".utf8
        }
        append("X-Auth-Uri: ", certificate?.uriNames)
        append("X-Auth-Dns: ", certificate?.dnsNames)
        append("X-Auth-Email: ", certificate?.emailNames)
    }

    /// Counts the rejection and returns its response. `reason.isOfMember` means that this member cannot decide, for
    /// example because it is stale.
    private func refusal(_ reason: RejectionReason, _ certificate: Certificate, _ why: String) -> Problem {
        handler.settings.counters.refused(reason, since: request.requestStart)
        guard !reason.isOfMember else { return Problem(ofMember: reason) }
        return Self.problem(
            reason == .insufficientScope ? .forbidden : .unauthorized,
            detail: "certificate \(certificate.fingerprint): \(why)")
    }

    /// Only the log gets the reason.
    private static func problem(_ status: HTTPResponse.Status, detail: String) -> Problem {
        var problem = Problem(
            status,
            status == .forbidden
                ? "this client certificate has no access here" : "a trusted client certificate is required")
        problem.detail = detail
        problem.fields[.wwwAuthenticate] = "ClientCertificate"
        return problem
    }
}

extension HTTPField.Name {
    fileprivate static let clientCert = Self("Client-Cert")!
}
