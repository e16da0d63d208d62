import Cluster
import Health
import Notation
import Raft
import TrustStore

/// The doctor's checks of what a restore or a recovery has left behind.
enum RecoveryFindings {
    static func all(of member: Member) -> [Finding] {
        let running: [PreviousMember] = member.previousMembers
        let silent: [String] = member.awaitedVerifiers.map(\.name).filter { name in
            !running.contains { $0.name == name }
        }
        let separated: [SecondClusterMember] = member.view.state.secondClusterMembers
        var findings: [Finding] = secondCluster(separated)
        let hasNewAuthority: Bool = member.view.state.cluster?.hasReplacedAuthoritySinceRebuild ?? false
        findings += running.map { other in
            if hasNewAuthority, other.isVerifier, !other.isSuperseded { return stranded(other.name, isRunning: true) }
            return previous(other, isInSecondCluster: separated.contains { $0.name == other.name })
        }
        findings += silent.map { hasNewAuthority ? stranded($0, isRunning: false) : notFollowed($0) }
        if let copy = member.laterCopy { findings.append(laterCopy(copy)) }
        findings += unconfirmed(in: member.view.state) + kept(member.keptExports)
        if member.view.state.settings.stalenessPolicy == .refuse {
            findings += serving(member.view.state.servingRemovedMembers)
        }
        if member.isTestCopy { findings.append(testCopy) }
        return findings
    }

    static func secondCluster(_ members: [SecondClusterMember]) -> [Finding] {
        guard !members.isEmpty else { return [] }
        return [
            Finding(
                check: StateCheck.secondCluster, outcome: .failure,
                detail: "a second cluster with the same keys was found running on \(members.listed), "
                    + "and may accept tokens that are revoked here",
                advice: "choose the cluster that continues, stop every member of the other one and keep its data, "
                    + "and run `credence cluster declare-gone --all`; the other one may have revocations to keep",
                alarm: "two-clusters-are-running")
        ]
    }

    private static func laterCopy(_ member: SecondClusterMember) -> Finding {
        Finding(
            check: StateCheck.secondCluster, outcome: .warning,
            detail: "a restored or recovered copy of this cluster was running on \([member].listed) "
                + "in the last few minutes, and revocations do not reach it",
            advice: "if it replaces this cluster, stop every member here; otherwise stop it, and use --test-copy "
                + "to test a backup; revocations are confirmed again three minutes after it has stopped",
            alarm: "two-clusters-are-running")
    }

    /// Reports a member from before a restore or a recovery that is still running.
    static func previous(_ member: PreviousMember, isInSecondCluster: Bool = false) -> Finding {
        if member.hasLostRevocations {
            return Finding(
                check: StateCheck.previousMember, outcome: .warning,
                detail: "the verifier \(member.name) has revocations that this cluster lacks, and rejects all tokens",
                advice:
                    "read the reason in the verifier's log, and restore again with its audit export; "
                    + "to accept the loss instead, run `credence cluster declare-gone "
                    + "\(ShellWord.quoted(member.name)) --discard-revocations`",
                alarm: "a-verifier-has-lost-revocations")
        }
        if member.needsUpgrade, member.isSuperseded {
            return Finding(
                check: StateCheck.previousMember, outcome: .warning,
                detail:
                    "the verifier \(member.name) is too old to follow the restore or recovery, and rejects all tokens",
                advice: "upgrade it to this member's version", alarm: "a-verifier-has-not-followed")
        }
        if member.needsNewToken, member.isSuperseded {
            return Finding(
                check: StateCheck.previousMember, outcome: .warning,
                detail: "the verifier \(member.name) cannot follow the restore or recovery, and rejects all tokens",
                advice: "stop it, run `credence member wipe` on it, and start it with a new join token",
                alarm: "a-verifier-has-not-followed")
        }
        return Finding(
            check: StateCheck.previousMember, outcome: member.isSuperseded ? .warning : .failure,
            detail: "\(member.name) from before the restore or recovery is running, and "
                + (member.isSuperseded ? "has stopped verifying tokens" : "may accept tokens that are revoked here"),
            advice: advice(forRunning: member, isInSecondCluster: isInSecondCluster),
            alarm: member.isVerifier ? "a-verifier-has-not-followed" : "a-previous-member-is-running")
    }

    private static func advice(forRunning member: PreviousMember, isInSecondCluster: Bool) -> String {
        // A wipe would delete one side before the operator has compared the two.
        if isInSecondCluster, !member.isSuperseded {
            return "stop it and keep its data, unless its cluster is the one that continues"
        }
        guard member.isVerifier else { return "stop it, run `credence member wipe` on it, and join it again" }
        let fallback: String = member.isSuperseded ? "read its log" : "stop it and read its log"
        return "wait for this verifier to follow automatically; if it has not within a minute, \(fallback)"
    }

    private static func notFollowed(_ name: String) -> Finding {
        Finding(
            check: StateCheck.previousMember, outcome: .warning,
            detail: "the verifier \(name) has not followed the restore or recovery",
            advice: "wait for it to follow automatically; if it has not within a minute, restart it with an address of "
                + "this cluster in its option peer; if it must not return, run `credence cluster remove \(ShellWord.quoted(name))`",
            alarm: "a-verifier-has-not-followed")
    }

    private static func stranded(_ name: String, isRunning: Bool) -> Finding {
        Finding(
            check: StateCheck.previousMember, outcome: isRunning ? .failure : .warning,
            detail: "the verifier \(name) cannot follow, because the cluster CA that it trusts was replaced"
                + (isRunning ? "; it is running, and may accept tokens that are revoked here" : ""),
            advice:
                "run 'credence audit export FILE' on it to keep its changes; then stop it, run `credence member wipe` on it, "
                + "and start it with a new join token; if it must not return, run `credence cluster remove \(ShellWord.quoted(name))`",
            alarm: "a-verifier-has-not-followed")
    }

    /// Warns about members from before a restore or a recovery that are not known to have stopped.
    private static func unconfirmed(in state: TrustState) -> [Finding] {
        let records: [RemovedMemberRecord] = state.previousMembers.filter(\.mayBeRunning)
        guard !records.isEmpty else { return [] }
        let names: [String] = records.map(\.name)
        let needsNames: Bool = records.allSatisfy(\.mayServeAlone)
        let arguments: String = needsNames ? names.map { ShellWord.quoted($0) }.joined(separator: " ") : "--all"
        return [
            Finding(
                check: StateCheck.previousMember, outcome: .warning,
                detail:
                    "no revocation is confirmed everywhere, because these previous members may be running: \(names.joined(separator: ", "))",
                advice: "make sure that they are stopped, and run `credence cluster declare-gone \(arguments)`",
                alarm: "a-previous-member-is-running")
        ]
    }

    private static func serving(_ records: [RemovedMemberRecord]) -> [Finding] {
        guard !records.isEmpty else { return [] }
        let names: [String] = records.map(\.name)
        return [
            Finding(
                check: StateCheck.previousMember, outcome: .warning,
                detail: "these removed members may still use staleness_policy=serve, and accept revoked tokens: "
                    + names.joined(separator: ", "),
                advice: "make sure that they are stopped, and run `credence cluster declare-gone "
                    + names.map { ShellWord.quoted($0) }.joined(separator: " ") + "`",
                alarm: "a-removed-member-may-serve")
        ]
    }

    /// Names one of the exports that reach furthest, because a fleet of verifiers keeps the same changes.
    static func kept(_ exports: [String: KeptExport]) -> [Finding] {
        let furthest = exports.max { ($0.value.lastChangeIndex, $1.key) < ($1.value.lastChangeIndex, $0.key) }
        guard let (name, export) = furthest else { return [] }
        let others: [String] = exports.keys.filter { $0 != name }.sorted()
        var detail: String =
            "the verifier \(name) kept changes that this cluster lacks, up to entry \(export.lastChangeIndex), in \(export.path)"
        if !others.isEmpty { detail += "; these verifiers have an export too: \(others.joined(separator: ", "))" }
        return [
            Finding(
                check: StateCheck.keptChanges, outcome: .warning, detail: detail,
                advice: "if the restore left these changes out on purpose, delete the file; otherwise, add it to the "
                    + "backup directory and restore again",
                alarm: "a-verifier-kept-changes")
        ]
    }

    private static let testCopy = Finding(
        check: StateCheck.testCopy, outcome: .warning,
        detail: "this cluster is a test copy, so changes here do not reach the original",
        advice: "do not send production traffic to it", alarm: "the-cluster-is-a-test-copy")
}

extension [SecondClusterMember] {
    /// For example: `m1 (10.0.0.1:8443), m2 (10.0.0.2:8443)`.
    var listed: String { map { "\($0.name) (\($0.addresses.joined(separator: ", ")))" }.joined(separator: ", ") }
}
