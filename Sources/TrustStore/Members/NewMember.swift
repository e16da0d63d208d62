package import Raft

/// The identity that a member presents when it bootstraps or joins a cluster.
package struct NewMember: Sendable, Equatable, Record {
    package var id = MemberID(high: 0, low: 0)
    package var name = ""
    package var addresses: [String] = []
    /// SPKI.
    package var publicKey: [UInt8] = []
    /// DER.
    package var certificate: [UInt8] = []
    package var featureLevel = TrustState.featureLevel

    init() {}

    package init(
        id: MemberID, name: String, addresses: [String], publicKey: [UInt8], certificate: [UInt8],
        featureLevel: Int64 = TrustState.featureLevel
    ) {
        self.id = id
        self.name = name
        self.addresses = addresses
        self.publicKey = publicKey
        self.certificate = certificate
        self.featureLevel = featureLevel
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, shown: "member")
        visit("name", &name, .memberName, shown: "member_name")
        visit("addresses", &addresses, .addresses, shown: true)
        visit("public_key", &publicKey, .blob)
        visit("certificate", &certificate, .blob)
        visit("feature_level", &featureLevel, .range(TrustState.firstFeatureLevel...StateLimits.featureLevelMax))
    }
}
