import Bodies
import Crypto
import EventLoop
import HTTP
import JOSE
import Notation
import Tokens
import TrustStore

/// Finds the resource that a command with `--if-not-exists` would create again.
struct ExistingResources {
    let remote: Remote

    func client(named name: String) async throws(CommandFailure) -> JSON? {
        try await remote.list(ClientCommand.path, by: \OAuthClientFields.clientID).first { $0.name == name }?.json
    }

    func issuer(named name: String) async throws(CommandFailure) -> JSON? {
        try await remote.getAll(IssuerCommand.path, of: IssuerFields.self).first { $0.name == name }?.json
    }

    /// A rule is identified by its name. Without a name, it is identified by its claims, scopes, projects and audiences.
    func rule(_ wanted: Body<NewIssuerRuleFields>, of issuer: String) async throws(CommandFailure) -> JSON? {
        try await remote.get(IssuerCommand.target(issuer), as: IssuerFields.self).rules.first { rule in
            if wanted[\.name] != nil { return rule.name == wanted.name }
            return Self.claims(rule.match) == Self.claims(wanted.match) && Set(rule.scopes) == Set(wanted.scopes)
                && Set(rule.projects) == Set(wanted.projects) && Set(rule.audiences ?? []) == Set(wanted.audiences)
        }?.json
    }

    /// - Parameter collection: `certificates` or `authorities`.
    func entry(in collection: String, pem: String?) async throws(CommandFailure) -> JSON? {
        guard let pem, let fingerprint = try? Certificate(pem: pem).fingerprint else { return nil }
        let filter = collection == "certificates" ? "&filter=fingerprint%20eq%20\(fingerprint)" : ""
        return try await remote.get("/1.0/\(collection)?recursion=1\(filter)").arrayValue?.first {
            $0["fingerprint"]?.stringValue == fingerprint
        }
    }

    /// Expired and revoked certificates do not count, so that the command replaces them.
    func certificate(named name: String) async throws(CommandFailure) -> JSON? {
        try await TrustArgument.candidates(named: name, remote).first { entry in
            guard entry.name == name, entry.type != "server", entry.revoked != true else { return false }
            guard let certificate = try? Certificate(pem: entry.certificate) else { return true }
            return certificate.notAfterAt > WallClock.nowSeconds()
        }?.json
    }

    /// - Parameter subject: limits the result to this subject, and to the role through which the caller would issue a token for it.
    func tokens(withNameOrID text: String, issuingFor subject: String? = nil) async throws(CommandFailure) -> [Body<
        TokenFields
    >] {
        guard (1...StateLimits.textBytesMax).contains(text.utf8.count) else { return [] }
        let issuing: String =
            subject.map { "&issuing_for=\(PercentEncoding.encode($0))&subject=\(PercentEncoding.encode($0))" } ?? ""
        return try await remote.list(
            "/1.0/tokens?resolve=true&name_or_id=\(PercentEncoding.encode(text))\(issuing)", by: \.id)
    }

    /// Expired and revoked tokens do not count, so that the command replaces them. Nor do those beyond a narrowed role
    /// or client. A token that an operator has disabled or suspended counts, so that it is not replaced.
    /// A name belongs to one subject and to the role that issued the token, so other tokens do not count either.
    func token(named name: String, subject: String) async throws(CommandFailure) -> JSON? {
        let holds: [String] = [RejectionReason.keyDisabled.rawValue, RejectionReason.subjectSuspended.rawValue]
        return try await tokens(withNameOrID: name, issuingFor: subject).first { token in
            guard token.name == name, token.subject == subject else { return false }
            if let reason: String = token.blockedBy, !holds.contains(reason) { return false }
            return !token.revoked && token.expiresAt > WallClock.nowSeconds()
        }?.json
    }

    func signingKey(algorithm: String) async throws(CommandFailure) -> JSON? {
        try await remote.getAll("/1.0/keys", of: KeyFields.self).last {
            $0.algorithm.lowercased() == algorithm.lowercased() && ["active", "pending"].contains($0.state)
        }?.json
    }

    func member(named name: String) async throws(CommandFailure) -> JSON? {
        try await remote.getAll("/1.0/cluster/members?recursion=1", of: MemberFields.self).first {
            $0.serverName == name
        }?.json
    }

    /// A join token or an enrollment token that can still be used. The result does not contain its secret.
    func unusedToken(for name: String, nameIn storedName: (Body<OperationMetadataFields>) -> String?)
        async throws(CommandFailure) -> JSON?
    {
        guard let found = try await remote.operations().map(\.metadata).first(where: { storedName($0) == name }) else {
            return nil
        }
        return ["name": .string(name), "expires_at": found[\.expiresAt] ?? .null]
    }

    private static func claims(_ match: JSONObject) -> [String: Set<String>] {
        match.members.reduce(into: [:]) { $0[$1.name] = Set($1.value.texts) }
    }
}
