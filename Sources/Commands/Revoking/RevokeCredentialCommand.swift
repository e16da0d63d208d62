import ArgumentParser
import Bodies
import EventLoop
import Intake
import JOSE
import Notation
import Tokens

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
            "A secret, a subject, a certificate file, or the name, ID, hash or fingerprint of a credential, key or issuer. Use - to revoke every secret in up to 4 MiB of standard input.",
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
            "Accept the ID of an unnamed token, the fingerprint of a certificate from a trusted CA, or with --kind owner any subject. The cluster does not store these."
    )
    var unseen: Bool = false
    @Option(help: "Reason to store with the revocation.") var reason: String?
    /// Only `everywhere` is accepted, because the command always waits for every member.
    @Option(help: .hidden) var wait: String?
    @OptionGroup var connection: ConnectionOptions

    private typealias Request = Body<RevokeRequestFields>
    private typealias Plan = Body<RevokeResultFields>

    /// What all requests of one revocation achieved.
    private struct Revocation {
        var lastResponse: Plan
        /// The IDs to pass to `credence revoke undo`.
        var undoIDs: [String]
    }

    func perform() async throws(CommandFailure) {
        guard since == nil || withDescendants else { throw .usage("--since requires --with-descendants") }
        guard wait == nil || wait == "everywhere" else {
            throw .usage("this command always waits for every member; omit --wait")
        }
        let remote: Remote = try connection.remote()
        try await remote.requireVersion(
            minor: 4, alternative: "use `credence access revoke` or `credence token revoke`")
        var request = Request {
            $0.withDescendants = withDescendants
            $0.unseen = unseen
            $0.dryRun = dryRun
            $0.kind = kind
            $0.reason = reason
        }
        request.since = try await Moment.since(since, at: connection)
        request = try await RevocationInput(remote: remote, base: request).request(for: text)
        let result: Plan = try await send(request, remote)
        show(
            result.matches.map { "Matched: " + PlanText.description(of: $0) }
                + PlanText.stops(result.stops, count: result.stopsCount))
        guard !dryRun else { return finish(result, "This was a dry run, so nothing was revoked.") }
        try conclude(try await complete(request, after: result, remote))
    }

    /// One request may revoke only part of a plan. This repeats the request for each match until that match is revoked.
    private func complete(_ request: Request, after first: Plan, _ remote: Remote) async throws(CommandFailure)
        -> Revocation
    {
        var revocation = Revocation(lastResponse: first, undoIDs: first.undoIDs ?? [])
        guard first.outcome == .incomplete else { return revocation }
        for match in first.matches {
            let next = Self.narrowed(request, to: match)
            for _ in 0..<AccessRemoval.requestsMax {
                let response = try await remote.revoke(next)
                revocation.lastResponse = response
                revocation.undoIDs += response.undoIDs ?? []
                if response.outcome == .revoked { break }
            }
            if revocation.lastResponse.outcome != .revoked { break }
        }
        return revocation
    }

    /// The text could match something else by now, so the match is named by its ID. Secrets of tokens are sent again,
    /// because they may not be stored.
    private static func narrowed(_ request: Request, to match: Body<CredentialMatchFields>) -> Request {
        var narrowed = request
        let isTokenSecret = match.kind == "token" && match.matchedBy == "secret"
        if !isTokenSecret {
            narrowed.text = match.id
            narrowed.secrets = nil
            narrowed.unseen = true
        }
        narrowed.kind = match.kind
        return narrowed
    }

    /// Prints the result, also when it throws because some access may still work.
    private func conclude(_ revocation: Revocation) throws(CommandFailure) {
        let result = revocation.lastResponse
        var conclusion: String?
        defer { finish(result, conclusion) }
        for line in PlanText.undoing(revocation.undoIDs) where connection.format == .table { Terminal.error(line) }
        guard result.outcome == .revoked else {
            throw .refused("some credentials in the plan still work; run this command again")
        }
        try result.effect.requireEverywhere("revocation")
        guard !withDescendants || acceptRemaining || result.remainder.stillWorksCount == 0 else {
            throw .refused(
                "the revocation is in effect, but related access still works; end it with the listed commands, or pass --accept-remaining"
            )
        }
        conclusion = "Revoked, and in effect on every member."
    }

    /// If the text is unknown or ambiguous, prints the choices and throws.
    private func send(_ request: Request, _ remote: Remote) async throws(CommandFailure) -> Plan {
        var plan: Plan
        do throws(CommandFailure) {
            plan = try await remote.revoke(request)
        } catch {
            // Only a dry run returns the choices as data.
            guard error.status == .refused, error.code == nil, let found = try? await remote.plan(request),
                found.outcome != .planned
            else { throw error }
            plan = found
        }
        guard plan.outcome == .noMatch || plan.outcome == .ambiguous else { return plan }
        showChoices(in: plan)
        throw .refused(Table.cell(plan[\.message]))
    }

    private func showChoices(in plan: Plan) {
        if let text = connection.format.text(of: plan.json) { Terminal.out(text) }
        // A copied command must not lose the options that decide what it revokes.
        var options: [String] = []
        if dryRun { options.append("--dry-run") }
        if withDescendants { options.append("--with-descendants") }
        if let since { options += ["--since", since] }
        // A match by `format` looks like an ID but is not stored, so revoking it requires --unseen.
        for match in plan.matches {
            let choice: Remedy = .revoke(
                match.id, kind: Match.Kind(rawValue: match.kind),
                options: options + (match.matchedBy == "format" ? ["--unseen"] : []))
            Terminal.error("\(PlanText.description(of: match))\n    \(Table.printable(choice.command))")
        }
        for name in plan.nearMatches ?? [] { Terminal.error("Did you mean \(Table.printable(name))?") }
    }

    private func show(_ lines: [String]) {
        if connection.format == .table, !lines.isEmpty { Terminal.out(lines.joined(separator: "\n")) }
    }

    private func finish(_ response: Plan, _ conclusion: String?) {
        if let text = connection.format.text(of: response.json) { Terminal.out(text) }
        show(PlanText.remainder(response.remainder, warnings: response.warnings) + [conclusion].compactMap(\.self))
    }
}
