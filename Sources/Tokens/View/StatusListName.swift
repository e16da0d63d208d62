internal import Crypto
internal import HashTreeCollections
internal import Notation
internal import TrustStore

/// The last path segment of a status list's URL, in the form `NUMBER` or `NUMBER.TAG`.
///
/// A status list's subject must equal the URL that tokens give for it (IETF Token Status List, §5.1). The path
/// therefore identifies the base URL. It has no tag for the cluster's first issuer URL, and a hash as the tag for any
/// other URL.
package struct StatusListName: Sendable, Equatable {
    package let number: Int64
    private let tag: String?

    private static let tagByteCount: Int = 8

    /// Parses the last segment of a path. Returns nil if it is not a valid status list name.
    package init?(_ text: String) {
        let parts = text.split(separator: ".", maxSplits: 1, omittingEmptySubsequences: false)
        guard let digits = parts.first,
            digits.utf8.allSatisfy({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }), let number = Int64(digits)
        else { return nil }
        self.number = number
        tag = parts.count == 2 ? String(parts[1]) : nil
    }

    init(number: Int64, at url: String, of cluster: ClusterRecord) {
        self.number = number
        let firstIssuer: String = cluster.foundingIssuer ?? cluster.issuer
        tag = url == firstIssuer ? nil : Self.tag(url)
    }

    var path: String { StatusList.path(number) + (tag.map { "." + $0 } ?? "") }

    /// The base URL of the list. Nil if the tag matches none of the cluster's URLs.
    func url(in state: TrustState) -> String? {
        guard let cluster = state.cluster else { return nil }
        guard let tag else { return cluster.foundingIssuer ?? cluster.issuer }
        let names =
            [cluster.issuer] + cluster.formerIssuers.map(\.issuer)
            + state.members.values.flatMap { $0.addresses.map { "https://\($0)" } }
        return names.first { Self.tag($0) == tag }
    }

    private static func tag(_ url: String) -> String {
        Hex.encode(Array(SHA256.hash(Array(url.utf8)).prefix(tagByteCount)))
    }
}
