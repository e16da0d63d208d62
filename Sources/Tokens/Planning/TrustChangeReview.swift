internal import HashTreeCollections
internal import Notation
internal import TrustStore

/// Describes recorded changes to trust as things that an operator must review.
package struct TrustChangeReview {
    /// Further API keys are only counted.
    private static let listedKeysMax: Int = 200

    private let view: TokenView
    private let now: Int64
    /// The first second of the period under review.
    private let since: Int64
    private let items: [StoredItem]
    private let certificates: CertificateItems

    package init(in view: TokenView, at now: Int64, since: Int64) {
        self.view = view
        self.now = now
        self.since = since
        items = view.accessItems
        certificates = CertificateItems(in: view, at: now)
    }

    /// Every credential or source of trust that was created or changed in the period, apart from the cluster's own secrets.
    package var everything: [PlanEntry] {
        let created: [PlanEntry] = (certificates.all + items)
            .filter { ![.token, .addToken, .joinToken].contains($0.kind) && !$0.isDeleted }
            .filter { $0.createdAt >= since }
            .map { view.judged($0, at: now) }
            .filter { !$0.standing.hasEnded }
            .sorted { ($0.createdAt, $0.id) < ($1.createdAt, $1.id) }
            .map { PlanEntry($0, note: ", added at \(RFC3339.text($0.createdAt))") }
        let changes: [TrustChangeRecord] = view.state.trustChanges.filter {
            $0.changedAt >= since && $0.kind != .key && $0.kind != .backup
        }
        return (created + entries(for: changes) + gap + apiKeys).distinct
    }

    /// API keys do not depend on a signing key, so a thief keeps those that they created, imported or rotated. A
    /// rotation adds its caller and its time to the key's trace.
    private var apiKeys: [PlanEntry] {
        var entries: [PlanEntry] = []
        var othersCount: Int = 0
        for record in view.state.tokensByCreation(newestFirst: true) where record.apiKey != nil {
            let hasChangedInPeriod = record.createdAt >= since || record.trace.steps.contains { $0.seconds >= since }
            guard hasChangedInPeriod, !view.standing(of: record, at: now).hasEnded else { continue }
            if entries.count < Self.listedKeysMax {
                entries.append(
                    PlanEntry(
                        view.judged(view.item(of: record), at: now),
                        note: ", an API key that was created, rotated or widened in this period")
                )
            } else {
                othersCount += 1
            }
        }
        guard othersCount > 0 else { return entries }
        let others = PlanEntry(
            kind: "api_keys",
            summary: "\(othersCount) older API keys that were created, rotated or widened in this period",
            remedy: .review(since: since))
        return [others] + entries
    }

    /// One entry if changes in the period under review may have no record. Otherwise, it is empty.
    var gap: [PlanEntry] {
        guard let until = view.state.trustChangesMissingUntil, until >= since else { return [] }
        return [
            PlanEntry(
                kind: "unrecorded",
                summary:
                    "Any changes to issuers, CAs, roles or keys until \(RFC3339.text(until)), which appear only in the audit log",
                remedy: .review(since: since))
        ]
    }

    /// At most one entry for each change, in reverse order. A change to a credential that has ended needs no review.
    func entries(for changes: [TrustChangeRecord]) -> [PlanEntry] {
        let resources: [ResourceKey: StoredItem] = resourcesByKey
        return changes.reversed().compactMap { change in
            guard let item: StoredItem = item(changedBy: change, among: resources) else {
                return entry(withoutItem: change)
            }
            let judged: AccessItem = view.judged(item, at: now)
            guard !judged.standing.hasEnded else { return nil }
            return PlanEntry(judged, note: ", added or changed at \(RFC3339.text(change.changedAt))")
        }
    }

    /// How a change record refers to a resource.
    private struct ResourceKey: Hashable {
        let kind: String
        /// The name of a role, or the ID of any other resource.
        let id: String
    }

    private var resourcesByKey: [ResourceKey: StoredItem] {
        var resources: [ResourceKey: StoredItem] = [:]
        for item in items where item.kind != .token && !item.isDeleted {
            let key = ResourceKey(kind: item.kind.rawValue, id: item.kind == .role ? item.name : item.id)
            if resources[key] == nil { resources[key] = item }
        }
        return resources
    }

    /// Returns nil if the resource has been removed, or is not of a kind that `StoredItem` has.
    private func item(changedBy change: TrustChangeRecord, among resources: [ResourceKey: StoredItem]) -> StoredItem? {
        switch change.kind {
        case .certificate:
            // The entry may have been renewed since the change.
            let fingerprint: String = Identifier(change.id).certificateEntry(in: view.state)?.fingerprint ?? change.id
            return certificates.items([fingerprint]).first { !$0.isDeleted }
        case .key:
            return resources[ResourceKey(kind: AccessItem.Kind.importedKey.rawValue, id: change.id)]
        default:
            return resources[ResourceKey(kind: change.kind.rawValue, id: change.id)]
        }
    }

    /// Describes a change that has no current `StoredItem`. Returns nil if nothing of it is left to review.
    private func entry(withoutItem change: TrustChangeRecord) -> PlanEntry? {
        let time: String = RFC3339.text(change.changedAt)
        func entry(_ summary: String, _ remedy: Remedy) -> PlanEntry {
            PlanEntry(kind: change.kind.rawValue, id: change.id, summary: summary, remedy: remedy)
        }
        switch change.kind {
        case .key where view.state.signingKeys[change.id]?.isRetired(at: now) == false:
            return entry("Signing key \(change.id), added at \(time)", .revoke(change.id, kind: .key))
        case .key, .authority, .issuer:
            return entry(
                "Any credentials that were obtained through the removed \(change.kind.rawValue) \(change.id)",
                .review(since: since))
        case .backup, .member:
            guard !wereSecretsReplaced(after: change.changedAt) else { return nil }
            let copy: String = change.kind == .backup ? "in a backup" : "on the removed member \"\(change.name)\""
            return entry("The cluster's keys \(copy), copied at \(time)", .rotateSecrets)
        case .serverCertificate:
            guard view.state.cluster?.isServerCertificateOperators == true else { return nil }
            return entry("The server certificate, uploaded at \(time)", .resetServerCertificate)
        case .settings:
            return entry(
                "Settings that were changed at \(time)", .review(kind: "change_settings", since: since))
        case .revocation:
            return entry(
                "The credentials of revocation \(change.id), which was undone at \(time)",
                // The revocation itself can be older than the period, so the list has no start time.
                .review(kind: "revoke", since: 0))
        case .resumption:
            return entry(
                "Suspended subjects that were resumed, last at \(time)",
                .review(kind: "resume_subject", since: since))
        case .role, .client, .certificate, .enrollment, .deletedToken, .deletedCertificate, .deletedClient,
            .deletedRoleClient, .revokedName, .revokedCertificateName, .revokedOwnerName, .gap:
            return nil
        }
    }

    /// Whether every signing key that is not retired, every imported key, the data key and the CA are newer than
    /// `time`.
    private func wereSecretsReplaced(after time: Int64) -> Bool {
        let state: TrustState = view.state
        var creationTimes: [Int64] = state.signingKeys.values.filter { !$0.isRetired(at: now) }.map(\.createdAt)
        creationTimes += state.importedKeys.values.map(\.createdAt)
        creationTimes.append(state.cluster?.dataKeySince ?? 0)
        creationTimes.append(state.cluster?.caSince ?? 0)
        return creationTimes.allSatisfy { $0 > time }
    }
}
