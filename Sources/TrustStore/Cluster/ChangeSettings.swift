import HashTreeCollections
import JOSE

/// Updates cluster settings atomically.
package struct ChangeSettings: AppliedChange {
    static let kind = ChangeKind("change_settings", event: "config-updated")
    var facts: ChangeFacts {
        ChangeFacts(
            access: Self.neutral.isSuperset(of: settings.values.keys) ? .kept : .removed, trust: .recorded(.settings))
    }

    var settings = SettingsChange()
    /// The change is rejected if the current settings differ from these.
    var expected: ExpectedSettings?

    init() {}

    package init(_ settings: SettingsChange, expecting expected: ExpectedSettings? = nil) {
        self.settings = settings
        self.expected = expected
    }

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("settings", &settings, shown: true)
        visit("expected", &expected, since: 2)
    }

    /// The values are not checked here. They depend on each other, so `apply` checks them with the unchanged settings.
    func checkWhole() throws(CommandRefusal) {
        guard !settings.isEmpty else { throw .invalid("settings", "must name at least one setting") }
    }

    /// These settings do not decide which existing credentials are accepted.
    private static let neutral: Set<ClusterSetting> = [
        .joinTokenSeconds, .addTokenSeconds, .tokenSecondsDefault, .keyRotationSeconds, .votersMax,
        .replaceAfterSeconds, .forgetAfterSeconds, .tokenAlgorithm, .auditTokens, .trackUse, .useReportSeconds,
    ]

    func subject(_ result: CommandResult?) -> Subject { Subject("cluster/settings") }

    func apply(to step: inout Step) throws(CommandRefusal) -> CommandResult {
        var cluster = try step.cluster()
        guard expected.map({ $0 == ExpectedSettings(cluster) }) ?? true else {
            throw CommandRefusal(.settingsChanged, "the settings were changed meanwhile; read them, and decide anew")
        }
        let former = cluster.settings
        cluster.settings = try settings.applied(to: former)
        if let algorithm = settings.values[.tokenAlgorithm]?.stringValue, algorithm != ClusterSettings.automatic,
            !step.state.signingKeys.values.contains(where: { $0.state == .active && $0.algorithm.rawValue == algorithm }
            )
        {
            throw .invalid(
                "settings.token_algorithm",
                "must be an algorithm that a key of the cluster signs with; make one first: credence key rotate --algorithm \(algorithm)"
            )
        }
        let isAboutFreshness =
            cluster.settings.maxStalenessMilliseconds != former.maxStalenessMilliseconds
            || cluster.settings.stalenessPolicy != former.stalenessPolicy
        if isAboutFreshness { cluster.freshnessSince = step.index }
        if let issuer = settings.values[.issuer]?.stringValue { try Issuer.rename(&cluster, to: issuer, step) }
        step.put(cluster)
        if !former.trackUse { step.restartUseTracking() }
        step.tokensMayLive(for: cluster.settings.tokenSecondsMax)
        return step.done("")
    }
}

/// A previous issuer URL of the cluster.
package struct FormerIssuerRecord: Sendable, Equatable, Record {
    package var issuer = ""
    /// The time by which every token with this issuer URL has expired.
    package var goodUntil: Int64 = 0

    mutating func fields(_ visit: inout some FieldVisitor) {
        visit("issuer", &issuer)
        visit("good_until", &goodUntil)
    }
}

/// Rules for the cluster's issuer URL, at which clients reach the cluster and fetch its discovery documents.
enum Issuer {
    private static let scheme = "https://"

    static func isValid(_ text: String) -> Bool {
        guard text.hasPrefix(scheme) else { return false }
        let authority = text.dropFirst(scheme.count)
        // `MemberAddress` requires a port.
        let hasPort = authority.hasPrefix("[") ? !authority.hasSuffix("]") : authority.contains(":")
        return !authority.contains("%") && MemberAddress.isValid(hasPort ? String(authority) : "\(authority):443")
    }

    /// Tokens with the previous issuer URL remain valid until they expire.
    static func rename(_ cluster: inout ClusterRecord, to issuer: String, _ step: Step) throws(CommandRefusal) {
        try ClusterSetting.issuer.bounds.check(.string(issuer), "settings.issuer", in: cluster.settings)
        guard !issuer.isEmpty else { throw .invalid("settings.issuer", "must be \(ClusterSetting.issuer.bounds.text)") }
        guard issuer != cluster.issuer else { return }
        if let other = step.state.issuer(of: issuer) {
            throw .invalid(
                "settings.issuer", "must not be that of the issuer \"\(other.name)\", whose tokens are good here")
        }
        let now = step.now
        cluster.formerIssuers.removeAll { $0.issuer == issuer || $0.goodUntil <= now }
        guard cluster.formerIssuers.count < StateLimits.formerIssuersMax else {
            throw CommandRefusal(
                .limitReached,
                "tokens of \(StateLimits.formerIssuersMax) former issuers may be good yet, which is the most there can be"
            )
        }
        let longest = step.state.signingKeys.values.map(\.tokenSecondsMax).max() ?? 0
        cluster.formerIssuers.append(
            FormerIssuerRecord(issuer: cluster.issuer, goodUntil: now + max(longest, cluster.settings.tokenSecondsMax)))
        cluster.foundingIssuer = cluster.foundingIssuer ?? cluster.issuer
        cluster.issuer = issuer
    }
}
