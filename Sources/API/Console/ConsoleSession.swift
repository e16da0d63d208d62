import Tokens
import TrustStore

/// The names, limits and scopes of a console session.
enum ConsoleSession {
    /// The audience of the session token. No other service or route accepts it.
    /// It is a URN so that it cannot be the audience of an application that is also named "console".
    static let audience = "urn:credence:console-session"
    /// The client ID in tokens with which the console acts for a user.
    static let client = "console"
    static let secondsMax: Int64 = 8 * 3_600
    /// The lifetime of the access token that the page keeps in memory.
    static let pageSeconds: Int64 = 600
    /// Browsers silently drop larger cookies.
    static let cookieBytesMax = 4_000
    private static let scopes: [StandardScope] = [.admin, .sign, .write, .read]

    /// The caller's highest standard scope, which includes all lower ones.
    static func highestScope(of caller: Caller) -> String? { scopes.first(where: caller.holds)?.rawValue }

    /// Only roles that the caller holds are passed on, and not every scope that names one. An administrator needs none.
    static func scopes(of caller: Caller, in view: TokenView) -> [String] {
        let roles: [RoleRecord] = caller.holds(.admin) ? [] : caller.roles(in: view)
        return [highestScope(of: caller)].compactMap(\.self) + roles.map(\.scope)
    }
}

extension Caller {
    /// Whether the caller is the web console, acting for a user.
    var isConsole: Bool { presentedToken?.client == ConsoleSession.client }
}
