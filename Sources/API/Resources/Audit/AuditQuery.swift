import Bodies
import HashTreeCollections
import Intake
import JOSE
import Raft
import Tokens
import TrustStore

/// The query parameters of `GET /1.0/audit`.
struct AuditQuery: Sendable {
    static let limitDefault = 100
    /// A response is built and queued in one piece, so its size must be bounded.
    static let limitMax = 1_000
    /// The maximum number of entries scanned for one response. It keeps a selective filter from reading the whole audit
    /// log in one request.
    static let scannedMax = 5_000
    /// The maximum payload size of one read.
    static let bytesMax = 1 << 20
    /// Shorter than the response timeout of clients.
    static let waitSecondsMax = 25

    static let names: Set = [
        "after", "before", "about", "limit", "actor", "kind", "since", "until", "raw", "wait", "consistency",
        "access_token", "subject",
    ]

    let after: LogIndex
    /// Selects the entries before this index, newest first. `.some(nil)` starts at the newest entry. Nil selects the
    /// default order, oldest first.
    let before: LogIndex??
    /// A lowercased string that the entry's actor or target must contain.
    let about: String?
    /// The endpoint adds its certificates after parsing.
    var subject: AuditSubject?
    let limit: Int
    let actor: Identifier?
    /// The IDs of the deleted clients and certificates that had the name in `actor`, and the subject of the person
    /// with that address. The endpoint sets them after parsing.
    var otherActors: Set<String> = []
    /// Limits the entries to those that the caller's roles may see. The endpoint sets it after parsing.
    var history: RoleHistory?
    let kinds: [Substring]?
    /// Unix seconds.
    let since: Int64?
    let until: Int64?
    let isRaw: Bool
    let waitSeconds: Int

    init(_ query: QueryParameters, now: Int64) throws(Problem) {
        // Unknown parameters are rejected, because a misspelled filter would return every entry.
        try query.requireOnly(Self.names, mayBeEmpty: "before")
        after = LogIndex(UInt64(try Self.number(query, "after", in: 0...Int(LogIndex.max.rawValue)) ?? 0))
        let first = try Self.number(query, "before", in: 1...Int(LogIndex.max.rawValue)).map { LogIndex(UInt64($0)) }
        before = query.isGiven("before") ? .some(first) : nil
        guard before == nil || after == .zero else {
            throw .badRequest("query parameters before and after cannot be combined")
        }
        about = try query.value("about")?.lowercased()
        subject = try query.value("subject").map(AuditSubject.init)
        limit = try Self.number(query, "limit", in: 1...Self.limitMax) ?? Self.limitDefault
        actor = try query.value("actor").map(Identifier.init)
        kinds = try query.value("kind")?.split(separator: ",")
        since = try Self.time(query, "since", now)?.lowerBound
        until = try Self.time(query, "until", now)?.upperBound
        isRaw = try Self.number(query, "raw", in: 0...1) == 1
        waitSeconds = try Self.number(query, "wait", in: 0...Self.waitSecondsMax) ?? 0
    }

    /// Selects one page of the newest entries.
    init(newestAbout subject: AuditSubject) {
        self.subject = subject
        after = .zero
        before = .some(nil)
        about = nil
        limit = Self.limitMax
        actor = nil
        kinds = nil
        since = nil
        until = nil
        isRaw = false
        waitSeconds = 0
    }

    /// Lets `actor` and `subject` select a person by their address. Throws if several people have it.
    mutating func resolveAddresses(in state: TrustState) throws(Problem) {
        if let actor, let person = try PersonAddress(actor.text, in: state).onlyPerson() {
            otherActors.insert(person.subject)
        }
        if let text: String = subject?.text {
            subject?.person = try PersonAddress(text, in: state).onlyPerson()?.subject
        }
    }

    private static func time(
        _ query: QueryParameters, _ name: String, _ now: Int64
    ) throws(Problem) -> ClosedRange<Int64>? {
        guard let text = try query.value(name) else { return nil }
        do throws(TimeText.Flaw) {
            return try TimeText.seconds(text, now: now, .past)
        } catch {
            throw Problem(error, inQueryParameter: name)
        }
    }

    private static func number(_ query: QueryParameters, _ name: String, in range: ClosedRange<Int>) throws(Problem)
        -> Int?
    {
        guard let text = try query.value(name) else { return nil }
        guard let number = Int(text), range.contains(number) else {
            throw .badRequest(
                "query parameter \(name) must be an integer from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    var isFilter: Bool {
        history != nil || subject != nil || about != nil || actor != nil || kinds != nil || since != nil || until != nil
    }

    /// The entry as the caller may see it, or nil if a filter omits it.
    func body(of item: AuditItem, _ state: TrustState) -> Body<AuditEntryFields>? {
        guard takes(item, state) else { return nil }
        guard let history else { return item.body(state, isRaw: isRaw) }
        return history.visiblePart(of: item, state)
    }

    var useReports: UseReportDetail { takes(kind: NoteUse.kindName) ? .complete : .partial }

    private func takes(kind name: String) -> Bool {
        // The raw form is for verifying the hash chain, which needs every entry.
        guard let kinds else { return isRaw || name != NoteUse.kindName }
        // A prefix selects a group: `revoke` matches `revoke_token` and every other kind of revocation.
        return kinds.contains { name == $0 || name.hasPrefix($0 + "_") }
    }

    /// Whether the entry passes all filters.
    ///
    /// - Parameter state: Resolves names, such as a certificate's name, to actors.
    func takes(_ item: AuditItem, _ state: TrustState) -> Bool {
        if let actor {
            guard let id = item.command?.actor.id, otherActors.contains(id) || actor.matches(actor: id, in: state)
            else { return false }
        }
        guard takes(kind: item.kind) else { return false }
        if let about, !item.mentions(about, state) { return false }
        if let subject, !subject.selects(item, state) { return false }
        // An entry that is not a command has no time. It counts as too late for `until`, and as -1 for `since`.
        if let until, (item.seconds ?? .max) > until { return false }
        if let since { return (item.seconds ?? -1) >= since }
        return true
    }
}

extension Problem {
    init(_ flaw: TimeText.Flaw, inQueryParameter name: String) {
        // The text of an unreadable time continues the sentence.
        let separator = flaw == .unreadable ? " " : ": "
        self = .badRequest("query parameter \(name)\(separator)\(flaw)")
    }
}

extension EndpointDocument.Parameter {
    static let audit = [
        Self(name: "after", schema: .integer, summary: "Return entries after this index. Default: 0."),
        Self(
            name: "before",
            summary:
                "Return entries before this index, newest first. If empty, start at the newest entry. Use next_before for the next page."
        ),
        Self(
            name: "about",
            summary: "Return only entries whose actor or target contains this string."),
        Self(
            name: "subject",
            summary:
                "Return only entries about exactly this subject or the person with this address, its tokens and its API keys, and about the certificates and trusted CAs with this name or fingerprint."
        ),
        Self(
            name: "limit", schema: .integer,
            summary:
                "Maximum number of entries to return, 1 to \(AuditQuery.limitMax). Default: \(AuditQuery.limitDefault)."
        ),
        Self(
            name: "actor",
            summary:
                "Return only entries by this actor: a subject, a person's address, or the name, ID or fingerprint of a certificate or client."
        ),
        Self(
            name: "kind",
            summary:
                "Return only entries of this kind (revoke_token), or of all kinds that start with this word (revoke). Separate several with commas. Entries of the kind note_use are returned only if this parameter selects them, or with raw."
        ),
        Self(
            name: "since",
            summary:
                "Return only entries at or after this time: an RFC 3339 time, a UTC date, Unix seconds, or an age such as 12h."
        ),
        Self(name: "until", summary: "Return only entries at or before this time. A date includes the whole day."),
        Self(
            name: "raw", schema: .integer,
            summary:
                "Set to 1 to include the raw bytes of each entry (base64), from which the hash chain is computed. They contain encrypted keys and hashes of secrets, but no plaintext secrets."
        ),
        Self(
            name: "wait", schema: .integer,
            summary:
                "Seconds to wait for a new entry if none follows after, 0 to \(AuditQuery.waitSecondsMax). Default: 0."
        ),
    ]
}
