import HashTreeCollections
package import Raft

/// A named set of administrative permissions. A caller holds it through the scope `role:NAME`.
package struct RoleRecord: Sendable, Equatable {
    package static let countMax: Int = 1_024
    package static let nameBytesMax: Int = 64
    package static let idByteCount: Int = 16

    /// Random. Tokens and records refer to a role by its ID, so a later role with the same name inherits nothing.
    package var id: String = ""
    package var name: String = ""
    package var limits = RoleLimits()
    package var createdAt: Int64 = 0
    package var createdBy: String = ""
    package var trace = IssuanceTrace()
    /// The log entry that last changed the role.
    package var version: LogIndex = .zero

    package var scope: String { RoleScope.of(name) }

    package func allows(_ permission: RolePermission) -> Bool { limits.allow.contains(permission) }

    package static func isValidName(_ name: String) -> Bool {
        func isAlphanumeric(_ byte: UInt8) -> Bool {
            (UInt8(ascii: "a")...UInt8(ascii: "z")).contains(byte)
                || (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte)
        }
        guard let first: UInt8 = name.utf8.first, name.utf8.count <= nameBytesMax else { return false }
        return isAlphanumeric(first) && name.utf8.allSatisfy { isAlphanumeric($0) || "._-".utf8.contains($0) }
    }
}

extension RoleRecord: TableRow {
    static let collection = StateCollection("roles")
    static var table: WritableKeyPath<TrustState, TreeDictionary<String, RoleRecord>>? { \.roles }
    var key: String { id }

    mutating func willBeStored(by index: LogIndex) { version = index }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id)
        visit("name", &name)
        limits.fields(&visit)
        visit("created_at", &createdAt)
        visit("created_by", &createdBy)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("version", &version)
    }
}

extension TrustState {
    package func role(named name: String) -> RoleRecord? { roles.values.first { $0.name == name } }

    func role(withID id: String) throws(CommandRefusal) -> RoleRecord {
        guard let role: RoleRecord = roles[id] else { throw CommandRefusal(.roleUnknown) }
        return role
    }
}

extension Rule<String> {
    static var roleName: Self {
        Self { (name, field) throws(CommandRefusal) in
            guard RoleRecord.isValidName(name) else {
                throw .invalid(
                    field,
                    "must be 1 to \(RoleRecord.nameBytesMax) lowercase letters, digits, dots, underscores or hyphens, and begin with a letter or digit"
                )
            }
        }
    }
}
