import Logging
import Notation
package import Tokens
package import TrustStore

/// Writes one log line for each token that a member issues. The line never contains the token itself.
package struct IssuanceLog: Sendable {
    let logger: Logger

    package func note(_ token: MintedToken, by actor: TrustStore.Actor) {
        var metadata: Logger.Metadata = [
            "token_id": "\(token.id)", "subject": "\(token.subject)",
            "scopes": "\(token.scopes.joined(separator: " "))", "audience": "\(token.audiences.joined(separator: " "))",
            "expires_at": "\(RFC3339.text(token.expiresAt))", "issued_by": "\(actor.id)", "method": "\(actor.method)",
        ]
        metadata["address"] = actor.address.map { "\($0)" }
        metadata["role"] = actor.role.map { "\($0.name)" }
        logger.info("issued a token", metadata: metadata)
    }
}

extension Member {
    package var issuanceLog: IssuanceLog { IssuanceLog(logger: logger) }

    /// Must succeed before a token that is not stored leaves the member.
    func audit(_ token: MintedToken, by actor: TrustStore.Actor) async throws(MintFailure) {
        guard let entry = token.auditEntry(in: view.tokens) else { return }
        do throws(ProposeError) { try await propose(entry, by: actor) } catch { throw .log(error) }
    }
}
