import Bodies
import EventLoop
import Intake
import JOSE

/// Turns the argument of `credence revoke` into the text or the secrets of a request.
struct RevocationInput {
    typealias Request = Body<RevokeRequestFields>
    /// Below the limit of a request body.
    private static let secretsBytesMax: Int = 900_000
    private static let nameBytesMax: Int = 1_024

    let remote: Remote
    /// The request with its options.
    let base: Request

    /// The argument is `-` for standard input, the path of a certificate file, or a text for the member to resolve.
    /// This method may send dry runs to decide, but it revokes nothing.
    func request(for argument: String) async throws(CommandFailure) -> Request {
        guard !StreamArgument.isStandardInput(argument) else { return try await fromStandardInput() }
        let mayBeCertificate = base.kind == nil || base.kind == "certificate"
        guard mayBeCertificate, PrivateFile.exists(argument),
            let pem = try? FileArgument.client(argument)
        else { return with(text: argument) }
        guard try await remote.plan(with(text: argument)).outcome == .noMatch else {
            throw .refused(
                "this is both a certificate file and a name in the cluster, so nothing was revoked; for the file, run `credence revoke - < FILE`"
            )
        }
        let isOldMember = try await remote.olderVersion(than: 5) != nil
        var request = with(text: pem)
        // The fingerprint is sent instead of the PEM if the member is older than 0.5.0, or if the PEM is too long.
        if isOldMember || pem.utf8.count > JWSCompact.bytesMax { request.text = try FileArgument.fingerprint(argument) }
        request.kind = "certificate"
        // `unseen` lets the member accept a certificate that it does not store, such as one from a trusted CA.
        request.unseen = true
        return request
    }

    private func fromStandardInput() async throws(CommandFailure) -> Request {
        if Terminal.isInputTerminal { Terminal.error("Paste the text, and press Enter and Ctrl-D.") }
        let bytes: [UInt8] = try Terminal.readInput(bytesMax: LeakedText.bytesMax)
        let text: String = PlainText.trimmed(PlainText.visible(PlainText.of(bytes)))
        guard !text.isEmpty else { throw .usage("no token on standard input") }
        let candidates: [String] = LeakedText.candidates(in: text) + LeakedText.certificates(in: text)
        let mayBeName: Bool = text.utf8.count <= Self.nameBytesMax && !text.contains(where: \.isNewline)
        let isOneValue = candidates == [text] || (mayBeName && candidates.isEmpty)
        if isOneValue { return with(text: text) }
        guard candidates.count <= RevokeRequestFields.secretsMax,
            JSON.strings(candidates).encoded().count <= Self.secretsBytesMax
        else {
            throw .usage(
                "the input has \(candidates.count) strings that could be secrets, which is too many for one plan, so nothing was revoked; split it into smaller parts"
            )
        }
        // A member before 0.5.0 takes only one text per request.
        let lookup = SeparateSecretLookup(remote: remote, base: base)
        if try await remote.olderVersion(than: 5) != nil, let secrets = try await lookup.find(candidates, in: text) {
            if secrets.count == 1 { return with(text: secrets[0]) }
            if secrets.isEmpty, mayBeName { return with(text: text) }
        }
        try await remote.requireVersion(minor: 5, alternative: "pass one secret at a time, without other text")
        var request: Request = base
        request.secrets = candidates
        // If none of the candidates is a secret, the whole text is tried as a name.
        if mayBeName, try await remote.plan(request).outcome == .noMatch { return with(text: text) }
        return request
    }

    private func with(text: String) -> Request {
        var request: Request = base
        request.text = text
        return request
    }
}
