import HTTP
import HTTPTypes

/// Detects cross-site browser requests. A browser sends its client certificate with any request that any page triggers,
/// so a page of another site may read only the public documents. `/auth/verify` is exempt, because proxies call it and
/// forward the browser's headers.
enum PageOfAnotherSite {
    static func sent(_ request: IncomingRequest) -> Bool {
        let sites = request.head.values(of: .secFetchSite)
        if sites.contains(where: ["cross-site", "same-site"].contains) { return true }
        // An unknown value is treated as a missing header (Fetch Metadata §2.3).
        if sites.contains(where: ["same-origin", "none"].contains) { return false }
        // Browsers without `Sec-Fetch-Site` send `Origin`, at least on requests that can change state.
        return request.connection.clientCertificate != nil && request.head.namesForeignOrigin
    }
}
