import HashTreeCollections
import JOSE

/// Updates cluster settings atomically.
package struct ChangeSettings: AppliedChange {
    static let kind = ChangeKind("change_settings", event: "config-updated")
    var facts: ChangeFacts {
        let keepsAccess: Bool = Self.accessNeutralSettings.isSuperset(of: settings.values.keys)
        return ChangeFacts(access: keepsAccess ? .kept : .removed, trust: .recorded(.settings))
    }

    var settings = SettingsChange()
    /// The change is rejected if the current settings differ from these. Nil skips the check.
    var expected: ExpectedSettings?

    init() {}

    package init(_ settings: SettingsChange, expecting expected: ExpectedSettings? = nil) {
        self.settings = settings
        self.expected = expected
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("settings", &settings, shown: true)
        visit("expected", &expected)
    }

    /// The values are not checked here. They depend on each other, so `apply` checks them with the unchanged settings.
    func checkWhole() throws(CommandRefusal) {
        guard !settings.isEmpty else { throw .invalid("settings", "must name at least one setting") }
    }

    /// These settings do not decide which existing credentials are accepted.
    package static let accessNeutralSettings: Set<ClusterSetting> = [
        .joinTokenSeconds, .addTokenSeconds, .tokenSecondsDefault, .keyRotationSeconds, .votersMax,
        .replaceAfterSeconds, .forgetAfterSeconds, .tokenAlgorithm, .auditTokens, .trackUse, .useReportSeconds,
    ]

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/settings") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster = try step.cluster()
        if let expected, expected != ExpectedSettings(cluster) {
            throw CommandRefusal(.settingsChanged, "the settings were changed meanwhile; read them, and decide anew")
        }
        let old: ClusterSettings = cluster.settings
        let new: ClusterSettings = try settings.applied(to: old)
        if let algorithm = settings.values[.tokenAlgorithm]?.stringValue {
            try Self.checkTokenAlgorithm(algorithm, in: step.state)
        }

        cluster.settings = new
        let changesFreshness: Bool =
            new.maxStalenessMilliseconds != old.maxStalenessMilliseconds || new.stalenessPolicy != old.stalenessPolicy
        let endsServe: Bool = old.stalenessPolicy == .serve && new.stalenessPolicy == .refuse
        if endsServe, step.state.follows(.servingRemovedMembers) {
            cluster.servedUntil = step.index
        }
        if changesFreshness { cluster.freshnessSince = step.index }
        if let issuer = settings.values[.issuer]?.stringValue { try ClusterIssuer.rename(&cluster, to: issuer, step) }
        step.put(cluster)

        // This has an effect only if the change turns tracking on.
        if !old.trackUse { step.restartUseTracking() }
        // Each active key records the longest lifetime of its tokens, so that it keeps verifying them after a rotation.
        step.tokensMayLive(for: new.tokenSecondsMax)
        return step.done("")
    }

    private static func checkTokenAlgorithm(_ algorithm: String, in state: TrustState) throws(CommandRefusal) {
        guard algorithm != ClusterSettings.automatic else { return }
        let hasActiveKey: Bool = state.signingKeys.values.contains { key in
            key.state == .active && key.algorithm.rawValue == algorithm
        }
        guard hasActiveKey else {
            throw .invalid(
                "settings.token_algorithm",
                "must be an algorithm that a key of the cluster signs with; make one first: credence key rotate --algorithm \(algorithm)"
            )
        }
    }
}
