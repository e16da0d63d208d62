import Raft

/// Notes in the audit log that a backup was downloaded.
package struct RecordBackup: AppliedChange {
    static let kind = ChangeKind("record_backup", event: "cluster-backup-downloaded")
    var facts: ChangeFacts {
        ChangeFacts(access: .kept, trust: keyProtection == .keystore ? .unchanged : .recorded(.backup))
    }

    /// What protects the cluster's encryption key inside the backup.
    package enum KeyProtection: String, Sendable, CaseIterable, FieldValue {
        /// The passphrase of the member's keystore.
        case keystore
        /// A passphrase that the caller chose.
        case passphrase
        /// Nothing: anyone who can read the backup has every key of the cluster.
        case plaintext
    }

    /// The member that served the backup.
    package var memberName = ""
    /// The index of the last log entry that the backup includes.
    package var backupIndex: Int64 = 0
    package var keyProtection = KeyProtection.keystore

    init() {}

    package init(memberName: String, backupIndex: Int64, keyProtection: KeyProtection) {
        self.memberName = memberName
        self.backupIndex = backupIndex
        self.keyProtection = keyProtection
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member_name", &memberName, .memberName, shown: true)
        visit("backup_index", &backupIndex, .range(0...Int64.max), shown: true)
        visit("key_protection", &keyProtection, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("snapshot") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster: ClusterRecord = try step.cluster()
        // A rotation of the data key sets `backupNeededFrom`. A backup that includes the rotation clears it.
        if let needed = cluster.backupNeededFrom, backupIndex >= needed.rawValue {
            cluster.backupNeededFrom = nil
            step.put(cluster)
        }
        return step.done(memberName)
    }
}
