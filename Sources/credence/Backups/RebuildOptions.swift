import ArgumentParser
import Bodies
import Cluster
import Commands
import EventLoop
import JOSE
import Notation
import TrustStore

/// The options and the explanation that `snapshot restore` and `member recover` share.
struct RebuildOptions: ParsableArguments {
    @Option(
        help: "File from `credence audit export`, whose later changes are applied. Can be repeated, oldest first.",
        completion: .file())
    var replay: [String] = []
    @Option(
        help: "Also revoke all tokens and API keys issued up to this time: now, 2026-01-31T12:00:00Z or Unix seconds.")
    var revokeIssuedBefore: String?
    @Flag(name: .customLong("keep-api-keys"), help: "With --revoke-issued-before, revoke only JWTs.") var keepsAPIKeys:
        Bool = false

    /// The time of `--revoke-issued-before` in Unix seconds, or nil without that option.
    func cutoff() throws(CommandFailure) -> Int64? {
        guard revokeIssuedBefore != nil || !keepsAPIKeys else {
            throw .usage("--keep-api-keys requires --revoke-issued-before")
        }
        return try RevokeBefore.seconds(revokeIssuedBefore, now: WallClock.nowSeconds())
    }

    func explanation(of plan: RebuildPlan, cutoff: Int64?, keepsRevocations: Bool = false) -> [String] {
        var lines: [String] = []
        if !replay.isEmpty {
            lines.append("\(plan.replayedCount) entries will be replayed, up to entry \(plan.lastIndex).")
        }
        if let count: Int = plan.unauthenticatedCount, count > 0 {
            lines.append("The last \(count) of them are in no authenticated export.")
        }
        lines += Self.list(
            plan.grants,
            "These replayed changes add an administrator or a source of trust, and are not authenticated. Check that they are genuine:"
        )
        lines +=
            plan.review?.explanation(of: plan, keepsRevocations: keepsRevocations, isBrief: Terminal.isErrorTerminal)
            ?? []
        lines.append(lostChangesWarning(of: plan))
        if let dropped = Self.text(of: plan.dropped) { lines.append(dropped) }
        lines += plan.replacedSecrets.compactMap(Self.consequence)
        if !plan.addedServerHosts.isEmpty {
            lines.append(
                "The server certificate is replaced with one that also covers \(Table.printable(plan.addedServerHosts.joined(separator: ", "))). "
                    + "Clients that pin it need the new one.")
        }
        if let cutoff { lines.append(revocationNotice(upTo: cutoff)) }
        if let loss = LossPreview(Body(plan.loss)).text { lines.append(loss) }
        return lines
    }

    private func lostChangesWarning(of plan: RebuildPlan) -> String {
        // The later revocations that are applied again are not lost.
        let repeatsRevocations: Bool = plan.review?.repeated.isEmpty == false
        let changes = repeatsRevocations ? "Any other changes" : "Any changes"
        let advice = replay.isEmpty ? " To keep later changes, pass an audit export with --replay." : ""
        return "\(changes) after \(RFC3339.text(plan.changedAt)) (entry \(plan.lastIndex)) will be LOST. "
            + "Credentials that they created stop working. If a revocation is in none of the files, its credentials will be ACCEPTED AGAIN. "
            + "Unused join and enrollment tokens stop working, except those of ephemeral verifiers."
            + advice
    }

    /// Nil if `--until` drops no stored credential.
    private static func text(of dropped: DroppedCredentials) -> String? {
        let counts: [(count: Int, noun: String)] = [
            (dropped.apiKeyCount, "API key"), (dropped.tokenCount, "stored token"),
            (dropped.certificateCount, "certificate"), (dropped.clientCount, "OAuth client"),
        ]
        let parts: [String] = counts.filter { $0.count > 0 }.map { "\($0.count) \($0.noun)\($0.count == 1 ? "" : "s")" }
        guard !parts.isEmpty else { return nil }
        return
            "These credentials were created or rotated after --until, and STOP WORKING: \(parts.joined(separator: ", "))."
    }

    private func revocationNotice(upTo cutoff: Int64) -> String {
        let revoked = keepsAPIKeys ? "JWTs" : "Tokens and API keys"
        let advice = keepsAPIKeys ? "" : " To revoke only JWTs, add --keep-api-keys."
        return "\(revoked) issued up to \(RFC3339.text(cutoff)) will be revoked. "
            + "Certificates will not, so review the trust store afterwards."
            + advice
    }

    /// Nil if no previous member may be running.
    static func nextStep(after plan: RebuildPlan) -> String? {
        guard !plan.unconfirmedMembers.isEmpty else { return nil }
        return
            "After the start, make sure that the previous voters and replicas have stopped, and run `credence cluster declare-gone --all`. "
            + "Until then, no revocation is confirmed everywhere."
    }

    /// The list is never shortened, because a forged change could hide behind many others.
    private static func list(_ changes: [LoggedChange], _ heading: String) -> [String] {
        guard !changes.isEmpty else { return [] }
        return [heading] + changes.map(\.line)
    }

    /// Nil for join and enrollment tokens, which `lostChangesWarning` already mentions.
    private static func consequence(ofReplacing secret: EncryptedSecret) -> String? {
        let id: String = Table.printable(secret.id)
        return switch secret.kind {
        case .encryptionKey: "The cluster gets a new encryption key. Save a new backup afterwards."
        case .signingKey: "The signing key \(id) is replaced. Tokens that it signed stop working."
        case .nodeSecret: "The secret of `credence auth create-token` is replaced. Its tokens stop working."
        case .importedKey: "The imported key \(id) is removed. Its tokens stop working."
        case .clusterAuthority:
            "A cluster CA is replaced. Give your clients the current one (`credence cluster certificate --authority`). A verifier that does not trust it cannot follow, so export its changes, wipe it and give it a new join token."
        case .serverCertificate:
            "The server certificate is replaced with one from the cluster CA. If you use your own, install it again."
        case .joinToken, .addToken: nil
        }
    }
}

extension LoggedChange {
    var line: String { Table.printable("  \(index)  \(RFC3339.text(time))  \(actor)  \(summary)") }
}
