import HashTreeCollections

/// The role through which an actor makes a change. Every member checks the change against it when it applies the change.
package struct ActingRole: Sendable, Equatable {
    package private(set) var id: String = ""
    /// For the audit log, which outlives the role.
    package private(set) var name: String = ""

    package init(_ role: RoleRecord) {
        id = role.id
        name = role.name
    }
}

extension ActingRole: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .key)
        visit("name", &name, .roleName)
    }
}

extension Step {
    /// The ID of the role through which this command is made.
    var roleID: String? { command.actor.role?.id }

    /// Throws unless the role allows the change and has room for it. To make room, this can remove obsolete records.
    ///
    /// The role may have been narrowed or removed since a member accepted the request.
    mutating func check(_ change: any Change, against acting: ActingRole) throws(CommandRefusal) {
        guard let role: RoleRecord = state.roles[acting.id] else {
            throw CommandRefusal(.roleForbids, "role \(acting.name): the role has been removed")
        }
        try role.check(change, in: state, at: now, by: author)
        RoleQuota.makeRoom(for: change, in: &self)
        try RoleQuota.check(change, of: role.id, in: state, at: now)
    }
}
