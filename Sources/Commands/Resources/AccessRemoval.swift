import Bodies
import Intake
import JOSE
import TrustStore

/// The command line's side of `POST /1.0/access/revoke`. The member decides what to revoke.
///
/// An item is `own` if it belongs to the owner (`holder`). Otherwise it is a descendant, which the owner issued
/// directly or indirectly.
struct AccessRemoval {
    let options: RevocationOptions
    let confirmation: ConfirmationOptions

    /// Enough requests for as many certificates and clients as a cluster can store.
    static let requestsMax = 256
    private static let shownMax = 20
    /// Other users' credentials depend on items of these kinds, so a revocation never removes them. The command
    /// therefore does not suggest `--with-descendants` for them.
    private static let sharedKinds: Set<String> = ["authority", "issuer", "imported_key", "member", "role"]

    /// Revokes an owner's credentials, and returns the last response.
    func revoke(_ request: Body<AccessRevocationRequestFields>) async throws(CommandFailure) -> Body<
        AccessRevocationResultFields
    > {
        try await confirm(request.of, withDescendants: request.withDescendants, since: request.since)
        return try await run(request)
    }

    /// On a terminal, previews the plan of `credence revoke`, and prompts if it ends many keys.
    private func confirm(_ holder: String, withDescendants: Bool, since: Int64? = nil) async throws(CommandFailure) {
        guard confirmation.mayAsk else { return }
        let remote: Remote = try options.connection.remote()
        var plan = Body<RevokeRequestFields>()
        plan.text = holder
        plan.withDescendants = withDescendants
        plan.since = since
        plan.unseen = true
        // The routes of these commands also take the ID of a certificate or a client as the owner.
        let isID: Bool = FingerprintText.whole(holder) != nil || OAuthClientID.isValid(holder)
        if !isID { plan.kind = "owner" }
        let preview: LossPreview = await .atMost(plan, at: remote)
        if preview.needsConfirmation { try await preview.confirm(yes: false, at: remote) }
    }

    /// Repeats the request until the member reports that it is complete.
    ///
    /// - Parameter earlierUndoIDs: The IDs of what this command has revoked before.
    /// - Returns: the last response, with the IDs for an undo from all responses.
    private func run(_ request: Body<AccessRevocationRequestFields>, earlierUndoIDs: [String] = [])
        async throws(CommandFailure) -> Body<AccessRevocationResultFields>
    {
        var undoIDs: [String] = earlierUndoIDs
        var descendantUndoIDs: [String]?
        var loss: Body<CredentialLossFields>?
        var body = request
        body.reason = options.reason
        body.wait = options.wait
        let remote = try options.connection.remote()
        for _ in 0..<Self.requestsMax {
            var response = try await remote.postLong("/1.0/access/revoke", body.object).decoded(
                as: AccessRevocationResultFields.self)
            show(response.revoked, count: response.revokedCount, prefix: "revoked: ")
            undoIDs += response.undoIDs ?? []
            descendantUndoIDs = descendantUndoIDs.joining(response.descendantUndoIDs)
            loss = loss ?? response.ends
            guard response.complete else { continue }
            if !undoIDs.isEmpty { response.undoIDs = undoIDs }
            if let descendantUndoIDs { response.descendantUndoIDs = descendantUndoIDs }
            options.showReversal(
                of: loss, undo: UndoCommands(ids: undoIDs, descendantIDs: descendantUndoIDs),
                withDescendants: request.withDescendants || request.onlyDescendants)
            return response
        }
        throw .refused("new credentials appear as fast as they are revoked; run this command again")
    }

    func requireSupport() async throws(CommandFailure) {
        try await options.connection.remote().requireVersion(
            minor: 3, alternative: "use the credence binary of that version")
    }

    /// Revokes one subject or certificate, and then revokes or lists its descendants.
    func revoke(_ target: Body<RevocationRequestFields>, of holder: String, withDescendants: Bool)
        async throws(CommandFailure)
    {
        if withDescendants { try await requireSupport() }
        if withDescendants || target.subject != nil { try await confirm(holder, withDescendants: withDescendants) }
        let first = try await options.revokeAndShow(target)
        guard withDescendants else {
            options.showReversal(of: nil, undo: UndoCommands(ids: [first.effect.id]))
            try await check(target, of: holder, after: first)
            return try options.checkEffect(first.effect)
        }
        let response = try await run(
            Body {
                $0.of = holder
                $0.onlyDescendants = true
            }, earlierUndoIDs: [first.effect.id])
        try Self.checkSpelling(of: target, among: response.remaining)
        try options.checkEffect(response.effect)
        _ = showWhatRemains(after: response, of: holder)
        for warning in first.warnings ?? [] where !response.warnings.contains(warning) {
            Terminal.error("WARNING: \(Table.printable(warning))")
        }
        try await checkEncoding(of: holder)
    }

    /// Reports what still works after a revocation without descendants.
    private func check(
        _ target: Body<RevocationRequestFields>, of holder: String, after response: Body<RevocationResultFields>
    ) async throws(CommandFailure) {
        for line in PlanText.remainder(response.remainder, warnings: response.warnings) { Terminal.error(line) }
        try await checkEncoding(of: holder)
        // A member of version 0.1.0 has no such list.
        guard let items = try? await Access.of(holder, options.connection.remote()).items else { return }
        // A blocked credential can work again, so it counts as working.
        let working: [Access.Item] = items.filter { $0.state == "works" || $0.blockedBy != nil }
        try Self.checkSpelling(of: target, among: working)
        showDescendants(working.filter { !$0.own }, of: holder, after: response.remainder)
    }

    /// Bytes that are not valid UTF-8 reach the command as U+FFFD. Only a stored credential shows that this was intended.
    func checkEncoding(of holder: String) async throws(CommandFailure) {
        guard holder.unicodeScalars.contains("\u{FFFD}") else { return }
        let storedCount = (try? await Access.of(holder, options.connection.remote()))?.count ?? 0
        guard storedCount == 0 else { return }
        throw .refused(
            "the name is not valid UTF-8, so the intended credentials may still work; set the terminal or script to UTF-8, and revoke again"
        )
    }

    /// Members compare subjects by their bytes, but the same text can have several Unicode normalizations.
    private static func checkSpelling(of target: Body<RevocationRequestFields>, among working: [Access.Item])
        throws(CommandFailure)
    {
        guard let typed = target.subject else { return }
        let hasOtherSpelling = working.contains { item in
            guard let subject = item.subject else { return false }
            return subject == typed && !subject.utf8.elementsEqual(typed.utf8)
        }
        guard hasOtherSpelling else { return }
        throw .refused(
            "tokens whose subject looks the same, but has different Unicode bytes, are still valid; `credence revoke NAME` revokes every stored spelling"
        )
    }

    /// - Returns: true if there was nothing to show.
    func showWhatRemains(after response: Body<AccessRevocationResultFields>, of holder: String) -> Bool {
        let descendants = response.remaining.filter { !$0.own }
        let lines: [String] = PlanText.remainder(response.remainder, warnings: response.warnings)
        for line in lines { Terminal.error(line) }
        showDescendants(descendants, of: holder, after: response.remainder)
        return descendants.isEmpty && lines.isEmpty
    }

    private func showDescendants(_ items: [Access.Item], of holder: String, after remainder: Body<StillWorksFields>) {
        // Members before 0.4.0 do not report what still works.
        if !items.isEmpty, remainder.stillWorks == nil {
            Terminal.error("still valid, and issued by \(Table.printable(holder)) or by a descendant:")
            show(items, count: nil, prefix: "    ")
        }
        if items.contains(where: { !Self.sharedKinds.contains($0.kind) }) {
            Terminal.error("pass --with-descendants to revoke the credentials that this owner issued")
        }
    }

    private func show(_ items: [Access.Item], count: Int64?, prefix: String) {
        for item in items.prefix(Self.shownMax) { Terminal.error(prefix + item.text) }
        let more = (count ?? Int64(items.count)) - Int64(Self.shownMax)
        if more > 0 { Terminal.error("\(prefix)\(more) more; see `credence access list`") }
    }
}
