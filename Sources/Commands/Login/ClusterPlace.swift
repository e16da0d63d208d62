import Crypto
import Notation

/// Identifies a cluster before any request is sent to it.
struct ClusterPlace: Equatable {
    /// `HOST:PORT`, or `unix:` and a path.
    var addresses: [String]
    /// SHA-256 of every certificate that authenticates a server at these addresses. A CA file may cover other clusters too.
    var fingerprints: [String]
    /// SHA-256 of the cluster's own server certificate and CA, as it reported them at sign-in.
    var ownFingerprints: [String] = []

    /// Represents the system CAs in `fingerprints`.
    static let systemAuthorities = "system"
    private static let listedMax = 16

    /// A large CA bundle is represented by one hash, because `logins.json` limits the number of fingerprints.
    static func summary(_ fingerprints: [String]) -> [String] {
        guard fingerprints.count > listedMax else { return fingerprints }
        return [Hex.encode(SHA256.hash(Array(fingerprints.sorted().joined().utf8)))]
    }

    /// Whether a token for this cluster may be sent over a connection with the given addresses and trusted certificates.
    ///
    /// At another address, the connection must trust nothing but this cluster. At the address of the sign-in, it must
    /// trust a certificate that was known then, because another cluster may have taken over the address.
    func covers(_ connection: ClusterPlace) -> Bool {
        let trusted = Set(connection.fingerprints)
        let trustsOnlyThisCluster = !trusted.isEmpty && trusted.isSubset(of: ownFingerprints)
        if trustsOnlyThisCluster { return true }

        let hasSameAddresses = !connection.addresses.isEmpty && Set(connection.addresses).isSubset(of: addresses)
        guard hasSameAddresses else { return false }
        let isUnixSocket = connection.addresses.allSatisfy { $0.hasPrefix("unix:") }
        return isUnixSocket || !trusted.isDisjoint(with: fingerprints)
    }

    /// Whether a new sign-in at `other` replaces this one.
    func isSame(as other: ClusterPlace) -> Bool {
        !Set(addresses).isDisjoint(with: other.addresses)
            || !Set(ownFingerprints).isDisjoint(with: other.ownFingerprints)
    }
}
