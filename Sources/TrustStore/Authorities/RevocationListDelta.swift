/// The metadata of the delta CRL (RFC 5280 §5.2.4) whose entries a stored CRL includes.
package struct RevocationListDelta: Sendable, Equatable, Record {
    /// The serial numbers to which the delta CRL was applied. They are computed again when both CRLs arrive together.
    package enum Basis: String, Sendable, FieldValue {
        /// Those of its complete CRL.
        case complete
        /// Those of its complete CRL and of earlier delta CRLs.
        case merged
        /// Those of an older complete CRL and its delta CRLs. If the CA numbers the two kinds separately, revocations can
        /// be missing.
        case older
    }

    /// The CRL number in lowercase hexadecimal without leading zeros.
    package var number: String = ""
    /// Unix seconds.
    package var thisUpdateAt: Int64 = 0
    package var nextUpdateAt: Int64 = 0
    /// SHA-256 of its DER.
    package var hash: [UInt8] = []
    package var basis: Basis = .complete
    /// How many more serial numbers it adds than it removes.
    package var count: Int64 = 0

    init() {}

    package init(number: String, thisUpdateAt: Int64, nextUpdateAt: Int64, hash: [UInt8]) {
        self.number = number
        self.thisUpdateAt = thisUpdateAt
        self.nextUpdateAt = nextUpdateAt
        self.hash = hash
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("number", &number, .key, shown: "delta_number")
        visit("this_update_at", &thisUpdateAt, .time)
        visit("next_update_at", &nextUpdateAt, .time)
        visit("hash", &hash, .hash)
        visit("basis", &basis, absent: .complete)
        visit("count", &count, absent: 0, since: Feature.lastingRevocations.level)
    }
}
