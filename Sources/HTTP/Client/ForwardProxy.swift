internal import EventLoop
internal import Notation

/// An HTTP proxy for outgoing requests, written as `[http://][USER[:PASSWORD]@]HOST[:PORT]`.
package struct ForwardProxy: Sendable, Equatable {
    /// The environment variable that names this proxy. Errors show it instead of the URL, which may contain a password.
    let variable: String
    /// Nil if the URL cannot be used. Requests then fail instead of bypassing the proxy.
    private(set) var address: HostPort?
    /// The value of the `Proxy-Authorization` header.
    private(set) var authorization: String?

    static let expectedForm = "the value must have the form http://[USER:PASSWORD@]HOST[:PORT]"

    package init(_ text: String, variable: String) {
        self.variable = variable
        var rest = text[...]
        if let separator = rest.firstRange(of: "://") {
            guard rest[..<separator.lowerBound].lowercased() == "http" else { return }
            rest = rest[separator.upperBound...]
        }
        if let atSign = rest.lastIndex(of: "@") {
            guard let header: String = Self.basicAuthorization(userInformation: rest[..<atSign]) else { return }
            authorization = header
            rest = rest[rest.index(after: atSign)...]
        }
        // A `WebURL` allows plain HTTP only on loopback, so it reads the host and port as those of an HTTPS URL.
        let authority = rest.prefix { $0 != "/" }
        let hasPort = authority.contains(":") && !authority.hasSuffix("]")
        guard let url = try? WebURL("https://\(authority)\(hasPort ? "" : ":80")") else { return }
        address = HostPort(host: url.host, port: url.port)
    }

    /// Returns nil if the percent-encoding is invalid. A missing password counts as empty.
    private static func basicAuthorization(userInformation: Substring) -> String? {
        guard var credentials = try? PercentEncoding.decode(Array(userInformation.utf8)[...]) else { return nil }
        if !credentials.contains(":") { credentials += ":" }
        return "Basic " + Base64.encode(Array(credentials.utf8))
    }

    /// The request that opens a tunnel to a server (RFC 9110 §9.3.6). The host must have been validated.
    func connectRequest(host: String, port: UInt16) -> [UInt8] {
        let target = host.utf8.contains(ASCII.colon) ? "[\(host)]:\(port)" : "\(host):\(port)"
        return Array(
            "CONNECT \(target) HTTP/1.1\r\nHost: \(target)\r\nUser-Agent: credence\r\n\(authorizationLine)\r\n".utf8)
    }

    var authorizationLine: String { authorization.map { "Proxy-Authorization: \($0)\r\n" } ?? "" }

    func failure(_ reason: String) -> HTTPClientError { .unreachable(.proxyFailed(variable: variable, reason: reason)) }

    func failure(status: Int) -> HTTPClientError {
        let hint: String = status == 407 ? "; check the user and password in its URL" : ""
        return failure("the proxy returned status \(status)" + hint)
    }
}
