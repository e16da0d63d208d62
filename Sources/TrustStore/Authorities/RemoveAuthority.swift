import HashTreeCollections
package import Raft

/// Removes a trusted client CA and its CRLs.
package struct RemoveAuthority: AppliedChange, ConditionalChange {
    static let kind = ChangeKind("remove_authority", event: "authority-deleted")
    var facts: ChangeFacts { .removal }

    package var fingerprint = ""
    /// The name under which the CA issues certificates, set only if the CA is revoked. A revocation of that name is
    /// then stored, so that no CA above it accepts its clients after the removal.
    package var name: String?
    package var expectedVersion: LogIndex?

    init() {}

    package init(fingerprint: String, name: String? = nil) {
        self.fingerprint = fingerprint
        self.name = name
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("fingerprint", &fingerprint, .fingerprint, shown: true)
        visit("name", &name, .key, since: 2)
        visit("expected_version", &expectedVersion, since: Self.conditionLevel)
    }

    func repetition(in state: TrustState) -> Repetition {
        Repetition(changes: [RemoveAuthority(fingerprint: fingerprint, name: name)])
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", fingerprint) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        let record = try step.authority(fingerprint)
        try checkVersion(record.version)
        step.forgetLists { $0.authority == fingerprint }
        step.remove(AuthorityRecord.self, fingerprint)
        if let name { try step.putRevocation(of: .formerAuthority(name: name)) }
        return step.done(fingerprint)
    }
}
