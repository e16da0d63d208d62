import Bodies
import Intake
import Notation

/// Finds the secrets in a text with a member of 0.4.0, which looks up only one string per request.
///
/// Such a member does not recognize the secret of a join or enrollment token. It also does not tell a role that a string
/// is a secret outside that role's limits.
struct SeparateSecretLookup {
    private static let requestsMax: Int = 1_000
    /// The size of the secret in a join or enrollment token, which is written in hexadecimal.
    private static let joinSecretBytes: Int = 32

    let remote: Remote
    /// The request with its options.
    let base: Body<RevokeRequestFields>

    /// Returns one secret for each credential that the member recognizes, or nil if it could have overlooked another.
    func find(_ candidates: [String], in text: String) async throws(CommandFailure) -> [String]? {
        guard candidates.count <= Self.requestsMax, !Self.needsNewerMember(text) else { return nil }
        var secretsByID: [String: String] = [:]
        var unmatched: [String] = []
        // The shortest candidate that matches a credential comes last, and is its secret without any surrounding text.
        for candidate in candidates.sorted(by: { $0.utf8.count > $1.utf8.count }) {
            let matches = try await remote.plan(request(for: candidate)).matches.filter { $0.matchedBy == "secret" }
            for match in matches { secretsByID[match.id] = candidate }
            if matches.isEmpty { unmatched.append(candidate) }
        }
        let secrets = Array(secretsByID.values)
        guard let secret: String = secrets.first else { return [] }
        let others: [String] = unmatched.filter { !$0.contains(secret) && !secret.contains($0) }
        if others.isEmpty { return secrets }
        let mayHaveJoinSecret: Bool = others.contains { Hex.decode($0)?.count == Self.joinSecretBytes }
        guard !mayHaveJoinSecret, try await isAdministrator(lookingUp: secret) else { return nil }
        return secrets
    }

    /// Only an administrator may plan the revocation of descendants.
    private func isAdministrator(lookingUp secret: String) async throws(CommandFailure) -> Bool {
        var probe: Body<RevokeRequestFields> = request(for: secret)
        probe.withDescendants = true
        do throws(CommandFailure) {
            _ = try await remote.plan(probe)
            return true
        } catch {
            guard error.code == .missingScope else { throw error }
            return false
        }
    }

    /// True for certificates, join tokens, enrollment tokens, and several tokens of which a role might see only one.
    private static func needsNewerMember(_ text: String) -> Bool {
        do throws(PastedToken.Flaw) {
            _ = try PastedToken.jws(in: text)
            return try PastedToken.object(in: text) != nil || !LeakedText.certificates(in: text).isEmpty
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
