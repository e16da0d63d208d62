import Bodies
import Crypto
import EventLoop
import Intake
import JOSE
import Notation

/// Turns the argument of `credence revoke` into the text or the secrets of requests.
struct RevocationInput {
    typealias Request = Body<RevokeRequestFields>

    /// What to send.
    struct Requests {
        /// At least one. There are several only if the secrets of a leak are in different batches.
        let all: [Request]
        /// What the search of a leak could not do.
        var warnings: [String] = []
        /// The error to report after the revocation, if the input may have a secret that still works.
        var unfinished: CommandFailure?

        var isLeak: Bool { all[0].secrets != nil }
    }

    static let remainder: CommandFailure = .refused(
        "a secret may still work; deal with the warnings above, or pass --accept-remaining")
    private static let nameBytesMax: Int = 1_024

    let remote: Remote
    /// The request with its options.
    let base: Request

    /// The argument is `-` for standard input, the path of a certificate file, or a text for the member to resolve.
    /// This method may send dry runs to decide, but it revokes nothing.
    func requests(for argument: String) async throws(CommandFailure) -> Requests {
        guard !StreamArgument.isStandardInput(argument) else { return try await fromStandardInput() }
        return Requests(all: [try await request(for: argument)])
    }

    private func request(for argument: String) async throws(CommandFailure) -> Request {
        let mayBeCertificate = base.kind == nil || base.kind == "certificate"
        guard mayBeCertificate, PrivateFile.exists(argument),
            let pem = try? FileArgument.client(argument)
        else { return with(text: argument) }
        guard try await remote.plan(with(text: argument)).outcome == .noMatch else {
            throw .refused(
                "this is both a certificate file and a name in the cluster, so nothing was revoked; for the file, run `credence revoke - < FILE`"
            )
        }
        if try await hasSecrets(file: argument) {
            throw .refused(
                "this file has secrets besides a certificate, so nothing was revoked. " + advice(forFile: argument))
        }
        var request = with(text: pem)
        // The fingerprint is sent instead of the PEM if the PEM is too long.
        if pem.utf8.count > JWSCompact.bytesMax { request.text = try FileArgument.fingerprint(argument) }
        request.kind = "certificate"
        // `unseen` lets the member accept a certificate that it does not store, such as one from a trusted CA.
        request.unseen = true
        return request
    }

    /// How to revoke the secrets in a file. The command keeps the options that decide what is revoked.
    func advice(forFile path: String) -> String {
        var words: [String] = ["credence revoke -"]
        if base.dryRun { words.append("--dry-run") }
        if base.withDescendants { words.append("--with-descendants") }
        if let since: Int64 = base.since { words.append("--since \(RFC3339.text(since))") }
        words.append("< " + Table.printable(ShellWord.quoted(path)))
        return "To revoke the secrets in this file, run `\(words.joined(separator: " "))`."
    }

    /// A log or a configuration file can contain a certificate, which is then not what the user wants to revoke.
    private func hasSecrets(file path: String) async throws(CommandFailure) -> Bool {
        guard let bytes: [UInt8] = try? FileArgument.read(path, bytesMax: LeakedText.bytesMax) else { return false }
        for batch in LeakBatches.batches(of: LeakedText(PlainText.searchable(bytes), decodedFrom: bytes).candidates) {
            let request = Request { $0.secrets = batch }
            if try await remote.plan(request).outcome != .noMatch { return true }
        }
        return false
    }

    private func fromStandardInput() async throws(CommandFailure) -> Requests {
        let bytes: [UInt8] = try Self.readInput()
        let text: String = PlainText.trimmed(PlainText.visible(PlainText.searchable(bytes)))
        // A job that pipes in a leak may have a terminal that no one watches. Only descendants go beyond its input.
        if base.withDescendants { Terminal.switchInputToTerminal() }
        if let certificate = try? Certificate(der: bytes) {
            return try await requests(forText: certificate.pem, in: [], acceptsName: false)
        }
        if let binary: BinaryInput = BinaryInput.detected(in: bytes) {
            return try await requests(forText: text, in: bytes, beside: binary)
        }
        guard !text.isEmpty else { throw .usage("no token on standard input") }
        return try await requests(forText: text, in: bytes, acceptsName: true)
    }

    /// Secrets in the readable part are always revoked. The command then fails, because the binary part may have more.
    private func requests(forText text: String, in bytes: [UInt8], beside binary: BinaryInput)
        async throws(CommandFailure) -> Requests
    {
        var requests: Requests = try await requests(forText: text, in: bytes, acceptsName: false)
        requests.warnings.append(
            "The command cannot search input that is \(binary.description), so any secrets in that part still work.")
        let advice: String = "unpack any archive and convert each file to text, for example with `\(binary.reader)`"
        guard try await remote.emptyPlan(of: requests.all[0]) == nil else {
            throw .usage("the input is \(binary.description), so nothing was revoked; \(advice)")
        }
        requests.unfinished = .usage("only part of the input was searched; \(advice), and run this command again")
        return requests
    }

    private func requests(forText text: String, in bytes: [UInt8], acceptsName: Bool) async throws(CommandFailure)
        -> Requests
    {
        let leak = LeakedText(text, decodedFrom: bytes)
        let candidates: [String] = leak.all
        let isOneShortLine: Bool = text.utf8.count <= Self.nameBytesMax && !text.contains(where: \.isNewline)
        let hasUnreadableParts: Bool = !LeakBatches.warnings(about: leak).isEmpty
        let mayBeName: Bool = acceptsName && isOneShortLine && !leak.hasPEM && !hasUnreadableParts
        let asText = Requests(all: [with(text: text)])
        let isOneValue = candidates == [text] || (mayBeName && candidates.isEmpty)
        if isOneValue, !hasUnreadableParts { return asText }

        var requests: Requests = try await LeakBatches(remote: remote, base: base).requests(for: leak)
        // If none of the candidates is a secret, the whole text is tried as a name.
        if mayBeName, try await remote.emptyPlan(of: requests.all[0]) != nil { return asText }
        if hasUnreadableParts { requests.unfinished = Self.remainder }
        if let warning: String = leak.skippedCertificatesWarning { requests.warnings.append(warning) }
        return requests
    }

    private static func readInput() throws(CommandFailure) -> [UInt8] {
        if Terminal.isInputTerminal { Terminal.error("Paste the text, and press Enter and Ctrl-D.") }
        try StandardInput.claimForData()
        do throws(CommandFailure) {
            return try Terminal.readInput(bytesMax: LeakedText.bytesMax)
        } catch {
            let filter: String = ShellWord.quoted(SuggestedCommands.printable("credence revoke -") + " || true")
            throw .usage(
                "\(error.message), so nothing was revoked; for a larger log, run `split -C 4M --filter=\(filter) FILE`"
            )
        }
    }

    private func with(text: String) -> Request {
        var request: Request = base
        request.text = text
        return request
    }
}
