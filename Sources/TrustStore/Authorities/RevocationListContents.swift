/// The metadata of a CRL.
package struct RevocationListContents: Sendable, Equatable, Record {
    /// The CRL number in lowercase hexadecimal without leading zeros. Nil if the CA does not number its CRLs.
    package var number: String?
    /// Unix seconds.
    package var thisUpdateAt: Int64 = 0
    /// With a delta CRL, this is the later of the two times.
    package var nextUpdateAt: Int64 = 0
    /// SHA-256 of its DER.
    package var hash: [UInt8] = []
    /// The number of serial numbers. In `MergedCRLs`, it excludes those of `delta`.
    package var count: Int64 = 0
    /// True if the CRL covers only end-entity certificates and not subordinate CAs.
    package var isForUsersOnly = false
    /// True if the CRL covers only CA certificates.
    package var isForAuthoritiesOnly: Bool = false
    /// The URLs of the CRL's distribution points. The CRL does not cover a certificate that names only other
    /// distribution points, because its issuer then maintains several CRLs.
    package var points: [String] = []
    /// The URLs in the extension freshestCRL. Nil if the CRL announces no delta CRLs.
    package var deltaPoints: [String]?
    package var delta: RevocationListDelta?
    /// When the announced delta CRL counts as overdue. Nil before `Feature.lastingRevocations`.
    package var deltaDueAt: Int64?
    /// False if its holds were stored like any other revocation.
    package var hasReasons: Bool = false
    /// Only earlier releases set it.
    var omitsPartition: Bool = false
    /// True if its authority key identifier has the serial number of the CA's certificate.
    package var namesIssuerSerial: Bool = false
    /// Lets a newer CRL have a lower number in a list without `MergedCRLs`.
    package var followsRestore: Bool = false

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

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("number", &number, shown: true)
        visit("this_update_at", &thisUpdateAt, .time)
        visit("next_update_at", &nextUpdateAt, .time)
        visit("hash", &hash, .hash)
        visit("count", &count, .range(0...Int64(StateLimits.revokedSerialsMax)), shown: true)
        visit("users_only", &isForUsersOnly, absent: false)
        visit("points", &points, absent: [])
        visit("delta_points", &deltaPoints)
        visit("delta", &delta)
        visit("omits_partition", &omitsPartition, absent: false)
        visit("authorities_only", &isForAuthoritiesOnly, absent: false)
        visit("names_issuer_serial", &namesIssuerSerial, absent: false)
        visit("follows_restore", &followsRestore, absent: false)
        visit("delta_due_at", &deltaDueAt, .time, since: Feature.lastingRevocations.level)
        visit("has_reasons", &hasReasons, absent: false, since: Feature.lastingRevocations.level)
    }

    func checkWhole() throws(CommandRefusal) {
        if let number, !Self.isValidNumber(number) {
            throw .invalid(
                "number", "must be 1 to \(Self.numberDigitsMax) lower hexadecimal digits without leading zeros")
        }
        try Self.check(points: points, "points")
        try Self.check(points: deltaPoints ?? [], "delta_points")
    }

    private static func check(points: [String], _ field: String) throws(CommandRefusal) {
        let arePointSizesValid = points.allSatisfy { (1...Self.pointBytesMax).contains($0.utf8.count) }
        guard points.count <= Self.pointsMax, arePointSizesValid else {
            throw .invalid(field, "must be at most \(Self.pointsMax) texts of 1 to \(Self.pointBytesMax) bytes")
        }
    }

    private static func isValidNumber(_ number: String) -> Bool {
        let isHexadecimal = number.utf8.allSatisfy { "0123456789abcdef".utf8.contains($0) }
        let hasLeadingZero = number != "0" && number.utf8.first == UInt8(ascii: "0")
        return isHexadecimal && !hasLeadingZero && (1...numberDigitsMax).contains(number.utf8.count)
    }

    /// Whether this CRL applies to every certificate to which `other` applies (RFC 5280 §5.2.5).
    package func covers(_ other: RevocationListContents) -> Bool {
        if isForUsersOnly, !other.isForUsersOnly { return false }
        if isForAuthoritiesOnly, !other.isForAuthoritiesOnly { return false }
        if points.isEmpty { return true }
        return !other.points.isEmpty && other.points.allSatisfy(points.contains)
    }

    /// Whether this CRL may apply to a certificate or CRL with these distribution points. Having none excludes nothing.
    package func overlaps(points others: [String]) -> Bool {
        points.isEmpty || others.isEmpty || others.contains(where: points.contains)
    }

    /// A CA numbers its CRLs for CA certificates separately from its other CRLs.
    func isOfKind(of other: RevocationListContents) -> Bool {
        isForAuthoritiesOnly == other.isForAuthoritiesOnly
    }

    package func hasScope(of other: RevocationListContents) -> Bool { covers(other) && other.covers(self) }

    /// Whether `other`, a CRL of the same CA, is no longer needed.
    package func supersedes(_ other: RevocationListContents) -> Bool { covers(other) && isAsRecent(as: other) }

    /// A renewed CA may have restarted its numbering.
    package func isAsRecent(as other: RevocationListContents) -> Bool {
        mayFollow(other) || latestUpdateAt > other.latestUpdateAt
    }

    /// Orders two CRLs by their time, and then by their number, which a restored CA can set back.
    package func isOlder(than other: RevocationListContents) -> Bool {
        guard thisUpdateAt == other.thisUpdateAt else { return thisUpdateAt < other.thisUpdateAt }
        return Self.isNumber(number, below: other.number)
    }

    /// The same, but compares with the delta CRL of `other` if that has one.
    package func isOlder(thanLatestOf other: RevocationListContents) -> Bool {
        guard thisUpdateAt == other.latestUpdateAt else { return thisUpdateAt < other.latestUpdateAt }
        return Self.isNumber(number, below: other.latestNumber)
    }

    /// Whether this CRL may replace `previous`. An older CRL would make revoked certificates valid again.
    package func mayFollow(_ previous: RevocationListContents) -> Bool {
        hasBase(notOlderThanThatOf: previous) && !isBehindDelta(of: previous)
    }

    /// Compares the complete CRLs, without their delta CRLs.
    private func hasBase(notOlderThanThatOf other: RevocationListContents) -> Bool {
        thisUpdateAt >= other.thisUpdateAt && !Self.isNumber(number, below: other.number)
    }

    /// Whether `other` has a delta CRL that may revoke more than this CRL and its own delta CRL do.
    private func isBehindDelta(of other: RevocationListContents) -> Bool {
        guard let otherDelta: RevocationListDelta = other.delta else { return false }
        if delta == nil, hash == other.hash { return true }
        // Some CAs number their delta CRLs separately, or keep one number for several of them.
        if latestNumber == otherDelta.number { return latestUpdateAt < otherDelta.thisUpdateAt }
        return Self.isNumber(latestNumber, below: otherDelta.number) && latestUpdateAt <= otherDelta.thisUpdateAt
    }

    /// A CRL takes the number and the time of its delta CRL (RFC 5280 §5.2.4).
    package var latestNumber: String? { delta?.number ?? number }
    package var latestUpdateAt: Int64 { delta?.thisUpdateAt ?? thisUpdateAt }

    /// The locations of the delta CRL from which a member can fetch it.
    package var deltaURLs: [RevocationListURL] { (deltaPoints ?? []).compactMap(RevocationListURL.init) }

    /// Compares CRL numbers. They have no leading zeros, so the longer one is greater. A missing number is the lowest.
    package static func isNumber(_ number: String?, below other: String?) -> Bool {
        let digits = Array((number ?? "").utf8)
        let otherDigits = Array((other ?? "").utf8)
        guard digits.count == otherDigits.count else { return digits.count < otherDigits.count }
        return digits.lexicographicallyPrecedes(otherDigits)
    }
}
