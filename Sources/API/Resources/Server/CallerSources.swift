import JOSE
import Tokens
import TrustStore

/// Tells callers which resources their own access depends on, so that a tool does not remove them.
enum CallerSources {
    static let schema: Schema = .component(
        "CallerSources", "The resources on which the caller's credential depends.",
        [
            .required("issuers", .strings), .required("clients", .strings), .required("certificates", .strings),
            .required("authorities", .strings),
            .optional(
                "issuer_claims", .anyObject, "The claims of the caller's token, if an external issuer signed it."),
        ])

    static func json(of caller: Caller, in state: TrustState) -> JSON {
        let sources: CredentialSources =
            switch caller {
            case .token(let token): CredentialSources(token: token, certificate: nil, in: state)
            case .certificate(let record, let token): CredentialSources(token: token, certificate: record, in: state)
            default: CredentialSources(token: nil, certificate: nil, in: state)
            }
        var object: JSONObject = [
            "issuers": .strings(sources.issuers), "clients": .strings(sources.clients),
            "certificates": .strings(sources.certificates), "authorities": .strings(sources.authorities),
        ]
        object["issuer_claims"] = sources.issuerClaims.map(JSON.object)
        return .object(object)
    }
}
