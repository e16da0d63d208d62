internal import COpenSSL

/// The value of the extensions cRLDistributionPoints and freshestCRL (RFC 5280 §4.2.1.13).
enum DistributionPoints {
    /// Returns the URLs in a decoded extension, and frees it.
    static func urls(consuming decoded: UnsafeMutableRawPointer?, allowsSpaces: Bool = false) -> [String] {
        guard let points = OpaquePointer(decoded) else { return [] }
        defer { unsafe CRL_DIST_POINTS_free(points) }
        var urls: [String] = []
        for index in 0..<min(unsafe cossl_points_count(points), CInt(CertificateNames.countMax)) {
            guard let point = unsafe cossl_points_at(points, index),
                let names = unsafe cossl_point_names(point.pointee.distpoint)
            else { continue }
            urls += unsafe CertificateNames(reading: names, allowsSpacesInURIs: allowsSpaces).uriNames
        }
        return urls
    }
}
