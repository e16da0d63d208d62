import HashTreeCollections

/// Records that some credentials were used on a day. Unknown credentials are skipped, and a later day is kept.
package struct NoteUse: AppliedChange {
    static let kind = ChangeKind("note_use", event: "credentials-used")
    var facts: ChangeFacts { .neutral }
    /// The change never modifies the state before it rejects a command, so it needs no copy for a rollback.
    static let refusesFirst: Bool = true

    /// This many IDs fit into one log entry, even if each has the maximum length.
    package static let credentialsMax: Int = 400
    package static var kindName: String { kind.name }

    package private(set) var day = UTCDay(containing: 0)
    private var tokens: [String] = []
    private var certificates: [String] = []
    private var clientSecrets: [String] = []

    init() {}

    package init(_ credentials: [UsedCredential], on day: UTCDay) {
        self.day = day
        tokens = credentials.filter { $0.kind == .token }.map(\.id).sorted()
        certificates = credentials.filter { $0.kind == .certificate }.map(\.id).sorted()
        clientSecrets = credentials.filter { $0.kind == .clientSecret }.map(\.id).sorted()
    }

    package var credentials: [UsedCredential] {
        var credentials = tokens.map { UsedCredential(.token, $0) }
        credentials += certificates.map { UsedCredential(.certificate, $0) }
        credentials += clientSecrets.map { UsedCredential(.clientSecret, $0) }
        return credentials
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        let ids: Rule<[String]> = .keys(0...Self.credentialsMax)
        visit("day", &day, shown: true)
        visit("tokens", &tokens, ids, shown: true, max: Self.credentialsMax)
        visit("certificates", &certificates, ids, shown: true, max: Self.credentialsMax)
        visit("client_secrets", &clientSecrets, ids, max: Self.credentialsMax)
    }

    func summarize(to writer: inout RecordWriter) {
        writer.put("clients", clientSecrets.map { UsedCredential(.clientSecret, $0).recordID })
    }

    func subject(_ result: CommandResult?) -> Subject { Subject("access") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        // A day in the future would hide every use until then.
        let day = min(day, UTCDay(containing: step.now))
        // `isNews` is true for a stored credential whose last known use is before this day.
        for credential in credentials where credential.isNews(on: day, in: step.state) {
            switch credential.kind {
            case .token: noteUse(ofToken: credential, on: day, in: &step)
            case .certificate: noteUse(ofCertificate: credential, on: day, in: &step)
            case .clientSecret: noteUse(ofClientSecret: credential, on: day, in: &step)
            }
        }
        return step.done("")
    }

    /// The use of a replaced secret also counts as a use of its API key.
    private func noteUse(ofToken credential: UsedCredential, on day: UTCDay, in step: inout Step) {
        guard var used = credential.token(in: step.state) else { return }
        used.record.lastUsedOn = max(day, used.record.lastUsedOn ?? day)
        if let position = used.previousSecretPosition {
            used.record.token.apiKey?.previousSecrets[position].lastUsedOn = day
        }
        step.putKeepingVersion(used.record)
    }

    private func noteUse(ofCertificate credential: UsedCredential, on day: UTCDay, in step: inout Step) {
        guard var record = step.state.certificateEntry(everNamed: credential.id) else { return }
        record.lastUsedOn = day
        step.putKeepingVersion(record)
    }

    private func noteUse(ofClientSecret credential: UsedCredential, on day: UTCDay, in step: inout Step) {
        guard var record = step.state.oauthClients[credential.recordID] else { return }
        if let position = credential.previousSecretPosition(in: record) {
            record.formerSecrets[position].lastUsedOn = day
        } else {
            record.lastUsedOn = day
        }
        step.putKeepingVersion(record)
    }
}
