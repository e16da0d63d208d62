import Bodies
import JOSE

/// A certificate file whose renewal a restore has lost. Its fingerprint alone does not lead to its trust store entry.
struct LostRenewal {
    let entryFingerprint: String
    private let fingerprint: String

    /// Nil for any other certificate, and with a member before 0.5.0.
    init?(file: String, at remote: Remote) async throws(CommandFailure) {
        func entry(_ text: String) async throws(CommandFailure) -> String? {
            let request = Body<RevokeRequestFields> { ($0.text, $0.kind, $0.dryRun) = (text, "certificate", true) }
            do throws(CommandFailure) {
                return try await remote.postLong(RevokeCredentialCommand.path, request.object).decoded(
                    as: RevokeResultFields.self
                ).matches.first?.id
            } catch {
                guard error.code == .unknownRoute else { throw error }
                return nil
            }
        }
        // A pipe cannot be read again.
        guard !StreamArgument.isInput(file) else { return nil }
        let (fingerprint, pem): (String, String) = (try FileArgument.fingerprint(file), try FileArgument.client(file))
        guard pem.utf8.count <= JWSCompact.bytesMax, try await entry(fingerprint) == nil,
            let found = try await entry(pem)
        else { return nil }
        (self.fingerprint, entryFingerprint) = (fingerprint, found)
    }

    /// Revokes the file's own fingerprint, which a trusted CA could accept. A role can revoke only the entry.
    func revokeFile(reason: String?, at remote: Remote) async throws(CommandFailure) {
        let request = Body<RevocationRequestFields> { ($0.certificate, $0.reason) = (fingerprint, reason) }
        do throws(CommandFailure) { _ = try await remote.post("/1.0/revocations", request.object) } catch {
            guard error.status == .refused else { throw error }
            Terminal.error("WARNING: only the certificate's trust store entry is revoked: \(error.message)")
        }
    }
}
