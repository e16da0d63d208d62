/// The metadata of a CRL.
package struct RevocationListContents: Sendable, Equatable, Record {
    /// The CRL number in lowercase hexadecimal without leading zeros. Nil if the CA does not number its CRLs.
    package var number: String?
    /// Unix seconds.
    package var thisUpdateAt: Int64 = 0
    package var nextUpdateAt: Int64 = 0
    /// SHA-256 of its DER.
    package var hash: [UInt8] = []
    /// The number of serial numbers in the CRL.
    package var count: Int64 = 0
    /// True if the CRL covers only end-entity certificates and not subordinate CAs.
    package var isForUsersOnly = false
    /// The URLs of the CRL's distribution points. The CRL does not cover a certificate that names only other
    /// distribution points, because its issuer then maintains several CRLs.
    package var points: [String] = []

    package static let pointsMax = 16
    package static let pointBytesMax = 1_024
    package static let numberDigitsMax = 40

    init() {}

    package init(
        number: String?, thisUpdateAt: Int64, nextUpdateAt: Int64, hash: [UInt8], count: Int64,
        isForUsersOnly: Bool = false, points: [String] = []
    ) {
        self.number = number
        self.thisUpdateAt = thisUpdateAt
        self.nextUpdateAt = nextUpdateAt
        self.hash = hash
        self.count = count
        self.isForUsersOnly = isForUsersOnly
        self.points = points
    }

    /// Members below feature level 2 support only CRLs that cover all certificates of their issuer.
    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("number", &number, shown: true)
        visit("this_update_at", &thisUpdateAt, .time)
        visit("next_update_at", &nextUpdateAt, .time)
        visit("hash", &hash, .hash)
        visit("count", &count, .range(0...Int64(StateLimits.revokedSerialsMax)), shown: true)
        visit("users_only", &isForUsersOnly, absent: false, since: 2)
        visit("points", &points, absent: [], since: 2)
    }

    func checkWhole() throws(CommandRefusal) {
        if let number {
            let isHex = number.utf8.allSatisfy { (0x30...0x39).contains($0) || (0x61...0x66).contains($0) }
            guard isHex, (1...Self.numberDigitsMax).contains(number.utf8.count),
                number == "0" || number.utf8.first != 0x30
            else {
                throw .invalid(
                    "number", "must be 1 to \(Self.numberDigitsMax) lower hexadecimal digits without leading zeros")
            }
        }
        guard points.count <= Self.pointsMax, points.allSatisfy({ (1...Self.pointBytesMax).contains($0.utf8.count) })
        else {
            throw .invalid("points", "must be at most \(Self.pointsMax) texts of 1 to \(Self.pointBytesMax) bytes")
        }
    }

    /// Whether this CRL may replace `other`. An older CRL would make revoked certificates valid again.
    package func mayFollow(_ other: RevocationListContents) -> Bool {
        guard thisUpdateAt >= other.thisUpdateAt else { return false }
        guard let former = other.number else { return true }
        guard let number else { return false }
        let new = Array(number.utf8)
        let old = Array(former.utf8)
        return new.count != old.count ? new.count > old.count : !new.lexicographicallyPrecedes(old)
    }
}
