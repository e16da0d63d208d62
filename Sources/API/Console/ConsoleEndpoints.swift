import Console
import HTTP
import HTTPTypes

/// The web console: its page, asked for each time, and what the page names below the hash of all files, which never changes.
enum ConsoleEndpoints {
    static let all: [Endpoint] = [
        .get(
            "/ui",
            EndpointDocument(
                id: "redirectToConsole", tag: .console, result: .noJSON,
                summary: "Redirect to the web console at /ui/", statuses: [308, 404])
        ) {
            (exchange) throws(Problem) in
            try ConsoleRequest(exchange: exchange).requireConsole()
            // Relative, since a proxy may have it under another path.
            return Answer(status: .permanentRedirect, body: .plain([], contentType: "")).with(.location, "ui/")
        },
        .get(
            "/ui/",
            EndpointDocument(
                id: "getConsolePage", tag: .console, result: .noJSON,
                summary: "Open the web console", statuses: [200, 304, 404], plainType: "text/html")
        ) {
            (exchange) throws(Problem) in
            try answer(ServedConsoleFile.page, exchange).tagged().with(.cacheControl, "no-cache")
        },
        .get(
            "/ui/{version}/{file}",
            EndpointDocument(
                id: "getConsoleAsset", tag: .console, result: .noJSON,
                summary: "Get a static asset of the web console", statuses: [200, 404], plainType: "*/*")
        ) {
            (exchange) throws(Problem) in
            // While members are upgraded the page may come from another one. What it names is then the nearest there is.
            let isSame = exchange.parameter("version") == ConsoleFile.version
            return try answer(exchange.parameter("file"), exchange).with(
                .cacheControl, isSame ? "public, max-age=31536000, immutable" : "no-cache")
        },
    ]

    private static func answer(_ name: String, _ exchange: Exchange) throws(Problem) -> Answer {
        guard let file = ServedConsoleFile.named(name, in: exchange.settings.console) else { throw .notFound() }
        let type = mediaTypes[name.split(separator: ".").last.map(String.init) ?? ""] ?? "text/plain"
        let compressed = ConsoleRequest(exchange: exchange).takesGzip ? file.compressed : nil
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

    /// The page runs what came from here and nothing else, asks nobody else, and stands in no other page.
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

/// Checks where a request to the console comes from and which encodings it accepts.
struct ConsoleRequest {
    let exchange: Exchange

    func requireOwnPage() throws(Problem) {
        try requireConsole()
        guard exchange.request.head.values(of: .secFetchSite) == ["same-origin"] else {
            throw Problem(
                .forbidden,
                "not authorized: only the web console at /ui/ may call this endpoint, and it requires a current browser"
            )
        }
    }

    func requireConsole() throws(Problem) {
        if case .off = exchange.settings.console { throw .notFound() }
    }

    fileprivate var takesGzip: Bool {
        let encodings = exchange.request.head.values(of: .acceptEncoding).joined(separator: ",").lowercased().split(
            separator: ",")
        return encodings.contains { encoding in
            let parts = encoding.split(separator: ";").map(\.trimmingSpaces)
            return parts.first == "gzip" && !["q=0", "q=0.0", "q=0.00", "q=0.000"].contains(parts.last)
        }
    }
}
