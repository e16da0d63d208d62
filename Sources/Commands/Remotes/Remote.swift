import Bodies
package import EventLoop
package import HTTP
import HTTPTypes
package import JOSE
import TLS

/// One member, as a command talks to it.
package struct Remote: Sendable {
    /// The settings that chose the destination and the credential.
    struct Origin {
        /// Nil unless the destination is a saved remote.
        let entry: RemoteStore.Entry?
        let destination: ConnectionSetting
        let credential: ConnectionSetting?
    }

    /// For messages.
    package let name: String
    /// The given or saved addresses. There is at least one.
    var members: [MemberEndpoint]
    /// Nil if the members are tried in their order, and only until one accepts a connection.
    var cluster: Cluster?
    var session: MemberSession = MemberSession()
    /// The cluster that a saved remote belongs to. Each member checks it.
    var clusterID: String?
    package var token: String?
    /// Who has signed in; nil when there is another credential.
    var login: SignedIn?
    /// Neither a fingerprint nor a CA file was given.
    let usesSystemAuthorities: Bool

    /// Nil if the command chose the member itself.
    var origin: Origin?

    /// False for a command that reports the same in its own words.
    var printsNotices: Bool = true

    static let timeout: Duration = .seconds(30)

    init(name: String, endpoint: HTTPEndpoint, token: String?, usesSystemAuthorities: Bool = false) {
        self.name = name
        members = [MemberEndpoint(address: name, preferred: endpoint)]
        self.token = token
        self.usesSystemAuthorities = usesSystemAuthorities
    }

    /// Of the first address.
    package var endpoint: HTTPEndpoint { members[0].preferred }

    package func get(_ target: String) async throws(CommandFailure) -> JSON {
        try await call(.get, target, body: nil)
    }

    /// All of a list that comes in pages.
    package func list(_ target: String, id: String = "id") async throws(CommandFailure) -> JSON {
        .array(try await list(target, id: id) { (item) throws(CommandFailure) in item })
    }

    /// - Parameter keep: converts each item when its page arrives.
    func list<Row>(_ target: String, id: String, keeping keep: (JSON) throws(CommandFailure) -> Row) async throws(CommandFailure) -> [Row] {
        var all: [Row] = []
        let firstQuery = "\(target.contains("?") ? "&" : "?")limit=\(Self.pageLimit)"
        var query = firstQuery
        var beginningsLeft = Self.beginningsMax
        while true {
            let page: [JSON]
            do throws(CommandFailure) {
                page = try await get(target + query).arrayValue ?? []
            } catch {
                // The last one that was shown may be gone by now.
                guard !all.isEmpty, beginningsLeft > 0 else { throw error }
                beginningsLeft -= 1
                (all, query) = ([], firstQuery)
                continue
            }
            all += try page.map(keep)
            guard page.count == Self.pageLimit, let last = page.last?[id]?.stringValue else { return all }
            query = "\(firstQuery)&after=\(PercentEncoding.encode(last))"
        }
    }

    private static let pageLimit = 1000
    private static let beginningsMax = 5

    package func post(_ target: String, _ body: JSONObject = [:]) async throws(CommandFailure) -> JSON {
        try await call(.post, target, body: body)
    }

    /// For work that takes its time: as long as an upload may.
    func postLong(_ target: String, _ body: JSONObject = [:]) async throws(CommandFailure) -> JSON {
        try await call(.post, target, body: body, timeout: Self.uploadTimeout)
    }

    func patch(_ target: String, _ body: JSONObject) async throws(CommandFailure) -> JSON {
        try await call(.patch, target, body: body)
    }

    /// A long list takes its time on a slow disk.
    static let uploadTimeout: Duration = .seconds(600)

    /// Bytes as they are.
    func put(_ target: String, _ bytes: [UInt8], contentType: String) async throws(CommandFailure) -> JSON {
        var fields = HTTPFields()
        fields[.contentType] = contentType
        return try metadata(of: try await send(ClientRequest(method: .put, target: target, fields: fields, body: .bytes(bytes)), timeout: Self.uploadTimeout))
    }

    func delete(_ target: String) async throws(CommandFailure) -> JSON {
        try await call(.delete, target, body: nil)
    }

    /// - Returns: the `metadata` of the envelope.
    func call(
        _ method: HTTPRequest.Method, _ target: String, body: JSONObject?, timeout: Duration = Self.timeout
    ) async throws(CommandFailure) -> JSON {
        var fields = HTTPFields()
        var content = ClientRequest.Body.none
        if let body {
            fields[.contentType] = "application/json"
            content = .bytes(JSON.object(body).encoded())
        }
        let request = ClientRequest(method: method, target: target, fields: fields, body: content)
        return try metadata(of: try await send(request, timeout: timeout))
    }

    /// The request as whoever sends it.
    func authorized(_ request: ClientRequest) async throws(CommandFailure) -> ClientRequest {
        var bearer = token
        if bearer == nil, let login { bearer = try await self.bearer(of: login) }
        var request = request
        // A member of 0.8.0 takes the value "credence" for an older CLI, and then imports keys differently.
        request.fields[.userAgent] = "credence-cli"
        request.fields[.cluster] = clusterID
        if let bearer { request.fields[.authorization] = "Bearer \(bearer)" }
        return request
    }

    package static func makeLoop() throws(CommandFailure) -> EventLoop {
        do throws(EventLoopError) { return try EventLoop(name: "client") } catch { throw .refused("cannot start an event loop: \(error)") }
    }

    /// A user who has saved a remote may expect commands to use it instead of the local socket.
    private var savedRemotes: String {
        guard name.hasPrefix("unix:"), let entries = try? RemoteStore().entries(), !entries.isEmpty else { return "" }
        return " (saved remotes: \(Table.printable(entries.map(\.name).joined(separator: ", "))); `credence remote switch NAME` sets a default)"
    }

    package func describe(_ error: HTTPClientError, _ timeout: Duration) -> String {
        let name: String = origin?.entry == nil ? address : name
        if error.isServerUntrusted, let entry = origin?.entry {
            return "the server certificate of \(name) does not match the expected one, so no request was sent; if the cluster has a new CA or has moved, \(Self.adviceToAddAgain(entry))"
        }
        return switch error {
        case .unreachable(let reason):
            "cannot reach a member at \(name): \(reason); check that it is running, or select another member with --address, --data or --remote\(savedRemotes)"
        case .tls(.peerNotTrusted) where usesSystemAuthorities:
            "cannot verify the server certificate of \(name) with the system's CAs, so no request was sent; pass --fingerprint SHA256 (members log the fingerprint at startup) or --ca FILE"
        case .tls(.peerNotTrusted):
            "the server certificate of \(name) does not match the expected one, so no request was sent; check --fingerprint, --ca or --remote"
        case .tls(let reason): "the TLS connection to \(name) failed: \(reason)"
        case .connectionLost: "\(name) closed the connection before responding; the request may still have taken effect"
        case .timedOut: "\(name) did not respond within \(timeout.components.seconds) s; the request may still have taken effect"
        case .malformedResponse: "the response from \(name) is not a Credence response; check the address and port"
        case .invalidRequest:
            "cannot send the request: the token or an argument contains a character that is not allowed in HTTP"
        }
    }

    package func metadata(of response: ClientResponse) throws(CommandFailure) -> JSON {
        let envelope: JSON
        do throws(JSONError) {
            envelope = try JSON(response: response.body)
        } catch {
            throw .unreachable("the response from \(name) (HTTP status \(response.status.code)) is not a Credence response; check the address and port")
        }
        if (200..<300).contains(response.status.code), envelope["type"]?.stringValue != "error" {
            if printsNotices, let notice = HTTPField.Name(Notice.headerName).flatMap({ response.fields[$0] }) {
                Terminal.error("NOTE: \(Table.printable(notice))")
            }
            return envelope["metadata"] ?? .null
        }
        let reason = Table.printable(envelope["error"]?.stringValue ?? response.status.reasonPhrase)
        var failure = CommandFailure(status: .refused, message: reason + advice(response), code: Self.code(of: response))
        failure.httpStatus = response.status.code
        throw failure
    }

    static func code(of response: ClientResponse) -> ErrorCode? {
        response.header(ErrorCode.headerName).map(ErrorCode.init(rawValue:))
    }

    /// What the reason alone does not tell: who the member took the caller for.
    func advice(_ response: ClientResponse) -> String {
        guard response.status == .forbidden || response.status == .unauthorized else { return "" }
        let challenge = response.fields[.wwwAuthenticate] ?? ""
        if Self.code(of: response) == .roleForbids { return "" }
        if [.enrollmentTokenUnknown, .enrollmentTokenExpired].contains(Self.code(of: response)) {
            return "; an enrollment token works once and can expire, so get a new one with 'credence trust add NAME' on a member, with --admin or --project"
        }
        if challenge.contains("insufficient_scope") {
            return login.map { "; you are signed in as \(Table.printable($0.user)), and an administrator can grant you more scopes with `credence issuer rule add`" }
                ?? "; use a token with the required scope"
        }
        if let login { return Self.afterRefusal(of: login, challenge) }
        if origin?.credential == .savedCertificate, let entry = origin?.entry {
            return "; you are not signed in, and the cluster does not accept your client certificate. With single sign-on, run `credence login`. Otherwise, the certificate may have expired or been removed or revoked; \(Self.adviceToAddAgain(entry))"
        }
        if token == nil {
            return "; pass --token, set CREDENCE_TOKEN, or run this command on a member's machine as root or as the user that runs the member"
        }
        for reason in ["expired", "not_yet_valid", "malformed", "unsupported_algorithm"]
        where challenge.contains("\"\(reason)\"") {
            return "; your token was rejected: \(reason)"
        }
        return "; your token was rejected, and an administrator can find out why with `credence token explain`"
    }
}
