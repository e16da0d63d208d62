/// Who disabled a key or suspended a subject, when and why.
package struct Hold: Sendable, Equatable, Record {
    package var createdAt: Int64 = 0
    package var createdBy: String = ""
    /// Nil for an administrator. A role can lift only its own hold.
    package var roleID: String?
    package var reason: String?

    var isByAdministrator: Bool { roleID == nil }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("role_id", &roleID)
        visit("reason", &reason)
    }
}

extension Step {
    /// A hold in the name of this command's actor.
    func hold(reason: String?) -> Hold { Hold(createdAt: now, createdBy: author, roleID: roleID, reason: reason) }
}
