import Bodies
import Cluster
import Crypto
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
    /// The fetch from a URL that the request sets.
    var fetch: RevocationListFetch?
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
        let isDryRun: Bool = try exchange.query.flag(dryRun.name) ?? false
        try await exchange.member.readBarrier(timeout: exchange.conditions.timeout)
        let before: MemberView = exchange.member.view
        if isDryRun { change.exchange = exchange.with(rehearsal: Rehearsal(startingFrom: before)) }
        let answer: Answer = try await work(&change)
        let after: MemberView = change.exchange.newestView
        let effects: [AuthorityWarning] = await change.warnings(from: before.tokens, to: after.tokens)
        return change.adding(effects, to: answer)
    }

    /// Commits the new settings of a CA.
    ///
    /// - Parameter setsURL: Whether they include a CRL URL or the CAs of its server. The URL is then tried immediately.
    mutating func commit(_ settings: any Change, of authority: AuthorityRecord, setsURL: Bool) async throws(Problem) {
        // Nothing is fetched if the settings will be rejected.
        let trial = Rehearsal(startingFrom: exchange.newestView)
        guard setsURL, (try? trial.apply(settings, by: .system, at: exchange.member.time.roughSeconds)) != nil,
            let record: AuthorityRecord = trial.view.state.authorities[authority.fingerprint], record.listURL != nil,
            let issuer: Certificate = trial.view.tokens.certificate(ofAuthority: authority.fingerprint)
        else {
            _ = try await exchange.propose(settings)
            return
        }

        var fetch = RevocationListFetch(of: record, issuer, into: exchange.destination)
        await fetch.downloadComplete()
        if record.listURL != authority.listURL, let error = fetch.error, error.isUnsupportedSource {
            throw .badRequest("the CRL URL cannot be used: \(error)")
        }
        await fetch.downloadDeltas()
        // The CA's clients must not be rejected between the two changes.
        let storesFirst: Bool = trial.view.tokens.authority(issuer.issuerIdentity).policy != .warn
        if storesFirst { await fetch.store(by: .system) }
        _ = try await exchange.propose(settings)
        if !storesFirst { await fetch.store(by: .system) }
        await fetch.note()
        self.fetch = fetch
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
        if let fetch, fetch.error == nil,
            let list = exchange.newestView.tokens.authority(ofCertificate: subjects[0]).currentList
        {
            answer = answer.noting(Notice.fetchedList(entries: list.contents.count - list.keptCount))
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
