import Bodies
import JOSE
import Tokens
import TrustStore

/// Tells callers which resources their own access depends on, so that a tool does not remove them.
enum CallerSources {
    static func describe(_ caller: Caller, in state: TrustState) -> Body<CallerSourcesFields> {
        let sources: CredentialSources =
            switch caller {
            case .token(let token): CredentialSources(token: token, certificate: nil, in: state)
            case .certificate(let record, let token): CredentialSources(token: token, certificate: record, in: state)
            default: CredentialSources(token: nil, certificate: nil, in: state)
            }
        return Body {
            $0.issuers = sources.issuers
            $0.clients = sources.clients
            $0.certificates = sources.certificates
            $0.authorities = sources.authorities
            $0.issuerClaims = sources.issuerClaims
            $0.issuerRules = sources.issuerRules.unlessEmpty
        }
    }
}
