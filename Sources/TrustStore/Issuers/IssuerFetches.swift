package import Raft

/// The status of fetching an issuer's keys.
package struct IssuerFetch: Sendable, Equatable, Record {
    /// The minimum interval between fetches that members request for unknown keys. It limits the cost of tokens with
    /// forged `kid`s.
    package static let askSecondsMin: Int64 = 30

    /// The log index and the time of the last fetch request.
    package var asked = LogIndex.zero
    package var askedAt: Int64 = 0
    /// The log index of the latest request for which a fetch has been attempted.
    package var answered = LogIndex.zero
    /// The error message of the last fetch, and the time since which all fetches have failed. Nil after a success.
    package var fault: String?
    package var faultSince: Int64?

    package init() {}

    package var isAsked: Bool { asked > answered }

    package func mayAsk(at now: Int64) -> Bool { now - askedAt >= Self.askSecondsMin }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("asked", &asked)
        visit("asked_at", &askedAt)
        visit("answered", &answered)
        visit("fault", &fault)
        visit("fault_since", &faultSince)
    }
}

/// Stores the keys that the issuer currently publishes. Keys that are not among them are removed.
package struct SetIssuerKeys: AppliedChange {
    static let kind = ChangeKind("set_issuer_keys", event: "issuer-keys-updated", since: 2)
    var facts: ChangeFacts { ChangeFacts(access: .removed, trust: .added) }

    package var issuer = ""
    /// `IssuerRecord.sourceVersion` and `IssuerFetch.asked` when the fetch began.
    package var sourceVersion = LogIndex.zero
    package var asked = LogIndex.zero
    package var keys: [IssuerKey] = []
    package var skippedKeys: [SkippedIssuerKey] = []

    init() {}

    package init(_ keys: [IssuerKey], skipped: [SkippedIssuerKey] = [], of issuer: IssuerRecord) {
        skippedKeys = skipped
        self.issuer = issuer.name
        sourceVersion = issuer.sourceVersion
        asked = issuer.fetch.asked
        self.keys = keys
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("source_version", &sourceVersion)
        visit("asked", &asked)
        visit("keys", &keys, .issuerKeys)
        visit(
            "skipped_keys", &skippedKeys, absent: [], max: StateLimits.issuerSkippedKeysMax,
            since: Feature.issuerExtensions.level
        )
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func summarize(to writer: inout RecordWriter) { writer.put("key_ids", keys.compactMap(\.keyID)) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.fetched(issuer, sourceVersion, asked, fault: nil)
        // Keep the version if the keys are unchanged, so that cached signature checks stay valid.
        if record.keys != keys { record.version = step.index }
        record.keys = keys
        record.settings.skippedKeys = skippedKeys
        step.put(record)
        return step.done(issuer)
    }
}

/// Records the result of a fetch that failed or returned unchanged keys.
package struct NoteIssuerFetch: AppliedChange {
    static let kind = ChangeKind("note_issuer_fetch", event: "issuer-fetched", since: 2)
    var facts: ChangeFacts { .neutral }

    package var issuer = ""
    package var sourceVersion = LogIndex.zero
    package var asked = LogIndex.zero
    /// Nil if the fetch succeeded.
    package var fault: String?

    init() {}

    package init(fault: String?, of issuer: IssuerRecord) {
        self.issuer = issuer.name
        sourceVersion = issuer.sourceVersion
        asked = issuer.fetch.asked
        self.fault = fault
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer, .issuerName, shown: true)
        visit("source_version", &sourceVersion)
        visit("asked", &asked)
        visit("fault", &fault, .text, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        step.put(try step.fetched(issuer, sourceVersion, asked, fault: fault))
        return step.done(issuer)
    }
}

/// Requests that the leader fetch the issuer's keys, because a member received a token signed with an unknown key.
package struct AskForIssuerKeys: AppliedChange {
    static let kind = ChangeKind("ask_for_issuer_keys", event: "issuer-keys-asked", since: 2)
    var facts: ChangeFacts { .neutral }

    package var issuer = ""

    init() {}

    package init(of issuer: String) { self.issuer = issuer }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("issuer", &issuer, .issuerName, shown: true) }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    /// The result has the index of the request to wait for. That is an earlier request if one was made recently.
    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record = try step.issuer(issuer)
        guard record.source != .file, record.fetch.mayAsk(at: step.now) else {
            return CommandResult(id: issuer, index: record.fetch.asked)
        }
        record.fetch.asked = step.index
        record.fetch.askedAt = step.now
        step.put(record)
        return step.done(issuer)
    }
}

extension Step {
    /// The issuer's record with the result of a fetch applied. The caller updates the keys.
    fileprivate func fetched(_ name: String, _ sourceVersion: LogIndex, _ asked: LogIndex, fault: String?)
        throws(CommandRefusal) -> IssuerRecord
    {
        var record = try issuer(name)
        guard record.sourceVersion == sourceVersion else {
            throw CommandRefusal(.issuerChanged, "the issuer was changed while its keys were fetched")
        }
        record.fetch.answered = max(record.fetch.answered, min(asked, record.fetch.asked))
        record.fetch.fault = fault
        record.fetch.faultSince = fault == nil ? nil : record.fetch.faultSince ?? now
        if fault == nil { record.fetchedAt = now }
        return record
    }
}
