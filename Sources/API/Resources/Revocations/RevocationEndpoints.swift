import Bodies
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
            let visible = VisibleRevocations(exchange)
            let place = page.after.flatMap { RevocationPlace($0) }
            guard page.after == nil || place != nil else { return .sync(.array([])) }
            return try await exchange.list(
                limit: page.limit, of: { AnySequence(RevocationDescription.all(in: state, past: place)) }, where: visible.includes,
                as: { $0.body(in: state).json })
        },
        Endpoint(method: .post, path: PathPattern("/1.0/revocations"), document: creation, work: .waiting(TypedRevocation.respond))
            .acceptingLongBodies(RevocationRequest.bodyBytesMax),
        .getWaiting("/1.0/revocations/{id}", EndpointDocument(
            id: "getRevocation", tag: .revocations, access: .read, role: .credentials, result: RevocationStatusFields.schema,
            summary: "Get a revocation, and whether each member enforces it yet")) {
            (exchange) async throws(Problem) in
            try await standing(exchange)
        },
        .delete("/1.0/revocations/{id}", withdrawal) { (exchange) async throws(Problem) in
            try await Withdrawal.perform(exchange)
        },
    ]

    private static let listing = EndpointDocument(
        id: "listRevocations", tag: .revocations, access: .read, role: .credentials, result: .array(RevocationFields.schema),
        summary: "List revocations, oldest first (newest first with before)", query: EndpointDocument.Parameter.page + [
            EndpointDocument.Parameter(name: "before", summary: "Return revocations before this ID, newest first. If empty, start at the newest. Returns at most \(newestMax) per page."),
            EndpointDocument.Parameter(name: "about", summary: "Return only revocations whose ID, subject, certificate, certificate name, actor or reason contains this string."),
        ])

    private static let withdrawal = EndpointDocument(
        id: "deleteRevocation", tag: .revocations, access: .admin, result: WithdrawalResultFields.schema,
        summary: "Undo the revocation of a subject, a certificate, descendants or all tokens. What another revocation covers stays revoked",
        statuses: [200, 409],
        exceptions: [.ifMatch: "A revocation never changes."])

    private static let creation = EndpointDocument(
        id: "createRevocation", tag: .revocations, access: .admin, role: .revoke, result: RevocationResultFields.schema,
        summary: "Revoke a token, token ID, subject, key or certificate, or all tokens issued up to a given time. Responds once a majority of the voters has stored the revocation on disk",
        body: RevocationRequestFields.requestProperties, statuses: [201, 404],
        effect: .inHandler)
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

    func body(in state: TrustState) -> Body<RevocationFields> {
        var body = Body<RevocationFields>()
        switch self {
        case .token(let record):
            (body.id, body.kind, body.tokenID) = (record.id, "token", record.tokenID)
            (body.reason, body.createdAt, body.createdBy) = (record.reason, record.createdAt, record.createdBy)
            body.expiresAt = record.expiresAt
        case .descendants(let record):
            (body.id, body.kind, body.subject) = (record.id, "descendants", record.name)
            if let since = record.periods.last?.since, since > 0 { body.since = since }
            body.before = record.createdAt
            (body.reason, body.createdAt, body.createdBy) = (record.reason, record.createdAt, record.createdBy)
        case .broad(let stored):
            let record: BroadRevocationRecord = stored.alone
            (body.id, body.kind) = (record.id, record.target.kind.rawValue)
            switch record.target {
            case .subject(let subject, _): body.subject = subject
            case .certificate(let fingerprint): body.certificate = fingerprint
            case .key(let kid): body.keyID = kid
            case .everything: if record.apiKeysBefore != nil { body.keepsAPIKeys = true }
            case .issuer(let name, _), .formerAuthority(let name): body.issuer = name
            case .session(let id, let issuer, let until): (body.issuer, body.session, body.expiresAt) = (issuer, id, until)
            case .formerCertificate(let fingerprint, let until): (body.certificate, body.expiresAt) = (fingerprint, until)
            }
            body.before = record.target.before
            (body.reason, body.createdAt, body.createdBy) = (record.reason, record.createdAt, record.createdBy)
        }
        body.index = Int64(clamping: place.index.rawValue)
        body.label = Body(ofToken: body.tokenID, in: state)
        body.certificateName = (body.certificate ?? body.subject).flatMap(state.name(ofCertificate:))
        if canBeUndone { body.canBeUndone = true }
        return body
    }

    private var canBeUndone: Bool {
        switch self {
        case .token: false
        case .descendants(let record): record.group != nil
        case .broad(let record): record.canBeWithdrawn
        }
    }
}

struct RevocationRequest: Sendable {
    /// `RevocationRequestFields.tokenIDsMax` of the cluster's own ids take 2.5 MB, and of the 80 octets that others like 8.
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
    let wait: String?
    /// When what is revoked by id is over anyway: the revocation is forgotten then, and stays for good where nobody says it.
    let expiresAt: Int64?
    let keepsAPIKeys: Bool
    /// Set if the request has a whole certificate.
    let certificate: Certificate?

    init(_ body: Body<RevocationRequestFields>) throws(Problem) {
        let (token, tokenID, tokenIDs, name, issuer) = (body.token, body.tokenID, body.tokenIDs, body.subject, body.issuer)
        let (keyID, certificate, before) = (body.keyID, body.certificate, body.before)
        expiresAt = body.expiresAt
        reason = body.reason
        wait = body.wait
        for (field, ids) in [("token_id", tokenID.map { [$0] }), ("token_ids", tokenIDs)] where ids?.contains(where: Self.isToken) == true {
            throw .field(field, "contains a complete token instead of a token ID, so nothing was revoked; send it in the token field")
        }
        for (field, ids) in [("token_id", tokenID.map { [$0] }), ("token_ids", tokenIDs)] {
            guard let position = ids?.firstIndex(where: TokenIDText.hasSurroundingText) else { continue }
            let place = field == "token_id" ? "" : " in entry \(position + 1)"
            throw .field(field, "has quotes or other text around the ID\(place), so nothing was revoked; send only the ID")
        }
        var given: [Subject] = []
        if let token { given.append(.token(Array(((try? PastedToken.jws(in: token)) ?? token).utf8))) }
        if let tokenID { given.append(.tokenID(tokenID)) }
        if let tokenIDs {
            guard !tokenIDs.isEmpty else { throw .field("token_ids", "must not be empty") }
            given.append(.many(tokenIDs))
        }
        if let name { given.append(.broad(.subject(name, before: before))) }
        if let issuer { given.append(.broad(.issuer(issuer.lowercased(), before: before))) }
        if let keyID { given.append(.keyID(keyID)) }
        if let certificate {
            guard let fingerprint = Self.fingerprint(certificate) else {
                throw .field("certificate", "must be a fingerprint of 64 hexadecimal digits, or a certificate in PEM")
            }
            given.append(.broad(.certificate(fingerprint: fingerprint)))
        }
        if given.isEmpty, let before { given.append(.broad(.everything(before: before))) }
        switch given.first {
        case .tokenID, .many: break
        default: guard expiresAt == nil else { throw .field("expires_at", "is allowed only with token_id or token_ids") }
        }
        guard given.count == 1 else {
            throw .field("token", "or exactly one of token_id, token_ids, subject, issuer, key_id, certificate or before must be given")
        }
        if before != nil, name == nil, issuer == nil, case .broad(.everything) = given[0] {} else if before != nil, name == nil, issuer == nil {
            throw .field("before", "must be given alone, or with subject or issuer")
        }
        if case .broad(.everything) = given[0] {} else if body.keepAPIKeys { throw .field("keep_api_keys", "is allowed only when before is given alone") }
        (keepsAPIKeys, self.certificate) = (body.keepAPIKeys, certificate.flatMap { try? CertificateFile(sent: $0).client() })
        subject = given[0]
    }

    /// Those of nodes are short enough to pass for an id. It would stay good, and stand in a list that every reader sees.
    private static func isToken(_ text: String) -> Bool {
        text.utf8.starts(with: "ey".utf8) && (try? JWSCompact(parsing: text.utf8.span)) != nil || !APIKeyText.all(in: text).isEmpty
    }

    private static func fingerprint(_ text: String) -> String? {
        FingerprintText.whole(text) ?? (try? CertificateFile(sent: text).client())?.fingerprint
    }

    /// A revocation by such a text would leave the key valid, and publish it in lists and in the audit log.
    func requireNoAPIKey(in view: TokenView) throws(Problem) {
        let texts: [String] =
            switch subject {
            case .tokenID(let text), .keyID(let text), .broad(.subject(let text, _)): [text]
            case .many(let ids): ids
            case .token, .broad: []
            }
        guard !texts.contains(where: view.isAPIKey) else {
            throw .badRequest("the request contains an API key instead of an ID or a subject, so nothing was revoked; send the key in the token field")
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
