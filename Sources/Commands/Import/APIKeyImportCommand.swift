import ArgumentParser
import Bodies
import Intake
import JOSE
import Tokens
import TrustStore

/// `credence token import`.
struct APIKeyImportCommand: Verb {
    static let configuration = CommandConfiguration(
        commandName: "import", abstract: "Import API keys that another system issued, by their hashes.",
        discussion: """
            The file is JSON Lines, or CSV with a header. Each key needs subject, and sha256 or sha512: the hash of the whole key, \
            in hexadecimal or base64. It can have name, scopes, audience, expires_at, last_four and metadata.

            The whole file is checked before anything is imported. Running the command again is safe, and revoked keys stay revoked.

            Example:
              credence token import keys.csv --audience api.example \\
                --dry-run --sample < one.key
            """)

    @Argument(help: "The file, or - to read standard input.", completion: .file()) var file: String
    @Option(
        name: [.customLong("scope"), .customLong("scopes")], help: "Scopes of the keys that have none in the file.")
    var scopes: [String] = []
    @Option(help: "Audience of the keys that have none in the file. Can be repeated.") var audience: [String] = []
    @Option(help: "Give the keys to this role, so that its holders can manage them.") var role: String?
    @Flag(help: "Correct stored keys that differ from the file. Columns that the file lacks stay unchanged.")
    var update: Bool = false
    @Flag(
        help:
            "Like --update, and confirm that the file is the latest export. It can then give a key more access, and its secrets permanently replace the imported ones."
    )
    var latest: Bool = false
    @Flag(help: "Show how the first rows were read and what would happen, and change nothing.") var dryRun: Bool = false
    @Flag(help: "Read one real key from standard input, and stop unless the file has its hash.") var sample: Bool =
        false
    @OptionGroup var connection: ConnectionOptions

    private typealias Counts = Body<APIKeyImportResultFields>

    /// What the member reported for all batches of a file.
    private struct ImportResult {
        let total: Counts
        /// Only this response tells whether the import is in effect everywhere.
        let lastResponse: Counts
    }

    private static let fileBytesMax: Int = 1 << 30
    private static let batchCountMax: Int = 5_000
    private static let sampleBytesMax: Int = 4_096

    private var updates: Bool { update || latest }
    private var fileName: String { StreamArgument.name(ofInput: file) }

    func perform() async throws(CommandFailure) {
        guard !sample || !StreamArgument.isStandardInput(file) else {
            throw .usage("--sample reads standard input, so the keys must be in a file")
        }
        let remote: Remote = try connection.remote()
        let secondsMax = try await keyLifetimeSecondsMax(at: remote)
        let keys: APIKeyBatches = try read(secondsMax: secondsMax, now: await Moment.now(for: "now", at: connection))
        guard keys.count > 0 else { throw .usage("\(fileName) contains no keys") }
        try await checkLifetimes(of: keys, at: remote)
        if dryRun { show(keys.preview) }
        if sample { try checkSample(among: keys) }
        warnAboutLikelyMistakes(in: keys)
        // The member may reject a later batch because of what it stores, so all batches are rehearsed first.
        let needsRehearsal: Bool = updates || role != nil || keys.hasRotatedKeys
        if needsRehearsal, !dryRun { try requireApplicable(try await send(keys, isDryRun: true, to: remote).total) }
        let result: ImportResult = try await send(keys, isDryRun: dryRun, to: remote)
        try report(result, of: keys)
        try requireApplicable(result.total)
    }

    private func requireApplicable(_ counts: Counts) throws(CommandFailure) {
        func refusal(_ cause: String, count: Int64) -> CommandFailure {
            let lines: [String] = (counts.differences ?? []).prefix(Int(count)).map { "\n  " + Table.printable($0) }
            return .refused("nothing was imported, because \(cause):" + lines.joined())
        }
        if let count: Int64 = counts.unappliedSecrets {
            throw refusal("the secrets of \(PlanText.counted(count, "key")) cannot be applied", count: count)
        }
        guard update, !latest, let count: Int64 = counts.gainingAccess else { return }
        throw refusal(
            "\(PlanText.counted(count, "key")) would gain access that an edit may have removed (if the file is current, pass --latest)",
            count: count)
    }

    private func keyLifetimeSecondsMax(at remote: Remote) async throws(CommandFailure) -> Int64 {
        let settings: JSON
        do throws(CommandFailure) {
            settings = try await remote.get(ConfigCommand.path)
        } catch {
            // The member names the read scope, which is enough only for this first request.
            guard error.code == .missingScope else { throw error }
            throw .refused(
                "not authorized: an import requires the admin scope; an administrator can import keys for a role with --role"
            )
        }
        return settings[ClusterSetting.apiKeySecondsMax.rawValue]?.integerValue ?? 0
    }

    /// Only the member knows whether a key that exceeds the limit is stored already.
    private func checkLifetimes(of keys: APIKeyBatches, at remote: Remote) async throws(CommandFailure) {
        guard let flaw: APIKeyFile.Flaw = keys.excessiveLifetime else { return }
        do throws(CommandFailure) {
            _ = try await send(keys, isDryRun: true, to: remote)
        } catch {
            throw error.code == .lifetimeExceeded ? failure(flaw) : error
        }
    }

    private func failure(_ flaw: APIKeyFile.Flaw) -> CommandFailure {
        .usage("line \(flaw.line) of \(fileName): \(flaw.message); nothing was imported")
    }

    private func warnAboutLikelyMistakes(in keys: APIKeyBatches) {
        if let line = keys.possiblyDamagedLine {
            Terminal.error(
                "WARNING: line \(line) of \(fileName) has a replacement character (U+FFFD) in its subject or audience. If the export damaged the text, export it in UTF-8, and import again with --update."
            )
        }
        if let line = keys.possiblyEscapedLine {
            Terminal.error(
                "WARNING: line \(line) of \(fileName) has a backslash, which is imported literally. If the database added it as an escape, export with `psql --csv` or `mysql --raw`, and import again with --update."
            )
        }
        if keys.hasWildcard {
            Terminal.error("WARNING: a scope contains *, which is not a wildcard in Credence. List the scopes instead.")
        }
        if keys.countWithoutScopes > 0, !updates {
            Terminal.error(
                "WARNING: \(keys.countWithoutScopes) of the keys have no scopes. Pass --scope to give them some.")
        }
    }

    private func report(_ result: ImportResult, of keys: APIKeyBatches) throws(CommandFailure) {
        let counts = result.total
        var shown: Counts = counts
        shown.differences = nil
        let possiblyReplaced: [String] = keys.lacking(among: Set(counts.possiblyReplaced ?? []).sorted())
        shown.possiblyReplaced = possiblyReplaced.isEmpty ? nil : possiblyReplaced
        connection.format.show(shown.json)
        for line in (counts.differences ?? []).dropFirst(Int(counts.unappliedSecrets ?? 0)) {
            Terminal.error("  " + Table.printable(line))
        }
        if let count = counts.different, counts.unappliedSecrets == nil {
            Terminal.error(
                "WARNING: \(count) of the stored keys differ from the file, and were left unchanged. Pass \(counts.gainingAccess == nil ? "--update" : "--latest") to correct them."
            )
        }
        if !possiblyReplaced.isEmpty {
            Terminal.error(
                "WARNING: the keys in possibly_replaced keep working. They are not in the file, but have the subject of a rotated key that is. If version 0.6.0 imported that key, they may be its earlier secrets. Check each with `credence token show ID`, and revoke only those."
            )
        }
        try result.lastResponse.effect.requireEverywhere("correction")
        if dryRun {
            Terminal.error(
                "This was a dry run, so nothing was imported."
                    + (sample ? "" : " Add --sample to check the hashes with a real key."))
        }
    }

    private func read(secondsMax: Int64, now: Int64) throws(CommandFailure) -> APIKeyBatches {
        var defaults = JSONObject()
        if !scopes.isEmpty { defaults["scopes"] = .strings(ClientCommand.names(scopes)) }
        if !audience.isEmpty { defaults["audience"] = .strings(audience) }
        var keys = APIKeyFile(defaults: defaults, secondsMax: secondsMax, now: now)
        var byteCount: Int = 0
        do throws(CommandFailure) {
            try StreamArgument.read(file) { (piece) throws(CommandFailure) in
                byteCount += piece.count
                guard byteCount <= Self.fileBytesMax else { throw .usage("\(fileName) is larger than 1 GiB; split it") }
                do throws(APIKeyFile.Flaw) { try keys.read(piece) } catch { throw failure(error) }
            }
        } catch {
            // An error before the first byte means that the file is unreadable. That has exit code 1, because it is not
            // a usage error.
            throw byteCount == 0 ? .refused(error.message) : error
        }
        do throws(APIKeyFile.Flaw) { return try keys.finish() } catch { throw failure(error) }
    }

    private func show(_ keys: [ImportAPIKeys.Key]) {
        Terminal.error("The first rows were read as:")
        for key in keys {
            var fields: JSONObject = [
                "subject": .string(key.subject), "name": .string(key.name), "scopes": .strings(key.scopes),
                "audience": .strings(key.audiences), "expires_at": .string(TokenCommand.expiry(key.expiresAt)),
            ]
            fields["metadata"] = key.secret.metadata.flatMap { try? JSON(trusting: $0) }
            Terminal.error("  " + Table.cell(.object(fields)))
        }
    }

    private func checkSample(among keys: APIKeyBatches) throws(CommandFailure) {
        if Terminal.isInputTerminal { Terminal.error("Paste one key, and press Enter and Ctrl-D.") }
        let key: String = PlainText.trimmed(try TextFile.read("-", bytesMax: Self.sampleBytesMax))
        if !key.isEmpty, let line: Int = keys.line(ofKey: key) {
            return Terminal.error("The sample key has the hash on line \(line).")
        }
        // Some systems hash only the part of a key that follows a separator.
        for position in key.indices where "|_.:- ".contains(key[position]) {
            guard let line: Int = keys.line(ofKey: String(key[position...].dropFirst())) else { continue }
            throw .refused(
                "line \(line) has the hash of only the part of the key after \"\(key[position])\", so nothing was imported; make your service send only that part, and use it as the sample"
            )
        }
        throw .refused(
            "no row has the hash of the sample key, so nothing was imported; hashes with a salt or a secret cannot be imported"
        )
    }

    private func send(_ all: APIKeyBatches, isDryRun: Bool, to remote: Remote) async throws(CommandFailure)
        -> ImportResult
    {
        var keys: APIKeyBatches = all
        var sentCount: Int = 0
        var batches = PendingBatches<Counts>()
        let progress = Progress(isDryRun ? "checking" : "importing", of: keys.count)
        defer { progress.end() }
        // Rotations and corrections depend on their order.
        let areIndependent: Bool = !keys.hasRotatedKeys && !updates
        while sentCount < keys.count {
            progress.show(batches.doneCount)
            let batch: [JSON] = keys.next(countMax: Self.batchCountMax, bytesMax: APIKeyImportFields.bodyBytesMax / 2)
            sentCount += batch.count
            let isLast: Bool = sentCount == keys.count
            await batches.waitForTurn(isIndependent: areIndependent, isLast: isLast)
            guard batches.failure == nil else { break }
            let request: JSONObject = request(for: batch, isLast: isLast, isDryRun: isDryRun)
            batches.start(keyCount: batch.count) { () async throws(CommandFailure) in
                try await remote.postLong("/1.0/tokens/import", request).decoded(as: APIKeyImportResultFields.self)
            }
        }
        await batches.wait(leaving: 0)
        if var failure: CommandFailure = batches.failure {
            if batches.doneCount > 0, !isDryRun {
                // Two requests can have failed halfway.
                let advice =
                    "at least \(batches.doneCount) of \(keys.count) keys are done; run this command again to continue"
                failure = CommandFailure(status: failure.status, message: "\(failure.message) (\(advice))")
            }
            throw failure
        }
        if batches.hasRepeated, !isDryRun {
            progress.end()
            Terminal.error("NOTE: A request failed and was repeated, so some new keys may count as already stored.")
        }
        var sum = Counts {
            $0.imported = 0
            $0.alreadyStored = 0
            $0.revoked = 0
            $0.expired = 0
        }
        for response in batches.responses { Self.add(response, to: &sum) }
        return ImportResult(total: sum, lastResponse: batches.responses.last ?? sum)
    }

    private func request(for batch: [JSON], isLast: Bool, isDryRun: Bool) -> JSONObject {
        var request: JSONObject = Body<APIKeyImportFields> {
            // Only the last request needs to wait, because log entries take effect in order.
            $0.wait = isLast ? "everywhere" : "committed"
            $0.role = role
            if update { $0.update = true }
            if latest { $0.latest = true }
            if isDryRun { $0.dryRun = true }
        }.object
        request[Body<APIKeyImportFields>.name(of: \.keys)] = .array(batch)
        return request
    }

    /// Adds the counts of one batch. Only one list of differences is kept: the first of those that matter most.
    private static func add(_ part: Counts, to sum: inout Counts) {
        sum.imported += part.imported
        sum.alreadyStored += part.alreadyStored
        sum.revoked += part.revoked
        sum.expired += part.expired
        if let count = part.updated { sum.updated = (sum.updated ?? 0) + count }
        if let count = part.different { sum.different = (sum.different ?? 0) + count }
        let hasFirstGains: Bool = sum.gainingAccess == nil && part.gainingAccess != nil
        let mattersMore: Bool = sum.unappliedSecrets == nil && (hasFirstGains || part.unappliedSecrets != nil)
        if mattersMore || sum.differences == nil { sum.differences = part.differences }
        if let count = part.unappliedSecrets { sum.unappliedSecrets = (sum.unappliedSecrets ?? 0) + count }
        if let ids = part.possiblyReplaced { sum.possiblyReplaced = (sum.possiblyReplaced ?? []) + ids }
        if let count = part.gainingAccess { sum.gainingAccess = (sum.gainingAccess ?? 0) + count }
    }
}
