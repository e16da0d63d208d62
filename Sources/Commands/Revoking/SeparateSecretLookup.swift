import Bodies
import Intake
import JOSE
import Notation

/// Finds the secrets in a text with a member of 0.4.0, which looks up only one string per request.
///
/// Such a member does not recognize the secret of a join or enrollment token. It also does not tell a role that a string
/// is a secret outside that role's limits.
struct SeparateSecretLookup {
    private static let requestsMax: Int = 1_000
    /// The size of the secret of a join token, an enrollment token or an OAuth client, which is written in hexadecimal.
    private static let randomSecretBytes: Int = 32

    let remote: Remote
    /// The request with its options.
    let base: Body<RevokeRequestFields>

    /// Returns one secret for each credential that the member recognizes, or nil if it could have overlooked another.
    func find(_ candidates: [String], in text: String) async throws(CommandFailure) -> [String]? {
        guard candidates.count <= Self.requestsMax, !Self.needsNewerMember(text) else { return nil }
        var secretsByID: [String: String] = [:]
        var unmatched: [String] = []
        for candidate in candidates {
            let matches = try await remote.plan(request(for: candidate)).matches.filter { $0.matchedBy == "secret" }
            for match in matches { secretsByID[match.id] = candidate }
            if matches.isEmpty { unmatched.append(candidate) }
        }
        let secrets = Array(secretsByID.values)
        // The caller revokes a secret directly only if it is the only one, so only that result needs a further check.
        guard secrets.count == 1, !unmatched.isEmpty else { return secrets }
        if try await mayHaveSecret(among: unmatched, besides: secrets[0]) { return nil }
        return secrets
    }

    /// Whether a candidate that the member did not match could still be a secret. `secret` is the one that it matched.
    private func mayHaveSecret(among unmatched: [String], besides secret: String) async throws(CommandFailure) -> Bool {
        let hasRandomValue: Bool = unmatched.contains { Hex.decode($0)?.count == Self.randomSecretBytes }
        if try await remote.isAdministrator(planning: request(for: secret)) {
            guard hasRandomValue else { return false }
            // The value could be the secret of a join or enrollment token, if the cluster has any.
            return try await !remote.operations().isEmpty
        }
        // A role can verify a token that it cannot see, but it cannot check any other secret.
        guard !hasRandomValue else { return true }
        for candidate in unmatched {
            let verdict: JSON = try await remote.post("/1.0/tokens/verify", ["token": .string(candidate)])
            if verdict["valid"] != false { return true }
        }
        return false
    }

    /// True for certificates, join tokens, enrollment tokens, and several tokens of which a role might see only one.
    private static func needsNewerMember(_ text: String) -> Bool {
        do throws(PastedToken.Flaw) {
            _ = try PastedToken.jws(in: text)
            return try PastedToken.object(in: text) != nil || LeakedText(text).hasPEM
        } catch {
            return true
        }
    }

    private func request(for text: String) -> Body<RevokeRequestFields> {
        var request: Body<RevokeRequestFields> = base
        request.text = text
        return request
    }
}
