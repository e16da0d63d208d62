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
              credence revoke customer/42 --with-descendants --since 2d
            """)

    @Argument(
        help:
            "A secret, a subject, a certificate file, or the name, ID, hash or fingerprint of a credential, key or issuer. Use - to search up to 4 MiB of standard input for secrets.",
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
    @Flag(help: "With --with-descendants or a leak, succeed even if the command names something that may still work.")
    var acceptRemaining: Bool =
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
    @OptionGroup var confirmation: ConfirmationOptions
    @OptionGroup var connection: ConnectionOptions

    /// Enough requests for as many certificates and clients as a cluster can store.
    private static let requestsMax: Int = 256

    private typealias Request = Body<RevokeRequestFields>
    private typealias Plan = Body<RevokeResultFields>

    func perform() async throws(CommandFailure) {
        guard since == nil || withDescendants else { throw .usage("--since requires --with-descendants") }
        guard wait == nil || wait == "everywhere" else {
            throw .usage("this command always waits for every member; omit --wait")
        }
        // Bytes that are not valid UTF-8 arrive as U+FFFD. Without --unseen, a stored match shows that this was intended.
        guard !unseen || !text.unicodeScalars.contains("\u{FFFD}") else {
            throw .refused("the name is not valid UTF-8, so nothing was revoked; set the terminal or script to UTF-8")
        }
        let remote: Remote = try connection.remote()
        var request = Request {
            $0.withDescendants = withDescendants
            $0.unseen = unseen
            $0.dryRun = dryRun
            $0.kind = kind
            $0.reason = reason
        }
        request.since = try await Moment.since(since, at: connection)
        let requests: RevocationInput.Requests = try await RevocationInput(remote: remote, base: request)
            .requests(for: text)
        for warning in requests.warnings { Terminal.error("WARNING: \(Table.printable(warning))") }
        defer { if requests.isLeak { Terminal.error(Self.limitOfSearch) } }
        let result: Plan = try await carryOut(requests, remote)
        guard !acceptRemaining else { return }
        if let failure: CommandFailure = requests.unfinished { throw failure }
        if StreamArgument.isStandardInput(text), result.unrevokedCount != nil { throw RevocationInput.remainder }
    }

    private func carryOut(_ requests: RevocationInput.Requests, _ remote: Remote) async throws(CommandFailure) -> Plan {
        guard !dryRun else {
            let plan: Plan = try await plan(requests, remote)
            showStops(of: plan)
            if let text: String = LossPreview(plan.ends).text ?? LossPreview(plan.ends).permanence {
                Terminal.error(text)
            }
            finish(plan, "This was a dry run, so nothing was revoked.")
            return plan
        }
        let hasShownPlan: Bool = try await confirm(requests, remote)
        var results: [Plan] = []
        var rejections: [CommandFailure] = []
        for request in requests.all {
            do throws(CommandFailure) {
                let first: Plan = try await send(request, remote)
                if !hasShownPlan { showStops(of: first) }
                results.append(try await complete(request, after: first, remote))
            } catch {
                // The other batches of a leak are revoked even if this one is rejected.
                guard error.status == .refused else { throw error }
                rejections.append(error)
            }
        }
        guard let first: CommandFailure = rejections.first else {
            let result: Plan = merged(results, of: requests)
            try conclude(result)
            return result
        }
        var messages: [String] = rejections.map(\.message)
        if !results.isEmpty {
            messages.append("Only part of the input was revoked.")
            var partial: Plan = merged(results, of: requests)
            partial.outcome = .incomplete
            finish(partial, nil)
        }
        throw CommandFailure(status: first.status, message: messages.joined(separator: "\n"), code: first.code)
    }

    private static let limitOfSearch: String =
        "The search can miss a secret, for example one that is encrypted, compressed or split."

    private func plan(_ requests: RevocationInput.Requests, _ remote: Remote) async throws(CommandFailure) -> Plan {
        var plans: [Plan] = []
        for var request in requests.all {
            request.dryRun = true
            plans.append(try await send(request, remote))
        }
        return merged(plans, of: requests)
    }

    /// - Parameter results: At least one.
    private func merged(_ results: [Plan], of requests: RevocationInput.Requests) -> Plan {
        var plan: Plan = results.dropFirst().reduce(results[0]) { $0.merging($1) }
        // A program that reads the result does not see the warnings on standard error.
        if connection.format != .table, !requests.warnings.isEmpty {
            plan.warnings = requests.warnings + (plan.warnings ?? [])
        }
        return plan
    }

    /// On a terminal, prompts if the plan ends many keys. Returns whether it has shown the plan.
    private func confirm(_ requests: RevocationInput.Requests, _ remote: Remote) async throws(CommandFailure) -> Bool {
        guard confirmation.mayAsk else { return false }
        let plan: Plan
        do throws(CommandFailure) {
            plan = try await self.plan(requests, remote)
        } catch {
            let mayHaveRevocableSecrets: Bool = requests.isLeak && error.code == .roleForbids
            guard error.mayAffectOnlyPreview || mayHaveRevocableSecrets else { throw error }
            try await LossPreview.unknown.confirm(yes: false, at: remote)
            return false
        }
        let preview = LossPreview(plan.ends)
        guard preview.needsConfirmation else { return false }
        showStops(of: plan)
        try await preview.confirm(yes: false, at: remote)
        return true
    }

    /// One request may revoke only part of a plan. This repeats the request for each match until that match is revoked.
    ///
    /// - Returns: The last response, with the first one's counts and the IDs for an undo from all responses.
    private func complete(_ request: Request, after first: Plan, _ remote: Remote) async throws(CommandFailure) -> Plan
    {
        guard first.outcome == .incomplete else { return first }
        var last: Plan = first
        var undoIDs: [String] = first.undoIDs ?? []
        var descendantUndoIDs: [String]? = first.descendantUndoIDs
        for match in first.matches {
            let next = Self.narrowed(request, to: match)
            for _ in 0..<Self.requestsMax {
                last = try await remote.revoke(next)
                undoIDs += last.undoIDs ?? []
                descendantUndoIDs = descendantUndoIDs.joining(last.descendantUndoIDs)
                if last.outcome == .revoked { break }
            }
            if last.outcome != .revoked { break }
        }
        if !undoIDs.isEmpty { last.undoIDs = undoIDs }
        last.ends = first.ends
        last.unrevokedCount = first.unrevokedCount
        if let descendantUndoIDs { last.descendantUndoIDs = descendantUndoIDs }
        return last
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
    private func conclude(_ result: Plan) throws(CommandFailure) {
        var conclusion: String?
        defer { finish(result, conclusion) }
        let undo = UndoCommands(ids: result.undoIDs ?? [], descendantIDs: result.descendantUndoIDs ?? [])
        let reversal: [String] = PlanText.reversal(of: result.ends, undo: undo, withDescendants: withDescendants)
        for line in reversal where connection.format == .table { Terminal.error(line) }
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
        if plan.outcome == .noMatch, !StreamArgument.isStandardInput(text), PrivateFile.exists(text) {
            var options: Request = request
            options.dryRun = dryRun
            let advice: String = RevocationInput(remote: remote, base: options).advice(forFile: text)
            throw .notFound("No credential has this name, so nothing was revoked. " + advice)
        }
        let message: String = Table.cell(plan[\.message])
        throw plan.outcome == .noMatch ? .notFound(message) : .refused(message)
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
            Terminal.error("\(PlanText.description(of: match))\n    \(SuggestedCommands.printable(choice.command))")
        }
        for name in plan.nearMatches ?? [] { Terminal.error("Did you mean \(Table.printable(name))?") }
    }

    private func showStops(of plan: Plan) {
        let matches: [String] = plan.matches.map { "Matched: " + PlanText.description(of: $0) }
        show(matches + PlanText.stops(plan.stops, count: plan.stopsCount))
    }

    private func show(_ lines: [String]) {
        if connection.format == .table, !lines.isEmpty { Terminal.out(lines.joined(separator: "\n")) }
    }

    private func finish(_ response: Plan, _ conclusion: String?) {
        if let text = connection.format.text(of: SuggestedCommands.completed(in: response.json)) { Terminal.out(text) }
        let warnings: [String]? = response.warnings?.map(SuggestedCommands.completed)
        show(PlanText.remainder(response.remainder, warnings: warnings) + [conclusion].compactMap(\.self))
    }
}
