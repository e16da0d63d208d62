import HashTreeCollections

/// While this record exists, all tokens and API keys of the subject are rejected, whenever they were issued.
package struct SuspensionRecord: Sendable, Equatable, TableRow {
    static let countMax: Int = 400_000
    /// The maximum number of roles that can suspend one subject at the same time.
    static let rolesMax: Int = 16
    package static let aliasesMax: Int = 1_024
    static let collection = StateCollection("suspensions")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, Self>>? { \.suspensions }
    static let indexes: [TableIndex<Self>] = [byKey, byRole, byPerson]
    /// All records have the same rank, so this index sorts them by their keys.
    static let byKey = TableIndex<Self>("suspensions by key") { _ in IndexRank(0) }
    /// A suspension counts in the share of the role that has its oldest hold.
    static let byRole = TableIndex<Self>("suspensions by role") { $0.holds.first?.roleID.map(IndexRank.init(hashing:)) }
    static let byPerson = TableIndex<Self>("suspensions by person") { $0.person.map(IndexRank.init(hashing:)) }

    package var subject: String = ""
    /// Who suspended the subject, oldest first. There is at most one hold for each role, and one for all
    /// administrators. A stored record has at least one hold.
    package var holds: [Hold] = []
    /// For an issuer's user or their address, the digest of the subject. The tokens that act as that person carry it, and are
    /// rejected too.
    package var person: String?
    /// The digests of the subjects of the person's unnamed admin tokens. They identify what those tokens created before
    /// `Feature.people`.
    package var aliases: [String] = []

    var key: String { RevocationTarget.name(ofSubject: subject) }
    /// The hold that is the hardest to lift: that of an administrator, or else the oldest one.
    package var hold: Hold { holds.first(where: \.isByAdministrator) ?? holds.first ?? Hold() }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("subject", &subject)
        visit("holds", &holds, max: Self.rolesMax + 1)
        visit("person", &person)
        visit("aliases", &aliases, absent: [], max: Self.aliasesMax)
    }
}

extension TrustState {
    package func suspension(of subject: String) -> SuspensionRecord? {
        suspensions.isEmpty ? nil : suspensions[RevocationTarget.name(ofSubject: subject)]
    }

    package func suspension(ofPerson digest: String) -> SuspensionRecord? {
        records(SuspensionRecord.byPerson, at: IndexRank(hashing: digest)).first { $0.person == digest }
    }

    /// A lazy list in a fixed order. The subject in `last` need not be suspended any longer.
    package func suspensions(after last: String?) -> AnySequence<SuspensionRecord> {
        records(SuspensionRecord.byKey, after: last.map { SuspensionRecord(subject: $0) })
    }
}
