import Bodies

/// Console sign-in with a token or with the browser's client certificate.
///
/// The browser stores a cookie that the page cannot read. The cookie holds a session token that is derived from the
/// user's credential and is valid only for the console. The page uses the session to get a short-lived access token,
/// which it keeps in memory. The API does not accept cookies, which prevents cross-site request forgery.
enum ConsoleSignIn {
    static let path = "/ui/sign-in"

    static let all: [Endpoint] = [
        .getWaiting(
            path,
            EndpointDocument(
                id: "getConsoleSession", tag: .console, access: .open, availability: .whenStale,
                result: ConsoleSessionFields.schema,
                summary: "Get an access token for the current console session (used by the console)",
                statuses: [200, 403, 404, 429])
        ) {
            (exchange) async throws in
            try ConsoleRequest(exchange: exchange).requireOwnPage()
            try exchange.limitStrangers()
            return try ConsoleSessions(exchange: exchange).resumeSession()
        },
        .post(
            path,
            EndpointDocument(
                id: "createConsoleSession", tag: .console, access: .read, role: .anyPermission,
                availability: .whenStale,
                result: ConsoleSessionFields.schema,
                summary: "Sign in to the console with a token or a client certificate", body: []),
            reading: NoFields.self
        ) {
            (exchange, _) async throws in
            try ConsoleRequest(exchange: exchange).requireOwnPage()
            let started = try await ConsoleSessions(exchange: exchange).beginSession()
            return ConsoleCookies(exchange: exchange).forgettingProvider(in: started.answer)
        },
        .delete(
            path,
            EndpointDocument(
                id: "deleteConsoleSession", tag: .console, access: .proof(.consoleCookie), availability: .whenStale,
                result: ConsoleSignOutFields.schema,
                summary: "Sign out of the console and revoke the session's tokens")
        ) {
            (exchange) async throws(Problem) in
            try ConsoleRequest(exchange: exchange).requireOwnPage()
            return try await ConsoleSessions(exchange: exchange).endSession()
        },
    ]
}
