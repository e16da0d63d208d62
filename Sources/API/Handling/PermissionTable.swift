import HTTPTypes
import TrustStore

/// The required access for each operation and each JSON-RPC method. Nothing is served without a row.
///
/// The authorization checks use this table. `x-credence-scope` in the OpenAPI document and
/// docs/reference/permissions.md are generated from it. A test calls every row as every kind of caller.
enum PermissionTable {
    static let operations: [String: Access] = usual.merging(proxied) { usual, _ in usual }

    /// The operations that a stale member still serves, so that operators can inspect it during an outage. Callers are
    /// authorized against the last known state, which may lack later revocations.
    static let answeredWhenStale: Set<String> = [
        "GET /metrics", "GET /1.0/metrics", "GET /1.0/cluster/status", "GET /1.0/doctor", "GET /1.0/history",
        "GET /ui/sign-in", "POST /ui/sign-in", "DELETE /ui/sign-in",
        "POST \(ConsoleProviderSignIn.beginning)", "POST \(ConsoleProviderSignIn.answer)",
    ]

    /// The operations that a role can also authorize, and the permission that the role needs. Each of them applies the
    /// role's limits through `RoleAccess`.
    static let roles: [String: RolePermission] = [
        "POST /1.0/tokens": .tokens,
        "GET /1.0/tokens": .tokens,
        "GET /1.0/tokens/{id}": .tokens,

        "POST /1.0/certificates/issue": .certificates,
        "POST /1.0/certificates": .certificates,
        "GET /1.0/certificates": .certificates,
        "GET /1.0/certificates/{fingerprint}": .certificates,
        "DELETE /1.0/certificates/{fingerprint}": .certificates,
        "GET /1.0/operations": .certificates,
        "GET /1.0/operations/{id}": .certificates,
        "DELETE /1.0/operations/{id}": .certificates,

        "POST /1.0/revoke": .revoke,
        "POST /1.0/revocations": .revoke,
        "DELETE /1.0/tokens/{id}": .revoke,
        "POST /oauth2/revoke": .revoke,

        "GET /1.0/audit": .audit,
        "GET /1.0/audit/head": .audit,
        "GET /1.0/events": .audit,

        "GET /1.0/snapshot": .backup,
    ]

    private static let usual: [String: Access] = [
        "GET /": .open,
        "GET /1.0": .open,
        "PUT /1.0": .scope(.admin),
        "PATCH /1.0": .scope(.admin),

        "POST /1.0/tokens": .scope(.admin),
        "GET /1.0/tokens": .scope(.read),
        "GET /1.0/tokens/{id}": .scope(.read),
        "DELETE /1.0/tokens/{id}": .scope(.admin),
        "POST /1.0/tokens/verify": .open,
        "POST /1.0/tokens/explain": .scopeOrUnixSocket(.read),

        "GET /1.0/revocations": .scope(.read),
        "GET /1.0/revocations/{id}": .scope(.read),
        "POST /1.0/revoke": .scope(.admin),
        "POST /1.0/revocations": .scope(.admin),
        "DELETE /1.0/revocations/{id}": .scope(.admin),

        "GET /1.0/access": .scope(.admin),
        "POST /1.0/access/revoke": .scope(.admin),
        "GET /1.0/doctor": .scope(.read),
        "GET /1.0/expiries": .scope(.read),
        "GET /1.0/history": .scope(.read),

        "GET /1.0/audit": .scope(.admin),
        "GET /1.0/audit/head": .scope(.admin),
        "GET /1.0/events": .scope(.read),
        "GET /1.0/snapshot": .scope(.admin),
        "POST /1.0/snapshot": .scope(.admin),

        "GET /1.0/keys": .scope(.read),
        "POST /1.0/keys": .scope(.admin),
        "GET /1.0/keys/{id}": .scope(.read),
        "DELETE /1.0/keys/{id}": .scope(.admin),
        "POST /1.0/keys/{id}/retire": .scope(.admin),
        "POST /1.0/keys/import": .scope(.admin),

        "GET /1.0/cluster": .scopeOrRestricted(.read),
        "POST /1.0/cluster/members": .scope(.admin),
        "GET /1.0/cluster/members": .scopeOrRestricted(.read),
        "GET /1.0/cluster/status": .scope(.read),
        "POST /1.0/cluster/leader": .scope(.admin),
        "POST /1.0/cluster/heal": .scope(.admin),
        "POST /1.0/cluster/time": .scope(.admin),
        "POST /1.0/cluster/join": .proof(.joinToken),
        "POST /1.0/cluster/bootstrap": .proof(.clusterSecret),
        "GET /1.0/cluster/members/{name}": .scopeOrRestricted(.read),
        "PUT /1.0/cluster/members/{name}": .scope(.admin),
        "PATCH /1.0/cluster/members/{name}": .scope(.admin),
        "POST /1.0/cluster/members/{name}": .scope(.admin),
        "DELETE /1.0/cluster/members/{name}": .scope(.admin),
        "PUT /1.0/cluster/certificate": .scope(.admin),
        "DELETE /1.0/cluster/certificate": .scope(.admin),
        "POST /1.0/cluster/data-key": .scope(.admin),
        "POST /1.0/cluster/rotate-secrets": .scope(.admin),
        "GET /1.0/cluster/authority": .scope(.read),
        "POST /1.0/cluster/authority": .scope(.admin),
        "DELETE /1.0/cluster/authority/former": .scope(.admin),
        "GET /1.0/cluster/settings": .scope(.read),
        "PATCH /1.0/cluster/settings": .scope(.admin),

        "GET /1.0/operations": .scope(.admin),
        "GET /1.0/operations/{id}": .scope(.admin),
        "DELETE /1.0/operations/{id}": .scope(.admin),

        "GET /1.0/certificates": .scopeOrRestricted(.read),
        "POST /1.0/certificates": .scopeOrProof(.admin, .addToken),
        "GET /1.0/certificates/{fingerprint}": .scopeOrRestricted(.read),
        "PUT /1.0/certificates/{fingerprint}": .scopeOrRestricted(.admin),
        "PATCH /1.0/certificates/{fingerprint}": .scopeOrRestricted(.admin),
        "DELETE /1.0/certificates/{fingerprint}": .scope(.admin),
        "POST /1.0/certificates/issue": .scope(.admin),
        "POST /1.0/certificates/renew": .proof(.renewableCertificate),
        "POST /1.0/certificates/explain": .scopeOrUnixSocket(.admin),

        "GET /1.0/clients": .scope(.read),
        "POST /1.0/clients": .scope(.admin),
        "GET /1.0/clients/{id}": .scope(.read),
        "PATCH /1.0/clients/{id}": .scope(.admin),
        "POST /1.0/clients/{id}/secret": .scope(.admin),
        "DELETE /1.0/clients/{id}": .scope(.admin),

        "GET /1.0/roles": .scope(.read),
        "POST /1.0/roles": .scope(.admin),
        "GET /1.0/roles/{name}": .scope(.read),
        "PATCH /1.0/roles/{name}": .scope(.admin),
        "DELETE /1.0/roles/{name}": .scope(.admin),

        "GET /1.0/issuers": .scope(.read),
        "POST /1.0/issuers": .scope(.admin),
        "GET /1.0/issuers/{name}": .scope(.read),
        "PATCH /1.0/issuers/{name}": .scope(.admin),
        "DELETE /1.0/issuers/{name}": .scope(.admin),
        "POST /1.0/issuers/{name}/rules": .scope(.admin),
        "POST /1.0/issuers/{name}/test": .scope(.admin),
        "DELETE /1.0/issuers/{name}/rules/{rule}": .scope(.admin),
        "GET /1.0/providers": .open,
        "POST /oidc/backchannel-logout": .open,

        "GET /1.0/authorities": .scope(.read),
        "POST /1.0/authorities": .scope(.admin),
        "GET /1.0/authorities/{fingerprint}": .scope(.read),
        "PATCH /1.0/authorities/{fingerprint}": .scope(.admin),
        "DELETE /1.0/authorities/{fingerprint}": .scope(.admin),
        "PUT /1.0/authorities/{fingerprint}/crl": .scope(.admin),
        "POST /1.0/authorities/{fingerprint}/crl/fetch": .scope(.admin),
        "GET /1.0/crls": .scope(.read),

        "GET /crl/cluster.crl": .open,
        "GET /crl/cluster-former.crl": .open,
        "GET /.well-known/jwks.json": .open,
        "GET /healthz": .open,
        "GET /readyz": .open,
        "GET /openapi.json": .open,
        "GET /.well-known/openid-configuration": .open,
        "GET /.well-known/oauth-authorization-server": .open,
        "GET /oauth2/authorize": .open,
        "POST /oauth2/introspect": .scope(.read),
        "POST /oauth2/revoke": .scopeOrProof(.admin, .thatToken),
        "POST /oauth2/token": .proof(.client),
        "GET /statuslists/{number}": .open,
        "POST /kubernetes/tokenreview": .open,
        "GET /rpc/v0": .scope(.read),
        "GET /rpc/v1": .scope(.read),
        "POST /rpc/v0": .open,
        "POST /rpc/v1": .open,
        "GET /ui": .open,
        "GET /ui/": .open,
        "GET /ui/{version}/{file}": .open,
        "GET /ui/sign-in": .open,
        "POST /ui/sign-in": .scope(.read),
        "DELETE /ui/sign-in": .proof(.consoleCookie),
        "POST /ui/sign-in-provider": .open,
        "POST /ui/sign-in-answer": .open,
        "GET /metrics": .scopeOrMetrics(.read),
        "GET /1.0/metrics": .scopeOrMetrics(.read),
    ]

    /// The auth subrequests of proxies, which use the HTTP method of the original request.
    private static let proxied = Dictionary(
        uniqueKeysWithValues: ([ForwardAuth.path, ForwardAuth.envoyPath] + CertificateAuth.paths).flatMap { path in
            ForwardAuth.methods.map { ("\($0.rawValue) \(path)", Access.open) }
        })

    /// As in Lotus, a JSON-RPC caller without a token has the `read` scope.
    static let methods: [String: StandardScope] = [
        "Filecoin.AuthNew": .admin,
        "Filecoin.AuthVerify": .read,
        "Filecoin.Version": .read,
        "rpc.discover": .read,
    ]

    static func access(_ method: HTTPRequest.Method, _ path: PathPattern) -> Access {
        let operation = "\(method.rawValue) \(path.template)"
        guard let access = operations[operation] else {
            preconditionFailure("\(operation) has no row in PermissionTable")
        }
        return access
    }

    static func permission(_ method: String) -> StandardScope {
        guard let permission = methods[method] else { preconditionFailure("\(method) has no row in PermissionTable") }
        return permission
    }
}
