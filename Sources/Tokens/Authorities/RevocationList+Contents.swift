package import Crypto
package import TrustStore

extension RevocationList {
    package var contents: RevocationListContents {
        var contents = RevocationListContents(
            number: number, thisUpdateAt: thisUpdateAt, nextUpdateAt: nextUpdateAt, hash: hash,
            count: Int64(serials.count), isForUsersOnly: isForUsersOnly, points: points)
        contents.isForAuthoritiesOnly = isForAuthoritiesOnly
        return contents
    }

    /// The metadata that a cluster stores at its feature level.
    package func contents(in state: TrustState) -> RevocationListContents {
        var stored: RevocationListContents = contents
        stored.namesIssuerSerial = namesIssuerSerial && state.supports(.renewalEvidence)
        guard state.supports(.deltaRevocationLists), let deltaPoints else { return stored }
        // Locations beyond the limits are no reason to reject the complete CRL.
        let fitting: [String] = deltaPoints.filter {
            (1...RevocationListContents.pointBytesMax).contains($0.utf8.count)
        }
        stored.deltaPoints = Array(fitting.prefix(RevocationListContents.pointsMax))
        return stored
    }
}
