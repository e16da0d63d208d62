internal import HTTPTypes

extension HTTPHead {
    /// Whether a page from a different origin sent this request (RFC 6454 §7). Clients other than browsers send no
    /// `Origin` header. A page with an opaque origin sends `null`.
    package var namesForeignOrigin: Bool {
        let origins = values(of: .origin)
        guard let origin = origins.first else { return false }
        guard origins.count == 1, let host = hostRange.map(text) else { return true }
        let ownOrigins: [String] = ["https://\(host)", "http://\(host)"]
        return !ownOrigins.contains { $0.lowercased() == origin.lowercased() }
    }
}
