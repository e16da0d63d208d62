/// Who asked for a change and from where: part of the command, because the log is the audit record.
package struct Actor: Sendable, Equatable {
    /// A token's subject, a certificate's fingerprint, a local user, or a member acting by itself.
    package var id = ""
    /// How the caller proved it: `token`, `certificate`, `unix`, `member`.
    package var method = ""
    /// Where the request came from, when it came over the network.
    package var address: String?
    /// The trace of anything that this caller issues. See `recorded(for:atFeatureLevel:)`.
    package var trace = IssuanceTrace()
    /// Set if the caller is not an administrator and acts through a role.
    package var role: ActingRole?

    package init(id: String, method: String, address: String?, trace: IssuanceTrace = IssuanceTrace()) {
        self.trace = trace
        self.id = id
        self.method = method
        self.address = address
    }
}

extension Actor: Record {
    init() {}

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("id", &id, .text)
        visit("method", &method, .text)
        visit("address", &address, .text)
        visit("trace", &trace, absent: IssuanceTrace())
        visit("role", &role)
    }
}
