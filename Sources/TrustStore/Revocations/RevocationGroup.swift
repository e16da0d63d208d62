/// Ties together revocations that one request has made.
///
/// The main revocation of a group is that of an owner's subject, or that of descendants. Undoing it also undoes the
/// group's parts, which are revocations of certificates.
package struct RevocationGroup: Sendable, Equatable {
    /// The proposer chooses it at random. It is not a log index, so that a restore can repeat the group.
    package private(set) var id: String = ""
    package private(set) var isPart: Bool = false
    /// What the same request has ended permanently, in words. An undo reports it.
    package private(set) var permanentLoss: String?

    package init(id: String, permanentLoss: String? = nil) {
        self.id = id
        self.permanentLoss = permanentLoss
    }

    /// The value for a revocation that is undone together with this group's main revocation.
    package var part: RevocationGroup {
        var part = RevocationGroup(id: id)
        part.isPart = true
        return part
    }
}

extension RevocationGroup: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key)
        visit("is_part", &isPart, absent: false)
        visit("permanent_loss", &permanentLoss, .text)
    }
}
