import Cluster
import Intake
import JOSE
import Notation

/// What a backup is, in words.
enum BackupText {
    static func summary(_ backup: Backup, now: Int64) -> JSON {
        let counted = [
            ("members", "members"), ("certificates", "certificates"), ("authorities", "authorities"), ("signing keys", "signing_keys"),
            ("imported keys", "imported_keys"), ("named tokens", "named_tokens"), ("revoked tokens", "revoked_tokens"),
            ("other revocations", "broad_revocations"),
        ]
        return .object(
            JSONObject(
                [
                    ("cluster", .string("\(backup.clusterName) (\(backup.clusterID))")), ("created by", .string(backup.memberName)),
                    ("created at", .string("\(RFC3339.text(backup.madeAt)), \(age(of: backup, now: now)) ago")),
                    ("last entry", .integer(Int64(clamping: backup.index))),
                ] + counted.map { ($0.0, JSON.integer(backup.count(of: $0.1))) } + [
                    ("bytes", .integer(Int64(clamping: backup.byteCount))),
                    ("encryption key", .string(backup.holdsKeyInClear ? "PLAINTEXT" : "encrypted with a passphrase")),
                ]))
    }

    static func warnings(_ backup: Backup, file: String) -> [String] {
        var warnings: [String] = []
        if backup.holdsKeyInClear {
            warnings.append("WARNING: the encryption key in \(file) is stored in plaintext; anyone who can read the file has all of the cluster's keys")
        }
        if !backup.isCurrent {
            warnings.append("WARNING: the member could not confirm that it was up to date when it created this backup; recent changes may be missing")
        }
        return warnings
    }

    /// The two largest units.
    static func age(of backup: Backup, now: Int64) -> String {
        DurationText.text(now - backup.madeAt, unitsMax: 2)
    }
}
