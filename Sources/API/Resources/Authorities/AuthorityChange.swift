import Bodies
import Cluster
import HashTreeCollections
import JOSE
import Tokens
import TrustStore

/// One request that changes a trusted CA or its CRL. Its response says whom the change affects.
struct AuthorityChange {
    static let dryRun: EndpointDocument.Parameter = EndpointDocument.Parameter(
        name: "dry_run", schema: .values(["true", "false"]),
        summary: "Set to true to get the response and its warnings without changing anything.")

    /// Its destination is a rehearsal in a dry run.
    private(set) var exchange: Exchange
    /// The fingerprints of the CA certificates that the request names.
    var subjects: [String]
    private var fetch: FirstRevocationListFetch?
    /// The result of an import or a fetch that the request asked for.
    var imported: FetchedRevocationList?
    /// What the request reports in addition to its impact.
    var remarks: [AuthorityWarning] = []

    /// Proxies limit the size of a response's headers.
    private static let noteBytesMax: Int = 2_000

    /// Runs `work` on the cluster, or for a dry run on a copy of its state.
    static func perform(
        on fingerprints: String..., exchange: Exchange, _ work: (inout AuthorityChange) async throws -> Answer
    ) async throws -> Answer {
        var change = AuthorityChange(exchange: exchange, subjects: fingerprints)
        // `POST /1.0/rehearsals` reports the impact of all its steps together.
        guard exchange.rehearsal == nil else { return try await work(&change) }
        let isDryRun: Bool = try isDryRun(exchange)
        try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
        let before: MemberView = exchange.member.view
        if isDryRun { change.exchange = exchange.with(rehearsal: Rehearsal(startingFrom: before)) }
        let answer: Answer = try await work(&change)
        let after: MemberView = change.exchange.newestView
        let effects: [AuthorityWarning] = await change.warnings(from: before.tokens, to: after.tokens)
        return change.adding(isDryRun ? effects.map(forDryRun) : effects, to: answer)
    }

    /// A script may import a CRL only if its dry run has no warnings, and a CRL with a narrow scope can reject clients.
    private static func forDryRun(_ effect: AuthorityWarning) -> AuthorityWarning {
        effect.isAboutScope ? AuthorityWarning(effect.text) : effect
    }

    private static func isDryRun(_ exchange: Exchange) throws(Problem) -> Bool {
        guard exchange.query.isGiven(dryRun.name) else { return false }
        guard let isDryRun: Bool = try exchange.query.value(dryRun.name).flatMap(Bool.init) else {
            throw .badRequest("query parameter dry_run must be true or false")
        }
        return isDryRun
    }

    /// Commits a CA's settings.
    ///
    /// - Parameter setsURL: Whether they include a CRL URL or the CAs of its server. The URL is then tried immediately.
    mutating func commit(_ settings: any Change, of fingerprint: String, setsURL: Bool) async throws(Problem) {
        if setsURL { try await beginFetch(for: settings, of: fingerprint) }
        _ = try await exchange.propose(settings)
        await fetch?.finish()
    }

    /// Fetches nothing if the settings will be rejected.
    private mutating func beginFetch(for settings: any Change, of fingerprint: String) async throws(Problem) {
        let trial = Rehearsal(startingFrom: exchange.newestView)
        guard (try? trial.apply(settings, by: .system, at: exchange.member.time.roughSeconds)) != nil,
            let record: AuthorityRecord = trial.view.state.authorities[fingerprint], record.listURL != nil
        else { return }
        fetch = await FirstRevocationListFetch(for: record, into: exchange.destination, by: exchange.member)

        let certificates: [String] = [fingerprint] + trial.view.tokens.keys.authorities.siblings(of: fingerprint)
        let trusted: String? = certificates.first { exchange.newestView.state.authorities[$0] != nil }
        let isNewURL: Bool = exchange.newestView.state.authorities[fingerprint]?.listURL != record.listURL
        if isNewURL, let error: RevocationListFetchError = await fetch?.unsupportedSource(under: trusted) {
            throw .badRequest("the CRL URL cannot be used: \(error)")
        }
        // Under `refuse`, the CA's clients would be rejected between storing the URL and storing the CRL.
        let refuses: Bool = certificates.contains { trial.view.state.authorities[$0]?.overdue == .refuse }
        if refuses, let trusted { await fetch?.store(under: trusted) }
    }

    /// The change is committed by now, so a busy member must not report a failure.
    private func warnings(from before: TokenView, to after: TokenView) async -> [AuthorityWarning] {
        let now: Int64 = exchange.member.time.roughSeconds
        let impact: [AuthorityWarning]? = try? await exchange.offLoop { [subjects] in
            AuthorityImpact(from: before, to: after, at: now, subjects: subjects).allWarnings
        }
        var texts: [String] = []
        if impact == nil {
            texts.append("This member is too busy to check whom the change affects. Run `credence doctor`.")
        }
        let isFailureInStatus: Bool = subjects.contains { after.state.authorities[$0]?.fetchFailure != nil }
        if let error = fetch?.error, !isFailureInStatus { texts.append("The CRL cannot be fetched: \(error).") }
        if let result: FetchedRevocationList = imported ?? fetch?.result { texts += result.warnings }
        return (impact ?? []) + texts.map { AuthorityWarning($0) } + remarks
    }

    private func adding(_ effects: [AuthorityWarning], to original: Answer) -> Answer {
        var answer: Answer = original
        if fetch?.error == nil, let list = fetch?.result.list {
            answer = answer.noting(Notice.fetchedList(entries: list.contents.count))
        }
        if let notes: String = Self.notice(of: effects.filter(\.isNote)) { answer = answer.noting(notes) }
        let warnings: [AuthorityWarning] = effects.filter { !$0.isNote }
        guard !warnings.isEmpty, case .sync(let metadata) = answer.body else { return answer }
        // Only the creation of a CA has no result of its own.
        let creation = Body<AuthorityWarningFields> { $0.warning = warnings.map(\.text).joined(separator: " ") }
        var result: JSONObject = metadata.objectValue ?? creation.object
        if result["warning"] != nil { result["warning"] = creation[\.warning] }
        var impact = Body<AuthorityImpactFields>(warnings)
        // Released CLIs print every unknown field of a CRL as a column.
        if imported != nil { impact.warningKinds = nil }
        for field in impact.object.members { result[field.name] = field.value }
        answer.body = .sync(.object(result))
        return answer
    }

    private static func notice(of notes: [AuthorityWarning]) -> String? {
        var texts: [String] = []
        for note in notes {
            let byteCount: Int = texts.reduce(note.text.utf8.count) { $0 + $1.utf8.count }
            guard byteCount <= noteBytesMax else {
                return (texts + ["`credence doctor` shows further limits."]).joined(separator: " ")
            }
            texts.append(note.text)
        }
        return texts.joined(separator: " ").unlessEmpty
    }
}

extension Body<AuthorityImpactFields> {
    init(_ warnings: [AuthorityWarning]) {
        self.init {
            $0.warnings = warnings.map(\.text).unlessEmpty
            $0.warningKinds = warnings.map { $0.problem?.rawValue ?? "other" }.unlessEmpty
        }
    }
}
