/// The CRLs whose serial numbers one list stores together.
package struct MergedCRLs: Sendable, Equatable, Record {
    /// A large CA has up to 128 partitions. The mark of a hold allows 255.
    package static let countMax: Int = 128

    /// The last one for each scope, with its delta CRL.
    package var crls: [RevocationListContents] = []
    /// How many of the serial numbers only earlier CRLs have listed.
    package var keptCount: Int64 = 0

    init() {}

    package init(crls: [RevocationListContents], keptCount: Int64) {
        self.crls = crls
        self.keptCount = keptCount
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("crls", &crls, max: Self.countMax)
        visit("kept_count", &keptCount, .range(0...Int64(StateLimits.revokedSerialsMax)))
    }
}
