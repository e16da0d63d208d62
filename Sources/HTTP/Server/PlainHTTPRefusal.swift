/// The response to a plain HTTP request on the TLS port.
enum PlainHTTPRefusal {
    private static let body: String = "This port needs HTTPS. Use https:// instead of http://.\n"

    static let response: [UInt8] = Array(
        ("HTTP/1.1 400 Bad Request\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\n"
            + "Content-Length: \(body.utf8.count)\r\n\r\n\(body)").utf8)

    /// A request begins with its method in capital letters, and no TLS record does.
    static func isRequest(beginningWith byte: UInt8) -> Bool { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains(byte) }
}
