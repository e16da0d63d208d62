import HTTPTypes
import TrustStore

@testable import API

/// Generates `docs/reference/permissions.md` from the declarations of the endpoints, which the authorization checks use too.
enum PermissionPage {
    static var text: String {
        """
        # Permissions

        This page lists the permissions of each kind of caller. The [OpenAPI document](../openapi.yaml) gives the permission that each operation requires in `x-credence-scope`, the role permission in `x-credence-role`, and any other credentials in `x-credence-needs`.

        ## Permissions by caller

        | Caller | Permissions |
        | --- | --- |
        | root or the user that runs the member, on the member's Unix socket | `admin`, `unix-socket` |
        | any other local user who can open the socket | `unix-socket` |
        | a token | its scopes. `admin` includes `sign`, `sign` includes `write`, and `write` includes `read` |
        | a token or an OAuth client with the scope `role:NAME` | what [that role](../guides/roles.md) allows, within its limits |
        | a Forest or Lotus token signed with a key that was imported with `--admin` | the scopes in its `Allow` claim |
        | a trusted TLS client certificate of type `client` | `admin`, `client-certificate` |
        | a restricted certificate of type `client` | `restricted`, `client-certificate` |
        | a trusted certificate of type `metrics` | `metrics` |
        | a certificate issued by a trusted CA, without its own trust store entry | as configured for the CA: `admin`, `restricted` or `metrics` |
        | a token signed with the key of a trusted certificate | `admin`, or the narrower scopes that the token lists; `restricted` if the certificate is restricted |
        | any caller | `none` |

        A credential grants nothing if it is expired or revoked, has another service's audience, or is bound to another certificate. This also applies to connections that are already open.

        If a request has several credentials, the first of these is used: the Unix socket user, the token, the client certificate. Under `/1.0`, if the token is rejected, the client certificate is used instead, except for requests from a browser.

        Some credentials authorize only specific operations:

        - `join-token` and `add-token` are secrets that are consumed when they are redeemed.
        - `cluster-secret` is a proof that the caller knows the secret in `--cluster-secret-file`.
        - `member-key` is a proof that the caller has the key of a current or previous member.
        - `renewable-certificate` is the certificate of the TLS connection, if it is renewable.
        - `that-token` is the token that the request revokes.
        - `console-cookie` is the session cookie of a browser that is signed in to the console.
        - `client-certificate` can also be a client assertion signed with the certificate's key.
        - A token from a trusted external issuer can be exchanged without any other credential.

        Cross-site browser requests can reach only the public `GET` operations outside `/1.0`, even if the browser has a trusted certificate. The plain HTTP listener (`--listen-loopback`) serves the following paths. A verifier also serves `/metrics`, `/oauth2/introspect` and `/kubernetes/tokenreview` there.

        """
            + loopbackPaths + roleOperations + """

                ## JSON-RPC methods

                These methods are served at `/rpc/v0` and `/rpc/v1`. A caller without a token has `read`. A caller with a token has the token's scopes.

                | Method | Requires | Description |
                | --- | --- | --- |

                """ + RPCMethod.all.map { "| `\($0.name)` | `\($0.permission.rawValue)` | \($0.summary) |\n" }.joined()
    }

    private static var roleOperations: String {
        let rows: [String] = RolePermission.allCases.map { permission in
            let operations = EndpointTable.all.endpoints.filter {
                $0.document.role?.permissions.contains(permission) == true
            }
            return
                "| `\(permission.rawValue)` | \(operations.map { "`\($0.method.rawValue) \($0.path.template)`" }.joined(separator: ", ")) |\n"
        }
        return "\n## Operations that a role opens\n\n| Permission | Operations |\n| --- | --- |\n" + rows.joined()
    }

    private static var loopbackPaths: String {
        let paths: [String] = EndpointTable.all.endpoints.filter { $0.document.availability.contains(.inPlaintext) }.map
        { "\($0.path.template)" }
        return Set(paths).sorted().map { "- `\($0)`\n" }.joined()
    }
}
