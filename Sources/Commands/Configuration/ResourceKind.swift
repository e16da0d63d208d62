import JOSE
import TrustStore

/// A section of the configuration file. The cases are in the order in which `apply` creates resources: a role must exist
/// before a client or an issuer rule names its scope, and an entry that restricts a certificate must exist before its CA is trusted.
enum ResourceKind: String, CaseIterable, Sendable {
    case roles, issuers, certificates, authorities, clients

    /// Certificates are removed before CAs, because the removal of a CA revokes the entries that its CRL lists.
    static let removalOrder: [ResourceKind] = [.clients, .certificates, .authorities, .issuers, .roles]

    var noun: String {
        switch self {
        case .roles: "role"
        case .issuers: "issuer"
        case .authorities: "trusted CA"
        case .certificates: "certificate"
        case .clients: "client"
        }
    }

    var path: String { "/1.0/\(rawValue)" }

    /// The fields of an entry, in the order in which `export` writes them. They have the same names as in the API.
    var fields: [ResourceField] {
        switch self {
        case .roles:
            [
                .required("name", .text), .required("allow", .texts), .optional("subjects", .texts),
                .optional("scopes", .texts), .optional("audiences", .texts), .optional("projects", .texts),
                .optional("expires_in_max", .seconds).permissiveByDefault,
            ]
        case .issuers:
            [
                .required("name", .text), .required("issuer", .text).immutable, .optional("audiences", .texts),
                .optional("client_id", .text), .optional("login_scopes", .texts), .optional("audience_claim", .text),
                .optional("subject_claim", .text), .optional("discovery_url", .text).permissiveByDefault,
                .optional("keys_url", .text).permissiveByDefault,
                .optional("refresh_seconds", .seconds, default: .integer(IssuerRecord.refreshSecondsDefault))
                    .permissiveByDefault,
                .optional("ca", .certificateBundle).permissiveByDefault,
                .optional("keys", .publicKeys).permissiveByDefault, .optional("rules", .rules),
            ]
        case .authorities:
            Self.accessFields + [
                .optional("crl_overdue", .choice(OverduePolicy.allCases.map(\.rawValue)), default: "refuse"),
                .optional("crl_url", .text).permissiveByDefault,
                .optional(
                    "crl_refresh_seconds", .seconds, default: .integer(AuthorityRecord.listRefreshSecondsDefault)
                ).permissiveByDefault,
                .optional("crl_ca", .certificateBundle).permissiveByDefault,
                .required("certificate", .certificate),
            ]
        case .certificates: Self.accessFields + [.required("certificate", .certificate)]
        case .clients:
            [
                .required("name", .text), .optional("client_id", .text), .required("scopes", .texts),
                // The first audience is the default of a token request.
                .optional("audiences", .orderedTexts).permissiveByDefault, .optional("exchange_from", .texts),
                .optional("claims", .object),
                .optional(
                    "token_type", .choice(ClientTokenType.allCases.map(\.rawValue)),
                    default: .string(ClientTokenType.accessToken.rawValue)),
            ]
        }
    }

    private static let accessFields: [ResourceField] = [
        .required("name", .text), .optional("description", .text),
        .optional("type", .choice(["client", "metrics"]), default: "client").immutable.permissiveByDefault,
        .optional("restricted", .boolean, default: true).permissiveByDefault, .optional("projects", .texts),
    ]

    /// The fields of an issuer rule.
    static let ruleFields: [ResourceField] = [
        .required("name", .text), .required("match", .claims), .required("scopes", .texts),
        .optional("audiences", .orderedTexts).permissiveByDefault, .optional("projects", .texts).permissiveByDefault,
        .optional("version", .integer, default: .integer(IssuerRule.newestVersion)).permissiveByDefault,
    ]
}
