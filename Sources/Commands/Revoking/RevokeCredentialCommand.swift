import ArgumentParser
import Bodies
import EventLoop
import Intake
import JOSE
import Notation

/// `credence revoke TEXT`. The member resolves the text and decides what to revoke.
struct RevokeCredentialCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "credential", abstract: "Revoke the credential or owner that a text identifies.",
        discussion: """
            You can omit the word "credential". The command exits with code 0 only if the text matched, and every member rejects what it matched.

            Example:
              credence revoke alice --with-descendants --since 2d
            """)

    @Argument(
        help:
            "A token, a client secret, a subject, a certificate file, or the name, ID or fingerprint of a credential, key or issuer. Use - to read it from standard input.",
        completion: Completion.names("tokens"))
    var text: String
    @Flag(help: "Show the plan and change nothing.") var dryRun: Bool = false
    @Flag(help: "Also revoke everything that the credential issued, at any depth. Fails if related access still works.")
    var withDescendants: Bool = false
    @Option(
        help:
            "With --with-descendants, keep what was issued before this time: a timestamp, a date, or a duration such as 2d."
    )
    var since: String?
    @Flag(help: "With --with-descendants, succeed even if related access still works.") var acceptRemaining: Bool =
        false
    @Option(help: "Match only this kind: owner, token, certificate, client, key, issuer, add_token or join_token.")
    var kind: String?
    @Flag(
        help:
            "Accept the ID of an unnamed token, or the fingerprint of a certificate from a trusted CA. The cluster does not store these."
    )
    var unseen: Bool = false
    @Option(help: "Reason to store with the revocation.") var reason: String?
    @Option(help: .hidden) var wait: String?
    @OptionGroup var connection: ConnectionOptions

    private typealias Request = Body<RevokeRequestFields>
    private typealias Plan = Body<RevokeResultFields>

    static let path: String = "/1.0/revoke"

    func perform() async throws(CommandFailure) {
        guard since == nil || withDescendants else { throw .usage("--since requires --with-descendants") }
        guard wait ?? "everywhere" == "everywhere" else {
            throw .usage("this command always waits for every member; omit --wait")
        }
        let remote: Remote = try connection.remote()
        try await remote.requireVersion(
            minor: 4, alternative: "use `credence access revoke` or `credence token revoke`")
        var (body, plan): (Request, Plan) = try await plan(remote)
        let match: Body<CredentialMatchFields> = try onlyMatch(in: plan)
        show(["Matched: " + PlanText.description(of: match)] + PlanText.stops(plan.stops, count: plan.stopsCount))
        guard !dryRun else { return finish(plan, "This was a dry run, so nothing was revoked.") }

        // The text could match something else by now. A whole token is sent again, because it may not be stored.
        if match.kind != "token" || match.matchedBy != "secret" { (body.text, body.unseen) = (match.id, true) }
        (body.kind, body.dryRun) = (match.kind, false)
        var result: Plan = plan
        for _ in 0..<AccessRemoval.requestsMax where result.outcome != "revoked" {
            result = try await send(body, remote)
        }
        let failure: String? = failure(of: result)
        finish(result, failure == nil ? "Revoked, and in effect on every member." : nil)
        if let failure { throw .refused(failure) }
    }

    /// Returns the request and its plan. A certificate file is replaced with its fingerprint.
    private func plan(_ remote: Remote) async throws(CommandFailure) -> (Request, Plan) {
        var body = Request {
            ($0.withDescendants, $0.unseen, $0.dryRun, $0.kind, $0.reason) = (
                withDescendants, unseen, true, kind, reason
            )
        }
        body.text = try TokenArgument.readAsGiven(text)
        body.since = try await Moment.since(since, at: connection)
        let plan: Plan = try await send(body, remote)
        guard kind ?? "certificate" == "certificate", text != "-", PrivateFile.exists(text),
            let fingerprint = try? FileArgument.fingerprint(text)
        else { return (body, plan) }
        guard plan.outcome == "no_match" else {
            throw .refused(
                "this is both a certificate file and a name in the cluster, so nothing was revoked; for the file, pass its fingerprint \(fingerprint)"
            )
        }
        let lost: LostRenewal? = try await LostRenewal(file: text, at: remote)
        if !dryRun { try await lost?.revokeFile(reason: reason, at: remote) }
        (body.text, body.kind, body.unseen) = (lost?.entryFingerprint ?? fingerprint, "certificate", true)
        return (body, try await send(body, remote))
    }

    private func send(_ request: Request, _ remote: Remote) async throws(CommandFailure) -> Plan {
        try await remote.postLong(Self.path, request.object).decoded(as: RevokeResultFields.self)
    }

    private func onlyMatch(in plan: Plan) throws(CommandFailure) -> Body<CredentialMatchFields> {
        if plan.outcome == "planned", let match = plan.matches.first { return match }
        if let text = connection.format.text(of: plan.json) { Terminal.out(text) }
        // A copied command must not lose the options that decide what it revokes.
        let options: String =
            (dryRun ? " --dry-run" : "") + (withDescendants ? " --with-descendants" : "")
            + (since.map { " --since \(ShellWord.quoted($0))" } ?? "")
        for match in plan.matches {
            let command: String = Table.printable(match.command).replacing(
                " --kind", with: options + " --kind", maxReplacements: 1)
            Terminal.error("\(PlanText.description(of: match))\n    \(command)")
        }
        for name in plan.nearMatches ?? [] { Terminal.error("Did you mean \(Table.printable(name))?") }
        throw .refused(Table.cell(plan[\.message]))
    }

    private func failure(of result: Plan) -> String? {
        guard result.outcome == "revoked" else {
            return "some credentials in the plan still work; run this command again"
        }
        guard result.effect.effectiveEverywhere == true else {
            let names: [String] = (result.effect.members ?? []).filter { $0.reason == "unknown" }.map(\.name)
            return
                "the revocation is committed, but \(names.isEmpty ? "some members" : Table.cell(.strings(names))) may not enforce it yet; check `credence cluster status` and `credence doctor`"
        }
        guard withDescendants, !acceptRemaining, result.remainder.stillWorksCount != 0 else { return nil }
        return
            "the revocation is in effect, but related access still works; end it with the listed commands, or pass --accept-remaining"
    }

    private func show(_ lines: [String]) {
        if connection.format == .table, !lines.isEmpty { Terminal.out(lines.joined(separator: "\n")) }
    }

    private func finish(_ response: Plan, _ conclusion: String?) {
        if let text = connection.format.text(of: response.json) { Terminal.out(text) }
        show(PlanText.remainder(response.remainder, warnings: response.warnings) + [conclusion].compactMap(\.self))
    }
}
