import HashTreeCollections
package import Raft

/// Creates a role, or replaces some of its limits. A limit that is nil stays as it is.
package struct PutRole: AppliedChange {
    static let kind = ChangeKind("put_role", event: "role-changed")
    var facts: ChangeFacts {
        let access: ChangeFacts.Access = newID == nil ? .edited(narrows: narrows) : .kept
        return ChangeFacts(access: access, trust: .recorded(.role))
    }
    var recordsTrace: Bool { newID != nil }

    package var name: String = ""
    /// The ID of the role to create. Nil for an update.
    package var newID: String?
    /// An update is refused if the role has another version.
    package var expectedVersion: LogIndex?
    package var allow: [RolePermission]?
    package var subjects: [String]?
    package var scopes: [String]?
    package var audiences: [String]?
    package var projects: [String]?
    package var secondsMax: Int64?

    init() {}

    /// An update that changes nothing until limits are assigned.
    package init(name: String) { self.name = name }

    package init(name: String, newID: String?, limits: RoleLimits) {
        self.name = name
        self.newID = newID
        allow = limits.allow
        subjects = limits.subjects
        scopes = limits.scopes
        audiences = limits.audiences
        projects = limits.projects
        secondsMax = limits.secondsMax
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .roleName, shown: true)
        visit("new_id", &newID, .key, shown: "role_id")
        visit("expected_version", &expectedVersion)
        visit("allow", &allow, shown: true, since: allow?.contains(.clients) == true ? Feature.teamClients.level : 1)
        visit("subjects", &subjects, .rolePatterns, shown: true)
        visit("scopes", &scopes, .roleScopePatterns, shown: true)
        visit("audiences", &audiences, .rolePatterns, shown: true)
        visit("projects", &projects, .rolePatterns, shown: true)
        visit("expires_in_max", &secondsMax, .span, shown: true)
    }

    private func narrows(from before: TrustState, to after: TrustState) -> Bool {
        guard let role = before.role(named: name), let new: RoleLimits = after.roles[role.id]?.limits else {
            return false
        }
        return new.allowsLess(than: role.limits)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("roles", name) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        if let newID {
            var role: RoleRecord = try newRole(withID: newID, in: step)
            role.limits = try limits(replacing: role.limits)
            step.put(role)
        } else {
            let old: RoleRecord = try step.role(named: name, expecting: expectedVersion)
            var role: RoleRecord = old
            role.limits = try limits(replacing: old.limits)
            // An update that changes nothing keeps the role's version.
            if role != old { step.put(role) }
        }
        return step.done(name)
    }

    /// The limits of a role after this change.
    package func limits(replacing old: RoleLimits) throws(CommandRefusal) -> RoleLimits {
        let limits = RoleLimits(
            allow: allow ?? old.allow, subjects: subjects ?? old.subjects, scopes: scopes ?? old.scopes,
            audiences: audiences ?? old.audiences, projects: projects ?? old.projects,
            secondsMax: secondsMax ?? old.secondsMax)
        try limits.check()
        return limits
    }

    private func newRole(withID id: String, in step: Step) throws(CommandRefusal) -> RoleRecord {
        guard step.state.role(named: name) == nil, step.state.roles[id] == nil else {
            throw CommandRefusal(.roleExists, "a role named \(name) already exists")
        }
        if let user: String = Self.user(ofScope: RoleScope.of(name), in: step.state) {
            throw CommandRefusal(
                .roleExists,
                "\(user) already has the scope \(RoleScope.of(name)) and would gain the new role; remove that scope first, or choose another name"
            )
        }
        try step.checkRoom(step.state.roles.count, below: RoleRecord.countMax, "roles")
        return RoleRecord(id: id, name: name, createdAt: step.now, createdBy: step.author, trace: step.trace)
    }

    /// Describes a client or an issuer rule that has the scope, or returns nil if none has it. The first description in
    /// sort order is chosen, so that every member names the same one.
    private static func user(ofScope scope: String, in state: TrustState) -> String? {
        let clients: [String] = state.oauthClients.values.filter { $0.scopes.contains(scope) }.map { "client \($0.id)" }
        let rules: [String] = state.issuers.values.flatMap { issuer in
            issuer.rules.filter { $0.scopes.contains(scope) }.map { "rule \($0.name) of issuer \(issuer.name)" }
        }
        return (clients + rules).min()
    }
}

/// Removes a role, its OAuth clients and its unused enrollment tokens. Its tokens are rejected from then on, and its certificates stay.
package struct RemoveRole: AppliedChange {
    static let kind = ChangeKind("remove_role", event: "role-deleted")
    var facts: ChangeFacts { .removal }

    var name: String = ""
    var expectedVersion: LogIndex?

    init() {}

    package init(name: String, expectedVersion: LogIndex? = nil) {
        self.name = name
        self.expectedVersion = expectedVersion
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("name", &name, .roleName, shown: true)
        visit("expected_version", &expectedVersion)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("roles", name) }

    /// The result's ID is that of the removed role.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let id: String = try step.role(named: name, expecting: expectedVersion).id
        step.remove(RoleRecord.self, id)
        step.removeAll(AddTokenRecord.self) { $0.roleID == id }
        step.removeAll(OAuthClientRecord.self) { $0.roleID == id }
        return step.done(id)
    }
}

extension Step {
    /// Throws if the role does not exist or has another version. A nil version matches any.
    fileprivate func role(named name: String, expecting version: LogIndex?) throws(CommandRefusal) -> RoleRecord {
        guard let role: RoleRecord = state.role(named: name) else {
            throw CommandRefusal(.roleUnknown, "there is no role named \(name)")
        }
        if let version, version != role.version {
            throw CommandRefusal(.roleChanged, "ETag doesn't match: \(role.version.rawValue) vs \(version.rawValue)")
        }
        return role
    }
}
