import Bodies
import Console
import HTTP
import HTTPTypes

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

    var takesGzip: Bool {
        let encodings = exchange.request.head.values(of: .acceptEncoding).joined(separator: ",").lowercased().split(
            separator: ",")
        return encodings.contains { encoding in
            let parts = encoding.split(separator: ";").map(\.trimmingSpaces)
            return parts.first == "gzip" && !["q=0", "q=0.0", "q=0.00", "q=0.000"].contains(parts.last)
        }
    }
}
