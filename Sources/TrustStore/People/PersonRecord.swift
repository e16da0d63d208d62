import HashTreeCollections

/// A person who has signed in at an identity provider. The subject is their identity, because addresses change and are reused.
package struct PersonRecord: Sendable, Equatable, TableRow {
    /// Beyond this, the person whose last sign-in is the oldest is forgotten.
    package static let countMax: Int = 100_000
    /// A person is forgotten this long after their last sign-in.
    package static let retentionSeconds: Int64 = 400 * 86_400

    static let collection: StateCollection = StateCollection("people")
    static let indexes: [TableIndex<Self>] = [byAddress, bySignIn]
    static let byAddress: TableIndex<Self> = TableIndex("people by address") {
        $0.email.map { IndexRank(hashing: $0.lowercased()) }
    }
    static let bySignIn: TableIndex<Self> = TableIndex("people by sign-in") { IndexRank($0.signedInAt) }

    package var subject: String = ""
    /// The person may have chosen it, so it identifies no one.
    package var name: String?
    /// Set only if the provider has verified it.
    package var email: String?
    /// What the issuer's rules granted at the last sign-in.
    package var scopes: [String] = []
    /// Accurate to a day. The renewal of a session counts as a sign-in.
    package var signedInAt: Int64 = 0

    init() {}

    package init(subject: String, name: String?, email: String?, scopes: [String], signedInAt: Int64) {
        self.subject = subject
        self.name = name
        self.email = email
        self.scopes = scopes
        self.signedInAt = signedInAt
    }

    var key: String { RevocationTarget.name(ofSubject: subject) }

    /// How lists show the person. A name never appears without the subject, because it could imitate an address.
    package var label: String? { email ?? name.map { "\(subject) (\($0))" } }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("subject", &subject, .text, shown: true)
        visit("name", &name, .text)
        visit("email", &email, .text, shown: true)
        visit("scopes", &scopes, .scopes)
        visit("signed_in_at", &signedInAt, .time)
    }
}

extension TrustState {
    package func person(_ subject: String) -> PersonRecord? {
        let people: TreeDictionary<String, PersonRecord> = self[PersonRecord.self]
        return people.isEmpty ? nil : people[RevocationTarget.name(ofSubject: subject)]
    }

    /// Letter case is ignored. There are several if an address was reused, or if one person signs in at several issuers.
    package func people(withAddress text: String) -> [PersonRecord] {
        let address: String = text.lowercased()
        return records(PersonRecord.byAddress, at: IndexRank(hashing: address)).filter {
            $0.email?.lowercased().utf8.elementsEqual(address.utf8) == true
        }
    }

    /// A lazy list, with the latest sign-in first.
    package func people(after last: PersonRecord?) -> AnySequence<PersonRecord> {
        records(PersonRecord.bySignIn, after: last, isDescending: true)
    }

    package func forgettablePeople(at now: Int64) -> AnySequence<PersonRecord> {
        records(PersonRecord.bySignIn, below: now - PersonRecord.retentionSeconds)
    }

    /// The display name of the actor of a change, if it is a certificate or a person.
    package func name(ofActor id: String) -> String? { certificateEntry(everNamed: id)?.name ?? person(id)?.label }
}
