internal import Crypto
internal import HashTreeCollections
internal import Notation
package import Raft
internal import TrustStore

/// The names by which programs know the cluster, and find its documents.
extension TokenView {
    /// Where a program finds keys and status lists: at the issuer, unless that is still the founder's address and no member has it any
    /// more. Then at the member that is asked.
    package func documentsURL(at member: MemberID) -> String? {
        guard let cluster = state.cluster else { return nil }
        guard cluster.foundingIssuer == nil, !isOwnAddress(cluster.issuer) else { return cluster.issuer }
        return state.members[member]?.addresses.first.map { "https://\($0)" } ?? cluster.issuer
    }

    /// Whether an audience names this cluster: its issuer, a former one or the address of a member, alone or with this path.
    func isOwnName(_ audience: String, path: String) -> Bool {
        let place = audience.hasSuffix(path) ? String(audience.dropLast(path.count)) : audience
        return TokenRules.isIssued(by: state.cluster, place) || isOwnAddress(place)
    }
}

/// A status list names itself by the address that tokens give for it (IETF Token Status List, §5.1). So its path tells which of the
/// cluster's names that begins with: none for the one of its founding, a hash of the others.
package struct StatusListName: Sendable, Equatable {
    package let number: Int64
    private let tag: String?

    /// Of a path's last part; nil for one that can be no list's.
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
        tag = url == cluster.foundingIssuer ?? cluster.issuer ? nil : Self.tag(url)
    }

    var path: String { StatusList.path(number) + (tag.map { "." + $0 } ?? "") }

    /// The name of the cluster that it begins with; nil for one that is none of its names.
    func url(in state: TrustState) -> String? {
        guard let cluster = state.cluster else { return nil }
        guard let tag else { return cluster.foundingIssuer ?? cluster.issuer }
        let names =
            [cluster.issuer] + cluster.formerIssuers.map(\.issuer)
            + state.members.values.flatMap { $0.addresses.map { "https://\($0)" } }
        return names.first { Self.tag($0) == tag }
    }

    private static func tag(_ url: String) -> String { Hex.encode(Array(SHA256.hash(Array(url.utf8)).prefix(8))) }
}
