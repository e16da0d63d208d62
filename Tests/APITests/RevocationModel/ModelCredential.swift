import Cluster
import Crypto
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// A secret in the revocation model, with the identifiers that Credence has shown for it.
struct ModelCredential {
    enum Secret {
        case token(String)
        case certificate(Certificate)
        case client(form: String)
        case enrollment(secret: String)
        case join
        /// Something that no revocation of a credential ends, such as a backup.
        case lasting
    }

    var secret: Secret
    var id: String
    /// The subject of a token, or the name of another credential.
    var owner: String
    var identifiers: [String] = []
    var isStored = true
    /// The IDs or kinds of the plan entries that account for this secret, apart from its own ID.
    var sources: Set<String> = []

    func works(at served: ServedMember) async throws -> Bool {
        let state = served.member.view.state
        switch secret {
        case .token(let token):
            // A suspended or disabled credential can work again.
            let verdict = try await MockTokenIssuer.verdict(token, served)
            return verdict["valid"] == true || verdict["reason"] == "subject_suspended"
                || verdict["reason"] == "key_disabled"
        case .certificate(let certificate):
            if try await served.send("GET", "/1.0", over: .tlsWith(certificate)).metadata["auth"] == "trusted" {
                return true
            }
            // Other software accepts a certificate of the cluster CA until a revocation puts it into the CRL.
            return state.issuedCertificates[id] != nil
                && state.broadRevocations[RevocationTarget.name(ofCertificate: id)] == nil
        case .client(let form):
            return try await RoleKit(served: served).post("/oauth2/introspect", form: form + "&token=x").status != 401
        case .enrollment: return state.addTokens[id] != nil
        case .join: return state.joinTokens[id] != nil
        case .lasting: return true
        }
    }

    /// Whether the list names this secret, or the source through which it was obtained.
    func isListed(in entries: JSON?) -> Bool {
        (entries?.arrayValue ?? []).contains { entry in
            let key = entry["id"]?.stringValue ?? entry["kind"]?.stringValue ?? ""
            return key == id || sources.contains(key)
        }
    }
}
