import Notation

/// Why the last fetch of a CA's CRL failed.
package struct RevocationListFetchFailure: Sendable, Equatable, Record {
    /// The name of the member that tried.
    package var member: String = ""
    package var error: String = ""
    /// The time of the first failure since the last success, in Unix seconds.
    package var since: Int64 = 0

    init() {}

    package init(member: String, error: String, since: Int64) {
        self.member = member
        self.error = error
        self.since = since
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("member", &member)
        visit("error", &error)
        visit("since", &since)
    }
}

/// Records that fetching a CA's CRL has begun to fail, fails for another reason, or works again.
package struct NoteRevocationListFetch: AppliedChange {
    static let kind: ChangeKind = ChangeKind(
        "note_revocation_list_fetch", event: "crl-fetched")
    var facts: ChangeFacts { .neutral }

    /// A Unicode scalar has at most four bytes.
    private static let errorScalarsMax: Int = StateLimits.textBytesMax / 4

    /// The fingerprint of the CA.
    var authority: String = ""
    var url: String = ""
    var member: String = ""
    /// Nil if the fetch succeeded.
    var error: String?
    var deltaError: String?

    init() {}

    /// Returns nil if the record has this result already, so that retries add no log entries.
    package init?(
        error: String?, deltaError: String? = nil, fetching url: String, of record: AuthorityRecord, by member: String
    ) {
        self.error = error.map(Self.shortened)
        self.deltaError = deltaError.map(Self.shortened)
        let isKnown: Bool = self.error == record.fetchFailure?.error && self.deltaError == record.deltaFetchError
        guard url == record.listURL, !isKnown else { return nil }
        authority = record.fingerprint
        self.url = url
        self.member = member
    }

    private static func shortened(_ error: String) -> String {
        String(PrintableText.of(error).unicodeScalars.prefix(errorScalarsMax))
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("authority", &authority, .fingerprint, shown: true)
        visit("url", &url, .text)
        visit("member", &member, .text, shown: true)
        visit("error", &error, .text, shown: true)
        visit("delta_error", &deltaError, .text, shown: true)
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("authorities", authority) }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var record: AuthorityRecord = try step.authority(authority)
        // The URL may have changed during the fetch.
        guard record.listURL == url else { return step.done(authority) }
        let since: Int64 = record.fetchFailure?.since ?? step.now
        record.fetchFailure = error.map { RevocationListFetchFailure(member: member, error: $0, since: since) }
        record.deltaFetchError = deltaError
        step.putKeepingVersion(record)
        return step.done(authority)
    }
}
