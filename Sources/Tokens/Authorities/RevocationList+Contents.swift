package import Crypto
package import TrustStore

extension RevocationList {
    package var contents: RevocationListContents {
        var contents = RevocationListContents(
            number: number, thisUpdateAt: thisUpdateAt, nextUpdateAt: nextUpdateAt, hash: hash,
            count: Int64(entries.revoked.count + entries.compromised.count + entries.held.count),
            isForUsersOnly: isForUsersOnly, points: points)
        contents.isForAuthoritiesOnly = isForAuthoritiesOnly
        contents.namesIssuerSerial = namesIssuerSerial
        guard let deltaPoints else { return contents }
        // Locations beyond the limits are no reason to reject the complete CRL.
        let fitting: [String] = deltaPoints.filter {
            (1...RevocationListContents.pointBytesMax).contains($0.utf8.count)
        }
        contents.deltaPoints = Array(fitting.prefix(RevocationListContents.pointsMax))
        return contents
    }

    /// For a delta CRL.
    var delta: RevocationListDelta {
        var delta = RevocationListDelta(
            number: number ?? "", thisUpdateAt: thisUpdateAt, nextUpdateAt: nextUpdateAt, hash: hash)
        delta.count = max(0, contents.count - Int64(entries.removed.count))
        return delta
    }
}

extension SerialSet {
    var packed: [PackedSerials] { groups.map { PackedSerials(length: $0.length, bytes: $0.bytes) } }
}
