/// Who requested a change, and from where. It is part of the command, because the Raft log is also the audit log.
package struct Actor: Sendable, Equatable {
    /// A token's subject, a certificate's fingerprint, a local user, or a member that acts automatically.
    package var id = ""
    /// How the caller authenticated, such as `token`, `certificate`, `unix` or `member`.
    package var method = ""
    /// The source address, if the request came over the network.
    package var address: String?
    /// The trace of anything that this caller issues. The log keeps it only for a change that stores it.
    package var trace = IssuanceTrace()
    /// Set if the caller is not an administrator and acts through a role.
    package var role: ActingRole?
    /// The same for all entries of one API request. Nil in entries from below feature level 8.
    package var request: String?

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
        visit("request", &request, .key)
    }
}
