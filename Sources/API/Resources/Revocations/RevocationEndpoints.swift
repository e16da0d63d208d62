import Cluster
import Crypto
import EventLoop
import HTTP
import HTTPTypes
import HashTreeCollections
import Intake
import JOSE
import Notation
import Raft
import Tokens
import TrustStore

enum RevocationEndpoints {
    static let all: [Endpoint] = [
        .getWaiting("/1.0/revocations", listing) { (exchange) async throws(Problem) in
            if exchange.query.isGiven("before") || exchange.query.isGiven("about") { return try await search(exchange) }
            let page = try Page(exchange.query)
            let state = exchange.state
            return try await exchange.list {
                guard page.after == nil || page.after.flatMap({ RevocationPlace($0) }) != nil else { return .array([]) }
                let place = page.after.flatMap { RevocationPlace($0) }
                return .array(RevocationDescription.all(in: state, past: place).prefix(page.limit).map { $0.json(in: state) })
            }
        },
        Endpoint(method: .post, path: PathPattern("/1.0/revocations"), document: creation, work: .waiting {
            (received) async throws(Problem) in
            let request = try await Revoker(exchange: received).revocationRequest()
            let change = try request.command(received)
            let exchange = try await RoleAccess(exchange: received).acting(.revoke, making: [change])
            if case .many(let ids) = request.subject { return try await Revoker(exchange: exchange).revoke(ids, request) }
            let committed = try await exchange.propose(change)
            let answer = await RevocationConfirmation.adding(
                to: try await Revoker(exchange: exchange).answer(committed, waitsEverywhere: request.waitsEverywhere), of: request, exchange)
            return .created(
                await RevocationAdvice.adding(to: answer, after: change, token: request.verifiedToken(received), received),
                location: "/1.0/revocations/\(committed.result.id)")
        }).acceptingLongBodies(RevocationRequest.bodyBytesMax),
        .getWaiting("/1.0/revocations/{id}", EndpointDocument(
            id: "getRevocation", tag: .revocations, result: statusSchema,
            summary: "Get a revocation, and whether each member enforces it yet")) {
            (exchange) async throws(Problem) in
            try await standing(exchange)
        },
        .delete("/1.0/revocations/{id}", withdrawal) { (exchange) async throws(Problem) in
            _ = try await exchange.propose(WithdrawRevocation(id: exchange.parameter("id")))
            return .sync(.object([:]))
        },
    ]

    private static let resultSchema: Schema = .component(
        "RevocationResult", "A committed revocation.",
        RevocationEffect.properties + [
            .optional("count", .integer, "With token_ids: the number of IDs that were newly revoked."),
            .optional("confirmed", .integer, "The number of requested tokens that are now revoked."),
            .optional("stored", .integer, "The number of requested IDs that belong to stored tokens."),
        ] + RevocationAdvice.properties)

    private static let statusSchema: Schema = .component(
        "RevocationStatus", "A revocation, and whether each member enforces it.",
        RevocationDescription.schema.properties + [
            .required("effective_everywhere", .boolean),
            .required("members", .array(RevocationEffect.memberSchema)),
        ])

    private static let listing = EndpointDocument(
        id: "listRevocations", tag: .revocations, result: .array(RevocationDescription.schema),
        summary: "List revocations, oldest first (newest first with before)", query: EndpointDocument.Parameter.page + [
            EndpointDocument.Parameter(name: "before", summary: "Return revocations before this ID, newest first. If empty, start at the newest. Returns at most \(newestMax) per page."),
            EndpointDocument.Parameter(name: "about", summary: "Return only revocations whose ID, subject, certificate, certificate name, actor or reason contains this string."),
        ])

    private static let withdrawal = EndpointDocument(
        id: "deleteRevocation", tag: .revocations, result: .empty,
        summary: "Withdraw the revocation of a subject or a certificate. Token revocations cannot be withdrawn", statuses: [200, 409])

    private static let creation = EndpointDocument(
        id: "createRevocation", tag: .revocations, result: resultSchema,
        summary: "Revoke a token, token ID, subject, key or certificate, or all tokens issued up to a given time. Responds once a majority of the voters has stored the revocation on disk",
        query: [EndpointDocument.Parameter(name: "wait", summary: "Set to everywhere for the same effect as wait in the body, which it overrides.")],
        body: [
            .optional("token", .string, "The token to revoke. Its signature must be valid."),
            .optional("token_id", .string, "ID of the token to revoke. For a token issued by the cluster, this is its jti."),
            .optional("token_ids", .strings, "Up to \(RevocationRequest.tokenIDsMax) token IDs to revoke. The body may then be up to 8 MiB. The list is committed in batches, and each batch takes effect when it is committed. An error reports how many IDs from the start of the list were revoked."),
            .optional("subject", .string, "Revoke all tokens of this subject issued up to now, or up to the time in before."),
            .optional("issuer", .string, "Name of an external issuer. Revokes all of its tokens issued up to now, or up to the time in before."),
            .optional("key_id", .string, "Revoke all tokens signed with this key, immediately and permanently. A client certificate's fingerprint given here is treated as certificate."),
            .optional("certificate", .string, "Client certificate to revoke, as a fingerprint or PEM. This covers its connections, its tokens, and tokens bound to it."),
            .optional("before", .integer, "Unix time in seconds, at most 600 s in the future. Revokes tokens issued in or before that second. If given alone, it applies to every token."),
            .optional("expires_at", .integer, "With token_id or token_ids: the Unix time in seconds at which the tokens expire. Must be in the future. If omitted, the revocation is kept permanently, unless the cluster has a record of the token."),
            .optional("reason", .string, "Free-form reason, stored in the audit log."),
            .optional(
                "wait", .string,
                "committed (default) or everywhere. With everywhere, the request waits until no member accepts the revoked credential, or until it times out, and reports the state of each member."),
        ],
        statuses: [201, 404])
}

/// A revocation as a list shows it.
enum RevocationDescription: Sendable {
    case token(RevocationRecord)
    case broad(BroadRevocationRecord)
    case descendants(DescendantRevocationRecord)

    /// The revocations of all kinds that follow `place` in the given direction. The sequence is lazy.
    static func all(in state: TrustState, past place: RevocationPlace?, newestFirst: Bool = false) -> MergedSequence<RevocationDescription> {
        let kinds: [AnySequence<RevocationDescription>] = [
            AnySequence(state.revokedTokens.records(past: place, newestFirst: newestFirst).lazy.map(Self.token)),
            AnySequence(state.broadRevocations(past: place, newestFirst: newestFirst).lazy.map(Self.broad)),
            AnySequence(state.descendantRevocations(past: place, newestFirst: newestFirst).lazy.map(Self.descendants)),
        ]
        return MergedSequence(kinds) { newestFirst ? $1.place < $0.place : $0.place < $1.place }
    }

    var place: RevocationPlace {
        switch self {
        case .token(let record): record.place
        case .descendants(let record): record.place
        case .broad(let record): RevocationPlace(index: record.index)
        }
    }

    static let schema: Schema = .component(
        "Revocation", "A revocation. Its kind determines which optional fields are present.",
        [
            .required("id", .string),
            .required("kind", .values(["token", "descendants", "subject", "certificate", "key", "everything", "issuer", "session", "former_certificate", "former_authority"])),
            .optional("token_id", .string), .optional("subject", .string), .optional("certificate", .string), .optional("key_id", .string),
            .optional("issuer", .string), .optional("session", .string),
            .optional("since", .integer, "Unix time in seconds. Descendants issued earlier stay valid."),
            .optional("before", .integer, "Unix time in seconds. Tokens issued in or before this second are revoked."),
            .optional("expires_at", .nullable(.time)), .required("reason", .nullable(.string)), .required("created_at", .time),
            .required("created_by", .string), .required("index", .integer),
        ] + TokenLabel.properties)

    func json(in state: TrustState) -> JSON {
        guard case .token(let record) = self, case .object(var object) = json else { return json }
        TokenLabel.add(of: record.tokenID, in: state, to: &object)
        return .object(object)
    }

    var json: JSON {
        switch self {
        case .token(let record):
            return .object([
                "id": .string(record.id), "kind": "token", "token_id": .string(record.tokenID),
                "reason": record.reason.map(JSON.string) ?? .null,
                "created_at": .string(RFC3339.text(record.createdAt)), "created_by": .string(record.createdBy),
                "expires_at": record.expiresAt.map { .string(RFC3339.text($0)) } ?? .null,
                "index": .integer(Int64(clamping: record.index.rawValue)),
            ])
        case .descendants(let record):
            var object: JSONObject = ["id": .string(record.id), "kind": "descendants", "subject": .string(record.name)]
            if let since = record.periods.last?.since, since > 0 { object["since"] = .integer(since) }
            object["before"] = .integer(record.createdAt)
            object["reason"] = record.reason.map(JSON.string) ?? .null
            object["created_at"] = .string(RFC3339.text(record.createdAt))
            object["created_by"] = .string(record.createdBy)
            object["index"] = .integer(Int64(clamping: record.place.index.rawValue))
            return .object(object)
        case .broad(let record):
            var object: JSONObject = ["id": .string(record.id), "kind": .string(record.target.kind.rawValue)]
            switch record.target {
            case .subject(let subject, _): object["subject"] = .string(subject)
            case .certificate(let fingerprint): object["certificate"] = .string(fingerprint)
            case .key(let kid): object["key_id"] = .string(kid)
            case .everything: break
            case .issuer(let name, _): object["issuer"] = .string(name)
            case .session(let id, let issuer, let until):
                object["issuer"] = .string(issuer)
                object["session"] = .string(id)
                object["expires_at"] = .string(RFC3339.text(until))
            case .formerCertificate(let fingerprint, let until):
                object["certificate"] = .string(fingerprint)
                object["expires_at"] = .string(RFC3339.text(until))
            case .formerAuthority(let name): object["issuer"] = .string(name)
            }
            if let before = record.target.before { object["before"] = .integer(before) }
            object["reason"] = record.reason.map(JSON.string) ?? .null
            object["created_at"] = .string(RFC3339.text(record.createdAt))
            object["created_by"] = .string(record.createdBy)
            object["index"] = .integer(Int64(clamping: record.index.rawValue))
            return .object(object)
        }
    }
}

struct RevocationRequest: Sendable {
    static let tokenIDsMax = 100_000
    /// So many of the cluster's own ids take 2.5 MB, and of the 80 octets that others like 8.
    static let bodyBytesMax = 8 << 20

    enum Subject: Sendable {
        case token([UInt8])
        case many([String])
        case tokenID(String)
        /// A signing key, or the key of a certificate.
        case keyID(String)
        case broad(Revoke.Target)
    }

    let subject: Subject
    let reason: String?
    var waitsEverywhere: Bool
    /// When what is revoked by id is over anyway: the revocation is forgotten then, and stays for good where nobody says it.
    var expiresAt: Int64?

    init(_ reader: inout JSONObjectReader) throws(JSONFieldError) {
        let token = try reader.optionalString("token", min: 1, max: JWSCompact.bytesMax)
        let tokenID = try reader.optionalString("token_id", min: 1)
        let tokenIDs = try reader.optionalStrings("token_ids", max: Self.tokenIDsMax, each: StateLimits.tokenIDBytesMax)
        let name = try reader.optionalString("subject", min: 1, max: StateLimits.textBytesMax)
        let issuer = try reader.optionalString("issuer", min: 1, max: StateLimits.issuerBytesMax)
        let keyID = try reader.optionalString("key_id", min: 1, max: StateLimits.tokenIDBytesMax)
        let certificate = try reader.optionalString("certificate", min: 1, max: CertificateBody.certificateBytesMax)
        expiresAt = try reader.optionalInteger("expires_at", in: 0...(StateLimits.timeMillisecondsMax / 1_000))
        let before = try reader.optionalInteger("before", in: 0...(StateLimits.timeMillisecondsMax / 1_000))
        reason = try reader.optionalString("reason", min: 1, max: StateLimits.textBytesMax)
        waitsEverywhere = try RevokeRequest.waitsEverywhere(&reader) ?? false
        for (field, ids) in [("token_id", tokenID.map { [$0] }), ("token_ids", tokenIDs)] where ids?.contains(where: Self.isToken) == true {
            throw reader.error(field, "contains a complete token instead of a token ID, so nothing was revoked; send it in the token field")
        }
        for (field, ids) in [("token_id", tokenID.map { [$0] }), ("token_ids", tokenIDs)] {
            guard let position = ids?.firstIndex(where: TokenIDText.hasSurroundingText) else { continue }
            let place = field == "token_id" ? "" : " in entry \(position + 1)"
            throw reader.error(field, "has quotes or other text around the ID\(place), so nothing was revoked; send only the ID")
        }
        var given: [Subject] = []
        if let token { given.append(.token(Array(((try? PastedToken.jws(in: token)) ?? token).utf8))) }
        if let tokenID { given.append(.tokenID(tokenID)) }
        if let tokenIDs {
            guard !tokenIDs.isEmpty else { throw reader.error("token_ids", "must not be empty") }
            given.append(.many(tokenIDs))
        }
        if let name { given.append(.broad(.subject(name, before: before))) }
        if let issuer { given.append(.broad(.issuer(issuer.lowercased(), before: before))) }
        if let keyID { given.append(.keyID(keyID)) }
        if let certificate {
            guard let fingerprint = Self.fingerprint(certificate) else {
                throw reader.error("certificate", "must be a fingerprint of 64 hexadecimal digits, or a certificate in PEM")
            }
            given.append(.broad(.certificate(fingerprint: fingerprint)))
        }
        if given.isEmpty, let before { given.append(.broad(.everything(before: before))) }
        switch given.first {
        case .tokenID, .many: break
        default: guard expiresAt == nil else { throw reader.error("expires_at", "is allowed only with token_id or token_ids") }
        }
        guard given.count == 1 else {
            throw reader.error("token", "or exactly one of token_id, token_ids, subject, issuer, key_id, certificate or before must be given")
        }
        if before != nil, name == nil, issuer == nil, case .broad(.everything) = given[0] {} else if before != nil, name == nil, issuer == nil {
            throw reader.error("before", "must be given alone, or with subject or issuer")
        }
        subject = given[0]
    }

    /// Those of nodes are short enough to pass for an id. It would stay good, and stand in a list that every reader sees.
    private static func isToken(_ text: String) -> Bool {
        text.utf8.starts(with: "ey".utf8) && (try? JWSCompact(parsing: text.utf8.span)) != nil
    }

    private static func fingerprint(_ text: String) -> String? {
        FingerprintText.whole(text) ?? (try? CertificateFile(sent: text).client())?.fingerprint
    }

    func command(_ exchange: Exchange) throws(Problem) -> any Change {
        switch subject {
        case .many(let ids):
            return RevokeTokens(ids.map { RevokeTokens.Token(id: $0, expiresAt: expiresAt) }, reason: reason)
        case .tokenID(let id): return RevokeToken(tokenID: id, expiresAt: expiresAt, reason: reason)
        case .token(let bytes):
            let verified = try genuine(bytes, exchange)
            return RoleAccess(exchange: exchange).revocation(of: verified, reason: reason)
        case .keyID(let id):
            // An imported key may have any kid, one that looks like a fingerprint too.
            let certificate = exchange.state.signingKeys[id] == nil ? FingerprintText.whole(id) : nil
            return Revoke(certificate.map { Self.target(ofCertificate: $0, in: exchange.state) } ?? .key(kid: id), reason: reason)
        case .broad(.certificate(let fingerprint)): return Revoke(Self.target(ofCertificate: fingerprint, in: exchange.state), reason: reason)
        case .broad(let target): return Revoke(target, reason: reason)
        }
    }

    /// Verification does not know the older fingerprints of a renewed certificate, so the current one is revoked for them.
    private static func target(ofCertificate fingerprint: String, in state: TrustState) -> Revoke.Target {
        guard state.certificateEntry(everNamed: fingerprint) == nil, let entry = Identifier(fingerprint).certificateEntry(in: state),
            entry.renewal?.former.contains(fingerprint) != true
        else { return .certificate(fingerprint: fingerprint) }
        return .certificate(fingerprint: entry.fingerprint)
    }

    func verifiedToken(_ exchange: Exchange) -> VerifiedToken? {
        guard case .token(let bytes) = subject else { return nil }
        return try? genuine(bytes, exchange)
    }

    /// A token that is not genuine has no id to revoke: what stands in it is anybody's writing.
    private func genuine(_ token: [UInt8], _ exchange: Exchange) throws(Problem) -> VerifiedToken {
        let verdict = exchange.member.verify(
            token.span, in: exchange.view, expecting: Expectation(), cache: exchange.workspace.value.signatures, isUse: false)
        switch verdict {
        case .accepted(let verified), .rejected(_, let verified?): return verified
        case .rejected(let reason, nil):
            throw .field("token", "is not a valid token of this cluster (\(reason.rawValue)); use token_id to revoke by ID")
        }
    }
}

extension Problem {
    /// Of a list that was to be revoked: how far it came.
    func afterPart(_ count: Int, of all: Int) -> Problem {
        guard count > 0 else { return self }
        var problem = self
        problem.message += "; of the \(all) token_ids, the first \(count) were revoked and stay revoked; send the whole list again to continue"
        return problem
    }
}

/// Reads a revocation request and commits it.
private struct Revoker {
    let exchange: Exchange

    /// Shorter bodies are read sooner than a thread takes them over.
    private static let inlineBytesMax = 64 << 10

    func revocationRequest() async throws(Problem) -> RevocationRequest {
        var revocation =
            if exchange.request.body.count > Self.inlineBytesMax {
                try await exchange.offLoop { try exchange.decodeBody(.refused, RevocationRequest.init) }
            } else {
                try exchange.decodeBody(.refused, RevocationRequest.init)
            }
        if let end = revocation.expiresAt, end <= exchange.member.time.roughSeconds {
            throw .field("expires_at", "is in the past (\(RFC3339.text(end))), so nothing was revoked; give the tokens' expiry time, or omit the field")
        }
        if revocation.expiresAt != nil, !exchange.state.correctsTokenEnds { revocation.expiresAt = nil }
        // Other values are no error here: 0.1.0 ignored them, and a refusal would leave the token good.
        if exchange.query.isGiven("wait", as: "everywhere") { revocation.waitsEverywhere = true }
        return revocation
    }

    /// A bounded stream of entries, one after the other: heartbeats and the changes of others go between them. What was
    /// committed before a failure stays so, and is told; asking again is harmless.
    func revoke(_ ids: [String], _ request: RevocationRequest) async throws(Problem) -> Answer {
        var last: Committed?
        var revokedCount: Int64 = 0
        for start in stride(from: 0, to: ids.count, by: RevokeTokens.countMax) {
            let part = ids[start..<min(start + RevokeTokens.countMax, ids.count)].map { RevokeTokens.Token(id: $0, expiresAt: request.expiresAt) }
            let committed: Committed
            do throws(Problem) {
                let change = RevokeTokens(part, reason: request.reason)
                committed = try await part.count == ids.count ? exchange.proposeNext(change) : exchange.propose(part: change)
            } catch {
                throw error.afterPart(start, of: ids.count)
            }
            revokedCount += Int64(committed.result.id) ?? 0
            last = committed
        }
        guard let last else { throw .field("token_ids", "must not be empty") }
        guard case .object(var answer) = try await answer(last, waitsEverywhere: request.waitsEverywhere) else { return .sync(.null) }
        answer["id"] = .string(String(last.index.rawValue))
        answer["count"] = .integer(revokedCount)
        return .created(await RevocationConfirmation.adding(to: .object(answer), of: request, exchange), location: "/1.0/revocations")
    }

    func answer(_ committed: Committed, waitsEverywhere: Bool) async throws(Problem) -> JSON {
        .object(await RevocationEffect.json(id: committed.result.id, index: committed.index, waitsEverywhere: waitsEverywhere, at: exchange.member))
    }
}
