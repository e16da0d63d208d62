import Crypto
import JOSE
import Notation
import Testing

/// What a route lets a holder into.
enum Opening: Hashable {
    /// An operation of the cluster's own API.
    case api(String)
    /// A service, with what its check requires.
    case service(audience: String?, project: String?)
}

/// Presents a holder's credentials at the routes that the OpenAPI document declares.
struct Doors {
    private static let requirements: [(audience: String?, project: String?)] =
        [nil, Names.audience, Names.otherAudience].flatMap { audience in
            [nil, Names.project, Names.otherProject].map { (audience, $0) }
        }

    /// One operation for each declared kind of access. A restricted certificate may read what concerns it.
    private static let apiOperations: [PublishedOperation] = {
        let guarded = PublishedOperation.all.filter {
            $0.isUnderAPI && $0.scope != "none" && !$0.scope.contains("restricted") && $0.id != "streamEvents"
        }
        return Dictionary(grouping: guarded, by: \.scope).values.map { $0.first { $0.method == "GET" } ?? $0[0] }
    }()

    /// A new route with one of these tags fails the test until `isOpen` can present a token to it.
    private static let checks: [PublishedOperation] = PublishedOperation.all.filter {
        $0.method == "POST" && (["verification", "rpc"].contains($0.tag) || $0.id == "verifyToken")
    }

    let served: ServedMember

    func opened(by holder: Holder) async throws -> Set<Opening> {
        var opened = try await apiOpenings(holder)
        for (audience, project) in Self.requirements {
            for check in Self.checks where try await isOpen(check, to: holder, audience: audience, project: project) {
                opened.insert(.service(audience: audience, project: project))
            }
        }
        return opened
    }

    private func apiOpenings(_ holder: Holder) async throws -> Set<Opening> {
        var credentials: [(token: String?, channel: ServedMember.Channel)] = holder.tokens.map { ($0, .tls) }
        if let certificate = holder.certificate { credentials.append((nil, .tlsWith(certificate))) }
        var opened: Set<Opening> = []
        for (token, channel) in credentials {
            for operation in Self.apiOperations {
                // The body is malformed, so that an authorized request changes nothing.
                let response = try await served.send(
                    operation.method, operation.path.replacing(#/\{\w+\}/#, with: "x"),
                    body: operation.method == "GET" ? nil : "[", token: token, over: channel)
                if ![401, 403].contains(response.status) { opened.insert(.api(operation.id)) }
            }
            let call: JSON = ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthNew", "params": [["read"]]]
            let response = try await served.send("POST", "/rpc/v1", call, token: token, over: channel)
            if response.json["result"] != nil { opened.insert(.api("Filecoin.AuthNew")) }
        }
        if let form = holder.secretForm {
            let foreign = try await served.mint("someone", ["x"], ["audience": .string(Names.otherAudience)])
            let response = try await served.send(
                "POST", "/oauth2/introspect", body: "token=\(foreign)\(form)",
                fields: ["Content-Type: application/x-www-form-urlencoded"])
            if response.json["active"] == true { opened.insert(.api("introspectToken")) }
        }
        return opened
    }

    private func isOpen(_ check: PublishedOperation, to holder: Holder, audience: String?, project: String?)
        async throws -> Bool
    {
        if check.id.contains("ertificateAuth") {
            // These routes have no audience. Without a project, they only identify the client.
            guard let certificate = holder.certificate, audience == nil, let project else { return false }
            return try await isOpen(check, to: certificate, project: project)
        }
        for token in holder.tokens where try await isOpen(check, to: token, audience: audience, project: project) {
            return true
        }
        return false
    }

    private func isOpen(_ check: PublishedOperation, to certificate: Certificate, project: String) async throws -> Bool
    {
        let path = check.path.replacing(#/\{\w+\}/#, with: "client-cert") + "?project=\(project)"
        let fields = ["Client-Cert: :\(Base64.encode(certificate.der)):", "Credence-Project: \(project)"]
        return try await served.send("POST", path, fields: fields, over: .clear).status == 200
    }

    private func isOpen(_ check: PublishedOperation, to token: String, audience: String?, project: String?)
        async throws -> Bool
    {
        let path = check.path.replacing(#/\{\w+\}/#, with: "x")
        let named = [("audience", audience), ("project", project)].compactMap { name, value in value.map { (name, $0) }
        }
        switch check.id {
        case "forwardAuthPost", "boundTokenAuthPost":
            let query = named.map { "\($0)=\($1)" }.joined(separator: "&")
            return try await served.send("POST", query.isEmpty ? path : "\(path)?\(query)", token: token).status == 200
        case "envoyAuthPost", "envoyProjectAuthPost":
            return try await served.send("POST", path, token: token, fields: named.map { "Credence-\($0): \($1)" })
                .status == 200
        case "verifyToken":
            var body: JSONObject = ["token": .string(token)]
            for (name, value) in named { body[name] = .string(value) }
            return try await served.send("POST", path, .object(body)).metadata["valid"] == true
        case "reviewToken":
            guard project == nil else { return false }
            let spec: JSON = ["token": .string(token), "audiences": .strings([audience].compactMap(\.self))]
            return try await served.send("POST", path, ["spec": spec]).json["status"]?["authenticated"] == true
        case "callRPCV0", "callRPCV1":
            guard named.isEmpty else { return false }
            let call: JSON = ["jsonrpc": "2.0", "id": 1, "method": "Filecoin.AuthVerify", "params": [.string(token)]]
            return try await served.send("POST", path, call).json["result"] != nil
        default:
            Issue.record("Present a token to \(check.id) here.")
            return false
        }
    }
}
