internal import Crypto
internal import TrustStore

/// Tells a second partition from a CRL that has moved. Neither says which it is, so this uses how CAs publish them.
extension RevocationListContents {
    /// A CRL that has moved is newer than its predecessor. Partitions are on one server, and they are signed together or
    /// have numbered URLs.
    func isPartition(beside stored: RevocationListContents) -> Bool {
        if overlaps(points: stored.points) { return false }
        let isNewer: Bool = mayFollow(stored) && !isTied(with: stored)
        let areSignedTogether: Bool = thisUpdateAt - stored.thisUpdateAt <= RevocationListFile.publicationSeconds
        let hasSibling: Bool = points.contains { point in
            stored.points.contains { other in
                let areNumbered: Bool = Self.pattern(of: point) == Self.pattern(of: other)
                return Self.origin(of: point) == Self.origin(of: other) && (areSignedTogether || areNumbered)
            }
        }
        return hasSibling || !isNewer
    }

    /// The scheme, the host and the port.
    private static func origin(of url: String) -> ArraySlice<Substring> { url.split(separator: "/").prefix(2) }

    /// The text between the numbers of a URL.
    private static func pattern(of url: String) -> [Substring] { url.split(whereSeparator: \.isNumber) }
}
