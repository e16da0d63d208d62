import Bodies
import Console
import HTTPTypes

/// Serves the web console. Browsers revalidate the page on every load. Its assets are immutable, because their path
/// contains a hash of all console files.
enum ConsoleEndpoints {
    static let all: [Endpoint] = [
        .get(
            "/ui",
            EndpointDocument(
                id: "redirectToConsole", tag: .console, access: .open, availability: .whileJoining, result: .noJSON,
                summary: "Redirect to the web console at /ui/", statuses: [308, 404])
        ) {
            (exchange) throws(Problem) in
            try ConsoleRequest(exchange: exchange).requireConsole()
            // The location is relative because a proxy may serve the console under another path.
            return Answer(status: .permanentRedirect, body: .plain([], contentType: "")).with(.location, "ui/")
        },
        .get(
            "/ui/",
            EndpointDocument(
                id: "getConsolePage", tag: .console, access: .open, availability: .whileJoining, result: .noJSON,
                summary: "Open the web console", statuses: [200, 304, 404], plainType: "text/html")
        ) {
            (exchange) throws(Problem) in
            try answer(ServedConsoleFile.page, exchange).tagged().with(.cacheControl, "no-cache")
        },
        .get(
            "/ui/{version}/{file}",
            EndpointDocument(
                id: "getConsoleAsset", tag: .console, access: .open, availability: .whileJoining, result: .noJSON,
                summary: "Get a static asset of the web console", statuses: [200, 404], plainType: "*/*")
        ) {
            (exchange) throws(Problem) in
            // During a rolling upgrade, the page may come from a member with another version. This member then serves
            // its own copy of the asset, which must not be cached as immutable.
            let isOwnVersion = exchange.parameter("version") == ConsoleFile.version
            return try answer(exchange.parameter("file"), exchange).with(
                .cacheControl, isOwnVersion ? "public, max-age=31536000, immutable" : "no-cache")
        },
    ]

    private static func answer(_ name: String, _ exchange: Exchange) throws(Problem) -> Answer {
        guard let file = ServedConsoleFile.named(name, in: exchange.settings.console) else { throw .notFound() }
        let fileExtension = String(name.split(separator: ".").last ?? "")
        let type = mediaTypes[fileExtension] ?? "text/plain"
        let compressed = ConsoleRequest(exchange: exchange).acceptsGzip ? file.compressed : nil
        var answer = Answer(status: .ok, body: .plain(compressed ?? file.plain, contentType: "\(type); charset=utf-8"))
            .with(.vary, "Accept-Encoding")
        if compressed != nil { answer = answer.with(.contentEncoding, "gzip") }
        return answer.guardingPage(styles: file.styleHash)
    }

    private static let mediaTypes = [
        "html": "text/html", "css": "text/css", "js": "text/javascript", "svg": "image/svg+xml",
        "json": "application/json",
    ]
}

extension Answer {
    private static func contentPolicy(styles: String?) -> String {
        "default-src 'none'; script-src 'self'; style-src \(styles ?? "'self'"); img-src 'self'; connect-src 'self'; base-uri 'none'; form-action 'none'; "
            + "frame-ancestors 'none'; require-trusted-types-for 'script'; trusted-types 'none'"
    }

    /// Adds the security headers. The page can load scripts from and connect to only its own origin, and cannot be
    /// framed.
    ///
    /// - Parameter styles: the CSP hash of the page's inline styles. Nil allows stylesheets from the page's own origin.
    func guardingPage(styles: String?) -> Answer {
        with(.contentSecurityPolicy, Self.contentPolicy(styles: styles)).with(.crossOriginOpenerPolicy, "same-origin")
            .with(.referrerPolicy, "no-referrer")
            .with(.xContentTypeOptions, "nosniff")
    }
}

extension HTTPField.Name {
    fileprivate static let crossOriginOpenerPolicy = Self("Cross-Origin-Opener-Policy")!
    fileprivate static let referrerPolicy = Self("Referrer-Policy")!
}
