import HashTreeCollections

/// Records that some credentials were used on a day. Unknown credentials are skipped, and a later day is kept.
package struct NoteUse: AppliedChange {
    static let kind = ChangeKind("note_use", event: "credentials-used", since: Feature.useTracking.level)
    var facts: ChangeFacts { .neutral }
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
        let all: [(UsedCredential.Kind, [String])] = [
            (.token, tokens), (.certificate, certificates), (.clientSecret, clientSecrets),
        ]
        return all.flatMap { kind, ids in ids.map { UsedCredential(kind, $0) } }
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
        let day: UTCDay = min(day, UTCDay(containing: step.now))
        for credential in credentials where credential.isNews(on: day, in: step.state) {
            switch credential.kind {
            case .token:
                guard case (var record, let secret)? = credential.token(in: step.state) else { continue }
                record.lastUsedOn = max(day, record.lastUsedOn ?? day)
                if let secret { record.token.apiKey?.previousSecrets[secret].lastUsedOn = day }
                step.putKeepingVersion(record)
            case .certificate:
                guard var record: TrustedCertificateRecord = step.state.certificateEntry(everNamed: credential.id)
                else { continue }
                record.lastUsedOn = day
                step.putKeepingVersion(record)
            case .clientSecret:
                guard var record: OAuthClientRecord = step.state.oauthClients[credential.recordID] else { continue }
                if let secret: Int = credential.previousSecret(of: record) {
                    record.formerSecrets[secret].lastUsedOn = day
                } else {
                    record.lastUsedOn = day
                }
                step.putKeepingVersion(record)
            }
        }
        return step.done("")
    }
}
