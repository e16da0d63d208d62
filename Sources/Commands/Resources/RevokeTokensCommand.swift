import ArgumentParser
import Bodies
import HTTP
import HTTPTypes
import Intake
import JOSE

extension RevokeCommand {
    struct Tokens: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Revoke many tokens from a file of IDs or key hashes.",
            discussion:
                "If the command is interrupted, it is safe to run it again. Tokens that are already revoked stay revoked."
        )
        @Argument(help: "File with one token ID (jti) or hash of an API key per line.", completion: .file()) var file:
            String
        @Option(
            help:
                "Time by which all of these tokens have expired: a timestamp, a date, or a duration from now. The revocations are deleted at that time. Default: keep them permanently."
        )
        var expiresAt: String?
        @Flag(
            help: "Accept IDs in any format, such as the jti of tokens that were signed elsewhere with an imported key."
        )
        var anyFormat = false
        @OptionGroup var confirmation: ConfirmationOptions
        @OptionGroup var options: RevocationOptions

        private static let fileBytesMax = 256 << 20
        /// The limits on the body size and the number of IDs in one request.
        private static let batchBytesMax = 8_000_000
        private static let batchCountMax = 100_000

        func perform() async throws(CommandFailure) {
            try options.checkWait()
            let ids = try readIDs()
            let now = try await Moment.now(for: expiresAt, at: options.connection)
            var expiry: Int64?
            if let expiresAt { expiry = try Moment.end(of: expiresAt, option: "--expires-at", .future, now: now) }
            if confirmation.mayAsk, ids.count > LossPreview.unconfirmedKeysMax {
                try await options.connection.remote().ask(
                    "Revoke \(ids.count) tokens or API keys? This CANNOT be undone.")
            }
            try await revoke(ids, expiringAt: expiry, at: try options.connection.remote())
        }

        private func readIDs() throws(CommandFailure) -> [String] {
            let text = try TextFile.read(file, bytesMax: Self.fileBytesMax)
            var ids = try TokenIDList.ids(in: text, file: StreamArgument.name(ofInput: file), anyFormat: anyFormat)
            guard !ids.isEmpty else { throw .usage("\(file) contains no token IDs") }
            let foreignCount = ids.count { !TokenIDText.isStandard($0) }
            if foreignCount > 0, !anyFormat {
                Terminal.error(
                    "WARNING: \(foreignCount) of the IDs are not in Credence's format. They match only names or hashes of stored tokens, and tokens that were signed elsewhere."
                )
            }
            // Members store revocations by ID. In any other order, almost every ID would make them rewrite a database
            // page.
            if ids.count > Self.batchCountMax { ids.sort() }
            return ids
        }

        private func revoke(_ ids: [String], expiringAt expiresAt: Int64?, at remote: Remote)
            async throws(CommandFailure)
        {
            let progress = Progress("revoking", of: ids.count)
            var done = 0
            var effect: Body<RevocationEffectFields>?
            var stored: Int = 0
            while done < ids.count {
                let batch = Self.batch(ids[done...])
                var body = Body<RevocationRequestFields> { $0.tokenIDs = batch }
                body.expiresAt = expiresAt
                body.reason = options.reason
                // Only the last batch needs to wait, because log entries take effect in order.
                if done + batch.count == ids.count { body.wait = options.wait }
                let watch = Task { [done] in await Self.watch(remote, progress, from: done, to: done + batch.count) }
                defer { watch.cancel() }
                let response: Body<RevocationResultFields>
                do throws(CommandFailure) {
                    response = try await remote.postLong("/1.0/revocations", body.object).decoded(
                        as: RevocationResultFields.self)
                } catch {
                    guard batch.count < ids.count else { throw error }
                    throw CommandFailure(
                        status: error.status,
                        message:
                            "\(error.message) (the IDs are sent in batches that may not follow the file's order; run this command again with the whole file)"
                    )
                }
                try RevocationCheck.require(response, count: batch.count)
                stored += Int(response.stored ?? 0)
                effect = response.effect
                done += batch.count
                progress.show(done)
            }
            progress.end()
            if let effect { try options.checkEffect(effect) }
            Terminal.error(RevocationCheck.summary(count: ids.count, stored: stored))
        }

        /// Shows the progress of a large request by polling the member's count of revoked tokens. The result is
        /// approximate, because other callers may revoke tokens too.
        private static func watch(_ remote: Remote, _ progress: Progress, from done: Int, to end: Int) async {
            guard progress.isShown, let before = await revokedCount(remote) else { return }
            while !Task.isCancelled {
                try? await Task.sleep(for: .milliseconds(500))
                guard let now = await revokedCount(remote), !Task.isCancelled else { return }
                progress.show(min(done + max(0, now - before), end))
            }
        }

        private static func revokedCount(_ remote: Remote) async -> Int? {
            let name = #"credence_stored{kind="revoked_tokens"} "#
            guard let response = try? await remote.send(ClientRequest(method: .get, target: "/1.0/metrics")) else {
                return nil
            }
            let lines = String(decoding: response.body, as: UTF8.self).split(separator: "\n")
            guard let line = lines.first(where: { $0.hasPrefix(name) }) else { return nil }
            return Int(line.dropFirst(name.count))
        }

        /// Returns the leading IDs that fit into one request.
        private static func batch(_ ids: ArraySlice<String>) -> [String] {
            var bytes = 0
            // Each ID also needs two quotes and a comma.
            return Array(
                ids.prefix(batchCountMax).prefix { id in
                    bytes += id.utf8.count + 3
                    return bytes <= batchBytesMax
                })
        }
    }
}
