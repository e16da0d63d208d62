/// A group of operations in the OpenAPI document. Client generators create one module or class for each.
enum OperationTag: String, CaseIterable, Sendable {
    case server, tokens, revocations, keys, certificates, authorities, clients, issuers, roles, access, audit, cluster,
        members, operations, monitoring
    case oauth, discovery, verification, rpc, console

    var summary: String {
        switch self {
        case .server: "Server information and the caller's identity."
        case .tokens: "Issue, list, verify and explain tokens."
        case .revocations: "Revoke tokens and certificates."
        case .keys: "Manage signing keys."
        case .certificates: "Manage trusted client certificates, and issue certificates."
        case .authorities: "Manage trusted client CAs."
        case .clients: "Manage OAuth clients."
        case .issuers: "Manage external token issuers."
        case .roles: "Manage roles."
        case .access: "Review and revoke the credentials that a principal created."
        case .audit: "Read the audit log and follow events."
        case .cluster: "Manage the cluster, its settings, its certificates and its backups."
        case .members: "Manage cluster members."
        case .operations: "List and cancel pending join tokens and enrollment tokens."
        case .monitoring: "Health checks, metrics and diagnostics."
        case .oauth: "OAuth 2.0 endpoints."
        case .discovery: "Public documents, such as the JWKS and the server metadata."
        case .verification: "Token verification for reverse proxies and Kubernetes."
        case .rpc: "JSON-RPC 2.0."
        case .console: "The web console and its sign-in."
        }
    }
}
