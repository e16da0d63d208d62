import Bodies
import Cluster
import Crypto
import EventLoop
import HTTP
import HashTreeCollections
import Intake
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

/// `POST /1.0/revocations`, whose fields name the kind of the target. It ends only that target, and uses the plan of
/// `POST /1.0/revoke` to report what still works.
struct TypedRevocation: Sendable {
    /// The plan can scan all stored credentials. Programs call this route often, so larger clusters get a warning instead.
    static let credentialsMax: Int = 10_000
    /// A shorter body is read faster than it can be passed to another thread.
    private static let inlineBytesMax: Int = 64 << 10

    private let exchange: Exchange
    private let request: RevocationRequest
    private let roles: [RoleRecord]?
    /// The last one is the subject of the response.
    private var changes: [any Change] = []
    private var match: Match?
    /// Set if the request revokes single tokens.
    private var tokens: (ids: [String], ambiguous: [Int])?
    private var warnings: [String] = []

    static func respond(_ exchange: Exchange) async throws(Problem) -> Answer {
        let isLong: Bool = exchange.request.body.count > inlineBytesMax
        return try await (isLong ? exchange.offLoop { try TypedRevocation(exchange) } : TypedRevocation(exchange))
            .commit()
    }

    private init(_ exchange: Exchange) throws(Problem) {
        self.exchange = exchange
        roles = RevokeEndpoint.roles(of: exchange)
        request = try RevocationRequest(exchange.body(RevocationRequestFields.self))
        try request.requireNoAPIKey(in: exchange.view.tokens)
        if let end: Int64 = request.expiresAt, end <= exchange.member.time.roughSeconds {
            throw .field(
                "expires_at",
                "is in the past (\(RFC3339.text(end))), so nothing was revoked; give the tokens' expiry time, or omit the field"
            )
        }
        switch request.subject {
        case .token(let bytes): try add(token: bytes)
        case .tokenID(let text): add(tokens: [text], isList: false)
        case .many(let texts): add(tokens: texts, isList: true)
        case .keyID(let id):
            // The ID of an imported key can look like a fingerprint.
            if exchange.state.signingKeys[id] == nil, let fingerprint = FingerprintText.whole(id) {
                add(certificate: fingerprint)
            } else {
                add(.key(kid: id), .known(.key, id: id))
            }
        case .broad(.certificate(let fingerprint)): add(certificate: fingerprint)
        case .broad(.subject(let name, let before)): add(.subject(name, before: before), .holder(name))
        case .broad(.issuer(let name, let before)): add(.issuer(name, before: before), .known(.issuer, id: name))
        case .broad(let target):
            add(target, nil)
            guard exchange.state.importedKeys.values.contains(where: { $0.origin != .cluster }) else { return }
            warnings.append(
                "Forest and Lotus tokens have no issue time, so all tokens of the imported secrets stay rejected. Give each node a new secret, and import it."
            )
        }
    }

    private mutating func add(_ target: Revoke.Target, _ match: Match?) {
        changes.append(Revoke(target, reason: request.reason, keepsAPIKeys: request.keepsAPIKeys))
        self.match = self.match ?? match
    }

    /// Only a valid signature shows that the ID in a token is its own.
    private mutating func add(token bytes: [UInt8]) throws(Problem) {
        switch exchange.member.verify(bytes.span, in: exchange.view, expecting: Expectation(), cache: nil, isUse: false)
        {
        case .accepted(let token), .rejected(_, let token?):
            changes = [RoleAccess(exchange: exchange).revocation(of: token, reason: request.reason)]
            match = .known(.token, id: token.tokenID, token: token)
            tokens = ([token.tokenID], [])
        case .rejected(let reason, nil):
            throw .field(
                "token", "is not a valid token of this cluster (\(reason.rawValue)); use token_id to revoke by ID")
        }
    }

    private mutating func add(tokens texts: [String], isList: Bool) {
        let view: TokenView = exchange.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        let list = TokenList(texts, in: view, at: now, roles: roles)
        let end: Int64? = view.state.correctsTokenEnds ? request.expiresAt : nil
        let reason: String? = request.reason
        tokens = (Array(list.ids.prefix(texts.count)), list.ambiguous)
        warnings = list.ambiguous.prefix(Resolver.suggestionsMax).map {
            "\(QuotedText.quoted(texts[$0])) is the name or the subject of tokens that still work. Revoke them with `credence revoke`."
        }
        if isList {
            changes = stride(from: 0, to: list.ids.count, by: RevokeTokens.countMax).map { start in
                RevokeTokens(
                    list.ids[start...].prefix(RevokeTokens.countMax).map { .init(id: $0, expiresAt: end) },
                    reason: reason)
            }
            return
        }
        changes = list.ids.reversed().map { RevokeToken(tokenID: $0, expiresAt: end, reason: reason) }
        match = .known(.token, id: list.ids[0])
        guard roles == nil, warnings.isEmpty, view.state.mayHaveTokens(withNameOrSubject: texts[0]),
            let other = view.state.tokens(withNameOrID: texts[0]).first(where: {
                !list.ids.contains($0.id) && !view.standing(of: $0, at: now).hasEnded
            })
        else { return }
        warnings = [
            "A token that has this ID as its name was not revoked. To revoke it, run `\(Remedy.revoke(other.id, kind: .token).command)`."
        ]
    }

    private mutating func add(certificate given: String) {
        let state: TrustState = exchange.state
        var fingerprints: [String] = [given]
        if let entry = request.certificate.flatMap({ RenewalPermit.entry(ofLostRenewal: $0, in: state) }) {
            // A role cannot revoke a fingerprint that the cluster does not know.
            fingerprints = [entry.fingerprint] + (roles == nil ? [given] : [])
        } else if state.certificateEntry(everNamed: given) == nil {
            // Verification does not know the oldest fingerprints of a renewed certificate.
            if let entry = Identifier(given).certificateEntry(in: state), entry.renewal?.former.contains(given) != true
            {
                fingerprints = [entry.fingerprint]
            } else if state.issuedCertificates[given] == nil {
                warnings.append(
                    "No trust store entry has this fingerprint. That is normal if a trusted CA issued the certificate. Otherwise, revoke it by its name."
                )
            }
        }
        for id in fingerprints { add(.certificate(fingerprint: id), .known(.certificate, id: id)) }
    }

    private func commit() async throws(Problem) -> Answer {
        let acting: Exchange = try await RoleAccess(exchange: exchange).acting(.revoke, making: changes)
        let isList: Bool = tokens != nil && match == nil
        var results: [Committed] = []
        for change in changes {
            do throws(Problem) {
                // The parts of a list give way to heartbeats and to other changes, and need no idempotency key.
                let isPart: Bool = changes.count > (isList ? 1 : results.count + 1)
                results.append(
                    try await isPart
                        ? acting.propose(part: change) : isList ? acting.proposeNext(change) : acting.propose(change))
            } catch {
                let count: Int = isList ? tokens?.ids.count ?? 0 : 0
                throw error.afterPart(min(count, results.count * RevokeTokens.countMax), of: count)
            }
        }
        let id: String = results.last?.result.id ?? ""
        let index: LogIndex = results.map(\.index).max() ?? .zero
        var response = Body<RevocationResultFields>()
        // Version 0.1.0 ignored other values of the parameter, and an error would leave the token valid.
        let waits: Bool = request.waitsEverywhere || exchange.query.isGiven("wait", as: "everywhere")
        response.effect = await RevocationEffect.report(
            id: isList ? String(index.rawValue) : id, index: index, waitsEverywhere: waits, at: exchange.member)
        if isList { response.count = results.reduce(0) { $0 + (Int64($1.result.id) ?? 0) } }
        let needsPlan: Bool = match.map(exchange.member.view.tokens.mayHaveDescendants) == true
        // The revocation is committed, so a busy member must not turn the response into an error.
        let full: Body<RevocationResultFields>? =
            isList || needsPlan ? try? await exchange.offLoop { [response] in checked(response, mayScan: true) } : nil
        return .created(
            (full ?? checked(response, mayScan: false)).json, location: "/1.0/revocations" + (isList ? "" : "/\(id)"))
    }

    /// Adds what the member's state shows after the revocation.
    private func checked(_ committed: Body<RevocationResultFields>, mayScan: Bool) -> Body<RevocationResultFields> {
        var response: Body<RevocationResultFields> = committed
        var notes: [String] = warnings
        var entries: [PlanEntry]? = []
        let view: TokenView = exchange.member.view.tokens
        let now: Int64 = exchange.member.time.roughSeconds
        if let tokens {
            response.confirmed = Int64(
                tokens.ids.count(where: view.state.revokedTokens.contains) - tokens.ambiguous.count)
            if match?.token == nil { response.stored = Int64(tokens.ids.count(where: view.state.namedTokens.contains)) }
        }
        if let match, view.mayHaveDescendants(match) {
            if mayScan, view.state.namedTokens.count + view.state.certificates.count <= Self.credentialsMax {
                let plan = RevocationPlan(
                    of: AccessRevocation(of: match, extent: .own, roles: roles), in: view, at: now, isApplied: true)
                entries = plan.stillWorks
                notes = notes + plan.warnings
                if match.kind == .owner {
                    notes += Resolver(in: view, at: now, roles: roles).warnings(forSubject: match.id)
                }
            } else {
                entries = nil
                if view.state.issuedCertificates[match.id] != nil {
                    notes += [ClusterListDelay.warning(in: view.state, at: now)].compactMap(\.self)
                }
                notes.append(
                    "This cluster \(mayScan ? "stores too many credentials" : "is too busy") to check here what still works. Use `credence revoke --dry-run`."
                )
            }
        }
        if let entries, response.count == nil { response.remainder = PlanReport.remainder(entries) }
        response.warnings = notes
        return response
    }
}
