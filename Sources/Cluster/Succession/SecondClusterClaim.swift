import JOSE
import Notation
import TrustStore

/// What each side says about itself when a member looks for a second cluster.
struct SecondClusterClaim: Equatable, Sendable {
    let history: RebuildHistory
    let addresses: [String]
    /// Proofs of the cluster's keys. Empty unless the member accepts tokens.
    let proofs: [[UInt8]]
}

extension SecondClusterClaim {
    static let fieldName: String = "second_cluster"

    /// Returns nil if the message has no claim.
    static func read(from message: inout JSONObjectReader) throws(JSONFieldError) -> SecondClusterClaim? {
        guard var reader = try message.optionalObject(fieldName) else { return nil }
        guard let history = try reader.rebuildHistory() else { throw reader.error("rebuilds", "is required") }
        let addresses: [String] = try reader.strings(
            "addresses", max: StateLimits.addressesMax, each: MemberAddress.lengthMax)
        guard addresses.allSatisfy(MemberAddress.isValid) else { throw reader.error("addresses", "must be HOST:PORT") }
        let proofs: [[UInt8]] = try reader.proofs()
        try reader.finish(unknown: .ignore)
        return SecondClusterClaim(history: history, addresses: addresses, proofs: proofs)
    }

    var json: JSON {
        [
            "rebuilds": .strings(history.texts), "addresses": .strings(addresses),
            "proofs": .strings(proofs.map { Base64URL.encode($0) }),
        ]
    }
}
