package import Raft

/// Stores the keys that the leader has fetched from an external issuer. Keys that are not among them are removed.
package struct SetIssuerKeys: AppliedChange {
    static let kind = ChangeKind("set_issuer_keys", event: "issuer-keys-updated")
    /// The list replaces the stored keys. A key that it omits stops verifying tokens, and a new key becomes trusted.
    var facts: ChangeFacts { ChangeFacts(access: .removed, trust: .added) }

    package var issuer = ""
    /// The index of the log entry that had last configured the issuer when the fetch began. The change is rejected if
    /// the issuer has been configured again, because the keys may then come from the wrong source.
    package var sourceVersion = LogIndex.zero
    /// The log index of the last `AskForIssuerKeys` request when the fetch began. A member makes that request when it
    /// receives a token with an unknown key. This fetch satisfies the requests up to this index, but no later one.
    package var asked = LogIndex.zero
    package var keys: [IssuerKey] = []
    /// The published keys that are not used to verify tokens, each with the reason.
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
            "skipped_keys", &skippedKeys, absent: [], max: StateLimits.issuerSkippedKeysMax)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("issuers", issuer) }

    func summarize(to writer: inout RecordWriter) { writer.put("key_ids", keys.compactMap(\.keyID)) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        // This checks `sourceVersion`. It returns the record with the time of the fetch, without an earlier fetch
        // error, and with the requests up to `asked` marked as answered.
        var record = try step.issuerAfterFetch(issuer, sourceVersion: sourceVersion, asked: asked, fault: nil)
        // Keep the version if the keys are unchanged, so that cached signature checks stay valid.
        if record.keys != keys { record.version = step.index }
        record.keys = keys
        record.settings.skippedKeys = skippedKeys
        step.put(record)
        return step.done(issuer)
    }
}
