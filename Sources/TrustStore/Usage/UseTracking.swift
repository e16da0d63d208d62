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
        // A rotation clears `lastUsedOn`, so the period begins when the current secret was set.
        var use: LastUse = lastUse(client.lastUsedOn, createdAt: client.secretSince)
        use.previousSecretDay = withinPeriod(client.formerSecrets.compactMap(\.lastUsedOn).max())
        return use
    }

    private func lastUse(_ day: UTCDay?, createdAt: Int64) -> LastUse {
        LastUse(day: withinPeriod(day), trackedSince: max(start, UTCDay(containing: createdAt)))
    }

    /// Drops a day from an earlier period. It may not be the last use, because uses between the periods are unknown.
    private func withinPeriod(_ day: UTCDay?) -> UTCDay? {
        guard let day, day >= start else { return nil }
        return day
    }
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
    package var tracksUse: Bool { follows(.useTracking) && cluster?.settings.trackUse == true }

    /// Tracking first starts together with issuance traces, when the cluster reaches feature level 3. The result is
    /// zero for a cluster that has always had traces, and has never restarted tracking.
    fileprivate var useTrackingStartedAt: Int64 {
        self[UseTrackingRecord.self][UseTrackingRecord.onlyKey]?.seconds ?? untracedUntil ?? 0
    }
}

extension Step {
    /// Starts a new period of tracking. Call it when uses may have been missed until now.
    mutating func restartUseTracking() {
        if state.tracksUse { put(UseTrackingRecord(seconds: now)) }
    }

    /// Sets each token's, certificate's and client's `lastUsedOn` to today if it is in the future. Call it when the
    /// log's time is set back, because a day in the future would hide every use until then.
    mutating func redateUses() {
        if state.tracksUse, state.useTrackingStartedAt > now { restartUseTracking() }
        let today = UTCDay(containing: now)
        func isAhead(_ day: UTCDay?) -> Bool {
            guard let day else { return false }
            return day > today
        }

        // The records are sorted, because the order of a hash map differs between processes.
        let tokens = state.namedTokens.values.filter { isAhead($0.lastUsedOn) }
        for var record in tokens.sorted(by: { $0.id < $1.id }) {
            record.lastUsedOn = today
            putKeepingVersion(record)
        }
        let certificates = state.certificates.values.filter { isAhead($0.lastUsedOn) }
        for var record in certificates.sorted(by: { $0.key < $1.key }) {
            record.lastUsedOn = today
            putKeepingVersion(record)
        }
        let clients = state.oauthClients.values.filter { isAhead($0.lastUsedOn) }
        for var record in clients.sorted(by: { $0.key < $1.key }) {
            record.lastUsedOn = today
            putKeepingVersion(record)
        }
    }
}
