import Bodies
import Cluster
import EventLoop
import JOSE
import Notation
import Tokens
import TrustStore

/// What of a Forest or Lotus node's interface an auth store can answer.
extension RPCMethod {
    static let all = [authNew, authVerify, shutdown, version, discover]

    /// Whether a verifier serves the method on its Unix socket.
    var isOnVerifier: Bool { name == Self.shutdown.name }

    static func named(_ name: String) -> RPCMethod? {
        all.first { $0.name.hasSameBytes(as: name) }
    }

    private static let permissionList: JSON = [
        "type": "array", "items": ["type": "string", "enum": .strings(NodeTokenRequest.permissions)],
    ]

    private static let authNew = RPCMethod(
        name: "Filecoin.AuthNew", permission: .admin,
        summary: "Issues a token with the given permissions, for the requested lifetime or the cluster's maximum",
        parameters: [
            Parameter(name: "permissions", isRequired: true, schema: permissionList),
            Parameter(name: "expirationSecs", isRequired: false, schema: ["type": ["integer", "null"]]),
        ],
        result: Parameter(
            name: "token", isRequired: true, schema: ["type": "string", "description": "The token, base64-encoded."])
    ) { (request, params) async throws(RPCFailure) in
        var wanted = try NodeTokenRequest(rpc: params)
        let exchange = request.exchange
        wanted.people = exchange.caller.presentedToken.map(exchange.member.view.tokens.people(actingThrough:)) ?? []
        // The console makes tokens that are in the list.
        if exchange.caller.isConsole { throw .call(.failed("a console session cannot create node tokens; use `credence auth create-token`")) }
        let token: String
        do throws(MintFailure) {
            token = try await exchange.member.mint(wanted, by: exchange.actor, timeout: exchange.conditions.timeout)
        } catch {
            throw RPCFailure(error)
        }
        return .string(Base64.encode(Array(token.utf8)))
    }

    private static let authVerify = RPCMethod(
        name: "Filecoin.AuthVerify", permission: .read, summary: "Verifies a token and returns its permissions",
        parameters: [Parameter(name: "token", isRequired: true, schema: ["type": "string"])],
        result: Parameter(name: "permissions", isRequired: true, schema: ["type": "array", "items": ["type": "string"]])
    ) { (request, params) async throws(RPCFailure) in
        guard case .string(let token) = params[0] else { throw .call(.invalidParams("token must be a string")) }
        return try request.permissions(of: token)
    }

    private static let shutdown = RPCMethod(
        name: "Filecoin.Shutdown", permission: .admin,
        summary: "Stops the member that handles the call, unless the other voters would have no quorum", parameters: [],
        result: Parameter(name: "result", isRequired: false, schema: ["type": "null"])
    ) { (request, _) async throws(RPCFailure) in
        let exchange: Exchange = request.exchange
        if let obstacle: String = await exchange.member.prepareToStop() { throw .call(.failed(obstacle)) }
        exchange.settings.shutdown.request(by: exchange.actor)
        return .null
    }

    private static let version = RPCMethod(
        name: "Filecoin.Version", permission: .read, summary: "Returns the server's version", parameters: [],
        result: Parameter(
            name: "version", isRequired: true,
            schema: [
                "type": "object",
                "properties": ["Version": ["type": "string"], "APIVersion": ["type": "integer"], "BlockDelay": ["type": "integer"], "Agent": ["type": "string"]],
            ])
    ) { (request, _) async throws(RPCFailure) in
        // There is no chain here, and so no delay between its blocks.
        ["Version": .string("credence-\(Build.version)"), "APIVersion": .integer(request.version.number), "BlockDelay": 0, "Agent": "credence"]
    }

    private static let discover = RPCMethod(
        name: "rpc.discover", permission: .read, summary: "Returns this OpenRPC document", parameters: [],
        result: Parameter(name: "document", isRequired: true, schema: ["type": "object"])
    ) { (_, _) async throws(RPCFailure) in
        OpenRPCDocument.document
    }
}

extension NodeTokenRequest {
    /// `[perms, expirationSecs?]`.
    fileprivate init(rpc params: [JSON]) throws(RPCFailure) {
        var permissions: [String] = []
        guard case .array(let listed) = params[0], listed.count <= Self.permissions.count else {
            throw .call(.invalidParams("permissions must be an array of at most \(Self.permissions.count) strings"))
        }
        for element in listed {
            guard case .string(let permission) = element else {
                throw .call(.invalidParams("permissions must be an array of strings"))
            }
            permissions.append(permission)
        }
        switch params.count > 1 ? params[1] : .null {
        case .null: self.init(permissions: permissions, lifetimeSeconds: nil)
        case .integer(let seconds): self.init(permissions: permissions, lifetimeSeconds: seconds)
        default: throw .call(.invalidParams("expirationSecs must be an integer"))
        }
    }
}

extension RPCRequest {
    /// As `/1.0/tokens/verify`: whoever shows no credential of his own is limited, and learns no reason that the token's
    /// text does not tell.
    fileprivate func permissions(of token: String) throws(RPCFailure) -> JSON {
        do throws(Problem) { try exchange.limitStrangers() } catch { throw .request(error) }
        let verdict = exchange.member.verify(
            Array(token.utf8).span, in: exchange.view, expecting: .ofService(), cache: exchange.workspace.value.signatures)
        switch verdict {
        case .accepted(let verified):
            // A node's programs look for the very word, and do not know that `admin` may read.
            let included = NodeTokenRequest.permissions.filter(verified.scopes.permits)
            return .strings(included + verified.scopes.names.filter { !NodeTokenRequest.permissions.contains($0) })
        case .rejected(let reason, _) where reason.isOfMember:
            throw .request(Problem(ofMember: reason))
        case .rejected(let reason, _) where Expectation.ofService().omission(causing: reason) != nil:
            throw .call(.failed("JWT Verification failed: \(reason.rawValue): this call cannot require an audience or a project; use /auth/verify"))
        case .rejected(let reason, _):
            let told = exchange.caller.holds(.read) ? reason.rawValue : reason.disclosed
            throw .call(.failed("JWT Verification failed: \(told)"))
        }
    }
}

extension RPCFailure {
    fileprivate init(_ failure: MintFailure) {
        switch failure {
        case .request(.invalid(let field)): self = .call(.invalidParams(field.message))
        case .log(.refused(let refusal)): self = .call(.failed(RefusalWording.text(for: refusal)))
        case .request, .log, .memberStale, .clockUnsure: self = .request(Problem(failure))
        }
    }
}
