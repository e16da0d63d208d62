package import Raft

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
        var record = try step.issuerAfterFetch(issuer, sourceVersion: sourceVersion, asked: asked, fault: nil)
        // Keep the version if the keys are unchanged, so that cached signature checks stay valid.
        if record.keys != keys { record.version = step.index }
        record.keys = keys
        record.settings.skippedKeys = skippedKeys
        step.put(record)
        return step.done(issuer)
    }
}
