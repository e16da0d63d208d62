import HTTP
import HTTPTypes

/// Checks where a request to the console comes from and which encodings it accepts.
struct ConsoleRequest {
    let exchange: Exchange

    /// Throws unless the console is enabled, and the browser states that a page of this origin sent the request.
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

    var acceptsGzip: Bool {
        let header = exchange.request.head.values(of: .acceptEncoding).joined(separator: ",")
        let encodings = header.lowercased().split(separator: ",")
        return encodings.contains { encoding in
            let parts = encoding.split(separator: ";").map(\.trimmingSpaces)
            let isExcluded = ["q=0", "q=0.0", "q=0.00", "q=0.000"].contains(parts.last)
            return parts.first == "gzip" && !isExcluded
        }
    }
}
