/// The CRLs whose serial numbers one list stores together.
package struct MergedCRLs: Sendable, Equatable, Record {
    /// A large CA has up to 128 partitions. The mark of a hold allows 255.
    package static let countMax: Int = 128

    /// The last one for each scope, with its delta CRL.
    package var crls: [RevocationListContents] = []

    init() {}

    package init(crls: [RevocationListContents]) { self.crls = crls }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("crls", &crls, max: Self.countMax) }
}
