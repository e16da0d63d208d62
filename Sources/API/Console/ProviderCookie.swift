import Cluster
import HTTP
import HTTPTypes
import JOSE
import Notation
import TrustStore

/// What a browser keeps of a sign-in at an identity provider, where no script can read it: so any member can go on with it.
enum ProviderCookie {
    /// The browser is there, and has not come back yet.
    case away(provider: String, grant: CodeGrant, page: String)
    /// Somebody is signed in, and gets more time by this token of the provider's.
    case renewable(ConsoleRenewal)

    /// For the time that somebody takes to sign in.
    static let awaySecondsMax: Int64 = 600

    init?(_ text: String, member: Member) {
        if let renewal = ConsoleRenewal(cookie: text, member: member) {
            self = .renewable(renewal)
            return
        }
        guard let json = Base64URL.decode(text).flatMap({ try? JSON(parsing: $0) }),
            let provider = json["provider"]?.stringValue
        else { return nil }
        guard let state = json["state"]?.stringValue, let nonce = json["nonce"]?.stringValue,
            let verifier = json["verifier"]?.stringValue,
            let redirect = json["redirect"]?.stringValue, let page = json["page"]?.stringValue
        else { return nil }
        self = .away(
            provider: provider, grant: CodeGrant(state: state, nonce: nonce, verifier: verifier, redirect: redirect),
            page: page)
    }

    /// Nil if this member cannot encrypt the cookie.
    func text(member: Member) -> String? {
        switch self {
        case .away(let provider, let grant, let page):
            let json: JSON = [
                "provider": .string(provider), "state": .string(grant.state), "nonce": .string(grant.nonce),
                "verifier": .string(grant.verifier),
                "redirect": .string(grant.redirect), "page": .string(page),
            ]
            return Base64URL.encode(json.encoded())
        case .renewable(let renewal): return renewal.cookie(member: member)
        }
    }

    var renewal: ConsoleRenewal? { if case .renewable(let renewal) = self { renewal } else { nil } }
}
