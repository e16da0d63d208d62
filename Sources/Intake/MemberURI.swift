package import Crypto

/// The URI by which a member certificate names its member.
package struct MemberURI: Equatable, Sendable {
    private static let scheme: String = "credence://"

    package let clusterID: String
    package let memberID: String

    package init(clusterID: String, memberID: String) {
        self.clusterID = clusterID
        self.memberID = memberID
    }

    /// Returns nil for any other certificate. The certificate is not verified.
    package init?(in certificate: Certificate) {
        guard let text: String = certificate.uriNames.first, text.hasPrefix(Self.scheme) else { return nil }
        let parts: [Substring] = text.dropFirst(Self.scheme.count).split(separator: "/")
        guard parts.count == 2 else { return nil }
        self.init(clusterID: String(parts[0]), memberID: String(parts[1]))
    }

    package var text: String { "\(Self.scheme)\(clusterID)/\(memberID)" }
}
