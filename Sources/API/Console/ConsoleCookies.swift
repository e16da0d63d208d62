import Cluster
import HTTP
import HTTPTypes
import JOSE
import Notation
import TrustStore

/// Reads the console's cookies from a request and sets them in a response.
struct ConsoleCookies {
    let exchange: Exchange

    /// The cookie has no `Path`, so it applies to the directory of this route, even if a proxy serves that under another path.
    static func cookie(_ name: String, _ value: String, seconds: Int64) -> String {
        "\(name)=\(value); Max-Age=\(max(0, seconds)); HttpOnly; Secure; SameSite=Strict"
    }

    /// Nil if the cookie is missing or empty. Also nil if several cookies have this name, because another host of the
    /// domain may have set one of them.
    func cookie(named name: String) -> String? {
        let pairs = exchange.request.head.values(of: .cookie).flatMap { $0.split(separator: ";") }.map(\.trimmingSpaces)
        let values = pairs.filter { $0.hasPrefix("\(name)=") }.map { $0.dropFirst(name.count + 1) }
        return values.count == 1 && !values[0].isEmpty ? String(values[0]) : nil
    }

    private var providerCookieName: String { "__Secure-credence-provider-\(exchange.state.cluster?.id ?? "")" }

    var providerCookie: ProviderCookie? {
        cookie(named: providerCookieName).flatMap { ProviderCookie($0, member: exchange.member) }
    }

    /// Whether the console can extend its session through the identity provider.
    var isRenewable: Bool { providerCookie?.renewal != nil }

    /// Sets the provider cookie in the response. If this member cannot encrypt it, the old cookie is deleted instead.
    func keeping(_ cookie: ProviderCookie, seconds: Int64, in answer: Answer) -> Answer {
        guard let text = cookie.text(member: exchange.member) else { return forgettingProvider(in: answer) }
        return answer.with(.setCookie, Self.cookie(providerCookieName, text, seconds: seconds))
    }

    /// Deletes the provider cookie, if there is one. Use this for a response that changes who is signed in.
    func forgettingProvider(in answer: Answer) -> Answer {
        guard cookie(named: providerCookieName) != nil else { return answer }
        return answer.with(.setCookie, Self.cookie(providerCookieName, "", seconds: 0))
    }
}
