import Cluster
import HTTP
import HTTPTypes
import JOSE
import Notation
import SignIn
import TrustStore

/// The state of a sign-in at an identity provider, in a cookie that scripts cannot read. Because the browser stores the
/// state, any member can continue the sign-in.
enum ProviderCookie {
    /// The browser was redirected to the provider and has not returned yet.
    case away(provider: String, grant: CodeGrant, page: String)
    /// The user is signed in, and the provider's refresh token can extend the session.
    case renewable(ConsoleRenewal)

    /// How long a user has to sign in at the provider.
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
