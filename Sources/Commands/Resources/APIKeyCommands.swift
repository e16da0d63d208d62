import ArgumentParser
import Bodies
import HTTP
import JOSE
import Notation
import Tokens
import TrustStore

extension TokenCommand {
    struct Rotate: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Give an API key a new secret and print it.",
            discussion: """
                The key keeps its ID, scopes and expiry. Only the new secret is printed to standard output.

                Example:
                  credence token rotate orders-42 --overlap 7d
                """)

        @Argument(help: "Name or ID of the API key.", completion: Completion.names("tokens")) var id: String
        @Option(
            help:
                "How long the previous secret stays valid, in seconds or with a unit (30m, 12h, 7d). Default: it stops working immediately."
        ) var overlap: String?
        @Option(help: "Prefix of the new secret. Default: the current prefix.") var prefix: String?
        @OptionGroup var connection: ConnectionOptions

        func perform() async throws(CommandFailure) {
            var body = Body<APIKeyRotationFields>()
            if let overlap { body.overlapSeconds = try Lifetime.seconds(overlap, option: "--overlap") }
            body.prefix = prefix
            let remote: Remote = try connection.remote()
            guard let key: Body<TokenFields> = try await TokenRevocation.known(id, remote) else {
                throw .refused("no stored token has this name or ID; see `credence token list`")
            }
            let rotated: Body<IssuedTokenFields> = try await remote.post(
                "/1.0/tokens/\(PercentEncoding.encode(key.id))/rotate", body.object
            ).decoded(as: IssuedTokenFields.self)
            if let text: String = connection.format.text(of: rotated.json) { return Terminal.out(text) }
            let previous: String =
                body.overlapSeconds > 0 ? "stays valid for \(Table.printable(overlap ?? ""))" : "has no overlap"
            Terminal.error("id \(Table.printable(rotated.id)); the previous secret \(previous)")
            Terminal.out(rotated.token)
        }
    }

    struct Import: Verb {
        static let configuration = CommandConfiguration(
            abstract: "Import API keys that another system issued, by their hashes.",
            discussion: """
                The file is JSON Lines, or CSV with a header. Each key needs sha256 (the SHA-256 hash of the whole key, \
                in hexadecimal or base64) and subject. It can have name, scopes, audience, expires_at, last_four and metadata.

                The whole file is checked before anything is imported. Running the command again is safe: stored keys \
                stay unchanged, and revoked keys stay revoked.

                Example:
                  credence token import keys.csv --audience api.example
                """)

        @Argument(help: "The file, or - to read standard input.", completion: .file()) var file: String
        @Option(
            name: [.customLong("scope"), .customLong("scopes")], help: "Scopes of the keys that have none in the file.")
        var scopes: [String] = []
        @Option(help: "Audience of the keys that have none in the file. Can be repeated.") var audience: [String] = []
        @OptionGroup var connection: ConnectionOptions

        private static let fileBytesMax: Int = 1 << 30
        private static let batchCountMax: Int = 5_000

        func perform() async throws(CommandFailure) {
            let remote: Remote = try connection.remote()
            let settings: JSON = try await remote.get(ConfigCommand.path)
            guard let secondsMax: Int64 = settings[ClusterSetting.apiKeySecondsMax.rawValue]?.integerValue else {
                throw .refused("this member does not support API keys; upgrade every member to 0.4.0 or later")
            }
            var keys: APIKeyBatches = try read(
                secondsMax: secondsMax, now: await Moment.now(for: "now", at: connection))
            let total: Int = keys.count
            guard total > 0 else { throw .usage("\(StreamArgument.name(ofInput: file)) contains no keys") }
            let progress = Progress("importing", of: total)
            defer { progress.end() }
            var result = Body<APIKeyImportResultFields> {
                ($0.imported, $0.alreadyStored, $0.revoked, $0.expired) = (0, 0, 0, 0)
            }
            var done: Int = 0
            while done < total {
                progress.show(done)
                let batch: [JSON] = keys.next(
                    countMax: Self.batchCountMax, bytesMax: APIKeyImportFields.bodyBytesMax / 2)
                let part: Body<APIKeyImportResultFields> = try await send(batch, after: done, of: total, to: remote)
                result.imported += part.imported
                result.alreadyStored += part.alreadyStored
                result.revoked += part.revoked
                result.expired += part.expired
                done += batch.count
            }
            progress.end()
            connection.format.show(result.json)
        }

        private var defaults: JSONObject {
            var values = JSONObject()
            if !scopes.isEmpty { values["scopes"] = .strings(ClientCommand.names(scopes)) }
            if !audience.isEmpty { values["audience"] = .strings(audience) }
            return values
        }

        private func read(secondsMax: Int64, now: Int64) throws(CommandFailure) -> APIKeyBatches {
            let keys = APIKeyFile(try FileArgument.read(file, bytesMax: Self.fileBytesMax), defaults: defaults)
            do throws(APIKeyFile.Flaw) {
                return try keys.check(secondsMax: secondsMax, now: now)
            } catch {
                let place: String = "line \(error.line) of \(StreamArgument.name(ofInput: file))"
                throw .usage("\(place): \(error.message); nothing was imported")
            }
        }

        private func send(_ batch: [JSON], after done: Int, of total: Int, to remote: Remote)
            async throws(CommandFailure) -> Body<APIKeyImportResultFields>
        {
            // Only the last request needs to wait, because log entries take effect in order.
            var request: JSONObject = Body<APIKeyImportFields> {
                $0.wait = done + batch.count == total ? "everywhere" : "committed"
            }.object
            request[Body<APIKeyImportFields>.name(of: \.keys)] = .array(batch)
            do throws(CommandFailure) {
                return try await remote.postLong("/1.0/tokens/import", request).decoded(
                    as: APIKeyImportResultFields.self)
            } catch {
                guard done > 0 else { throw error }
                throw CommandFailure(
                    status: error.status,
                    message:
                        "\(error.message) (\(done) of \(total) keys are done; run this command again to continue)"
                )
            }
        }
    }
}
