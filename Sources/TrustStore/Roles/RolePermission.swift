import JOSE

/// One kind of operation that a role can allow. The names are stored and appear in the API, so they never change.
package enum RolePermission: String, Sendable, CaseIterable {
    /// Issue tokens, and list the stored ones that the role issued.
    case tokens
    /// Issue restricted client certificates and enrollment tokens, and list and remove them.
    case certificates
    /// Revoke subjects, and their tokens and certificates.
    case revoke
    /// Read the audit log and lifecycle events.
    case audit
    /// Download backups that are encrypted with the member's own passphrase.
    case backup
    /// Introspect tokens (RFC 7662).
    case introspect
    /// Create OAuth clients, and list, edit, rotate and remove those that the role created.
    case clients

    package static var namesText: String { allCases.map(\.rawValue).joined(separator: ", ") }
}

extension RolePermission: FieldElement {
    static func stored(_ all: [RolePermission]) -> JSON { .strings(all.map(\.rawValue)) }

    static func readAll(_ name: String, max: Int?, from reader: inout JSONObjectReader) throws(JSONFieldError)
        -> [RolePermission]
    {
        let names: [String] = try String.readAll(name, max: max, from: &reader)
        let permissions: [RolePermission] = names.compactMap(RolePermission.init(rawValue:))
        guard permissions.count == names.count else {
            throw reader.error(name, "has a value that this version does not support")
        }
        return permissions
    }
}
