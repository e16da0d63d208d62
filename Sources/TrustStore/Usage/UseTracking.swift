import HashTreeCollections

/// The current period of tracking. It turns the days in the records into a `LastUse`.
package struct UseTracking: Sendable {
    private let start: UTCDay

    /// Nil if the cluster does not track use.
    package init?(_ state: TrustState) {
        guard state.tracksUse else { return nil }
        start = UTCDay(containing: state.useTrackingStartedAt)
    }

    package func lastUse(of token: NamedTokenRecord) -> LastUse {
        lastUse(token.lastUsedOn, createdAt: token.createdAt)
    }

    package func lastUse(of certificate: TrustedCertificateRecord) -> LastUse {
        lastUse(certificate.lastUsedOn, createdAt: certificate.createdAt)
    }

    package func lastUse(of client: OAuthClientRecord) -> LastUse {
        var use: LastUse = lastUse(client.lastUsedOn, createdAt: client.secretSince)
        use.previousSecretDay = current(client.formerSecrets.compactMap(\.lastUsedOn).max())
        return use
    }

    private func lastUse(_ day: UTCDay?, createdAt: Int64) -> LastUse {
        LastUse(day: current(day), trackedSince: max(start, UTCDay(containing: createdAt)))
    }

    /// A day from an earlier period may not be the last use, because uses between the periods are unknown.
    private func current(_ day: UTCDay?) -> UTCDay? { day.flatMap { $0 < start ? nil : $0 } }
}

/// When tracking was last restarted.
struct UseTrackingRecord: TableRow {
    static let collection = StateCollection("use_tracking")
    fileprivate static let onlyKey: String = "start"

    var seconds: Int64 = 0

    var key: String { Self.onlyKey }

    mutating func fields(_ visit: inout some FieldVisitor) { visit("seconds", &seconds) }
}

extension TrustState {
    package var tracksUse: Bool { supports(.useTracking) && cluster?.settings.trackUse == true }

    /// Tracking first starts together with issuance traces, when the cluster reaches feature level 3.
    fileprivate var useTrackingStartedAt: Int64 {
        self[UseTrackingRecord.self][UseTrackingRecord.onlyKey]?.seconds ?? untracedUntil ?? 0
    }
}

extension Step {
    /// Called when uses may have been missed until now.
    mutating func restartUseTracking() {
        if state.tracksUse { put(UseTrackingRecord(seconds: now)) }
    }

    /// Called when the log's time is set back. A day in the future would hide every use until then.
    mutating func redateUses() {
        if state.tracksUse, state.useTrackingStartedAt > now { restartUseTracking() }
        let today = UTCDay(containing: now)
        func isAhead(_ day: UTCDay?) -> Bool { day.map { $0 > today } ?? false }
        for var record in state.namedTokens.values.filter({ isAhead($0.lastUsedOn) }).sorted(by: { $0.id < $1.id }) {
            record.lastUsedOn = today
            putKeepingVersion(record)
        }
        for var record in state.certificates.values.filter({ isAhead($0.lastUsedOn) }).sorted(by: { $0.key < $1.key }) {
            record.lastUsedOn = today
            putKeepingVersion(record)
        }
        for var record in state.oauthClients.values.filter({ isAhead($0.lastUsedOn) }).sorted(by: { $0.key < $1.key }) {
            record.lastUsedOn = today
            putKeepingVersion(record)
        }
    }
}
