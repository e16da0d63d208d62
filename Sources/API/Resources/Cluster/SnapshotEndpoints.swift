import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import JOSE
import TrustStore

/// Backups of this member's applied state, streamed (docs/operating/backups.md).
enum SnapshotEndpoints {
    static let contentType = "application/vnd.credence.snapshot"

    static let all: [Endpoint] = [
        .getWaiting("/1.0/snapshot", download) { (exchange) async throws(Problem) in
            try exchange.query.requireOnly(["data_key", "consistency"])
            switch try exchange.query.value("data_key") {
            case nil: return try await BackupDownload(exchange: exchange).backup(sealing: .keystore)
            case "clear"?: return try await BackupDownload(exchange: exchange).backup(sealing: .inClear)
            default: throw .badRequest("data_key must be clear, or be omitted")
            }
        },
        .post("/1.0/snapshot", sealed, reading: BackupRequestFields.self) { (exchange, request) async throws(Problem) in
            try await BackupDownload(exchange: exchange).backup(sealing: .passphrase(SecretBytes(Array(request.passphrase.utf8))))
        },
    ]

    private static let download = EndpointDocument(
        id: "downloadBackup", tag: .cluster, access: .admin, role: .backup, result: .noJSON,
        summary: "Download a backup of this member's applied state. The file contains a format line, a line of JSON, a SQLite database and a SHA-256 checksum. "
            + "Private keys are encrypted with the cluster's encryption key, which is encrypted with the passphrase of this member's keystore",
        query: [.init(name: "data_key", summary: "Set to clear to store the encryption key in plaintext. Anyone who can read the file then has every key of the cluster.")],
        statuses: [200, 409], plainType: contentType)

    private static let sealed = EndpointDocument(
        id: "downloadBackupWithPassphrase", tag: .cluster, access: .admin, result: .noJSON,
        summary: "Download a backup whose encryption key is protected by a passphrase that you supply", plainType: contentType,
        exceptions: [.effect: "It changes no credential.", .retry: "Each attempt is recorded in the audit log."])
}

/// Streams a backup to the caller.
private struct BackupDownload {
    let exchange: Exchange

    func backup(sealing: BackupSealing) async throws(Problem) -> Answer {
        let protection = BackupAudit.protection(sealing)
        let exchange = try await RoleAccess(exchange: exchange).acting(.backup) { (role, _) throws(CommandRefusal) in try role.checkBackup(protection) }
        let backup: BackupStream
        do throws(BackupFailure) {
            backup = try await exchange.member.backup(sealing: sealing, by: exchange.caller.id)
        } catch .passphraseRequired where exchange.caller.actingRole != nil {
            throw .conflict("a role can only download a backup that is encrypted with the member's own passphrase, and this member's keystore has none; use a member that has one")
        } catch {
            throw Problem(error)
        }
        await BackupAudit.record(backup, sealing: sealing, on: exchange.member, by: exchange.actor)
        // Copying a large state takes long, and the role may have changed meanwhile.
        if exchange.caller.actingRole != nil, exchange.caller.roles(allowing: .backup, in: exchange.member.view.tokens).isEmpty {
            throw Problem(roleRefusal: "the caller's role no longer allows backup")
        }
        let content = ContentStream(byteCount: backup.byteCount) { await backup.next() }
        return Answer(status: .ok, body: .stream(content, contentType: SnapshotEndpoints.contentType))
            .with(.contentDisposition, "attachment; filename=\"credence-\(backup.index).snapshot\"")
    }
}
