import Bodies
import JOSE
import TrustStore

/// The changes that make a cluster match the configuration files.
struct ConfigurationPlan {
    private(set) var changes: [PlannedChange] = []
    /// What the plan leaves different from the file, and why.
    private(set) var notices: [String] = []
    /// The credentials that would stop working. Nil unless a member has rehearsed the plan and counted them.
    private(set) var loss: LossPreview?
    private(set) var isRehearsed: Bool = false
    /// The resources that the files omit and that stay.
    private(set) var unlisted: [ConfigurationEntry] = []
    /// Whether a notice is about a resource that will differ from the files.
    private var leavesDifference: Bool = false
    /// The reasons why the files cannot be applied.
    private var problems: [ConfigurationProblem] = []
    /// Collected separately, because they follow all other changes.
    private var removals: [ConfigurationEntry] = []
    private let cluster: ClusterConfiguration
    private let prunes: Bool
    private let now: Int64
    private let file: TrustConfiguration

    var hasDrift: Bool { !changes.isEmpty || !unlisted.isEmpty || leavesDifference }

    init(_ file: TrustConfiguration, for cluster: ClusterConfiguration, prunes: Bool, now: Int64)
        throws(ConfigurationProblems)
    {
        self.cluster = cluster
        self.prunes = prunes
        self.now = now
        self.file = file
        planSettings()
        for kind in ResourceKind.allCases {
            if let wanted = file.entries[kind] { plan(wanted, existing: cluster.configuration[kind]) }
        }
        // A replacement exists before the resource that it replaces is removed.
        let removed: [ConfigurationEntry] = removals.reversed()
        for kind in ResourceKind.removalOrder {
            changes += removed.filter { $0.kind == kind }.map(PlannedChange.remove)
        }
        problems += RoleReferences.problems(after: changes, in: cluster.configuration)
        notices += changes.compactMap(\.literalScopeNotice)
        guard problems.isEmpty else { throw ConfigurationProblems(all: problems) }
    }

    /// Takes a member's prediction into account, and throws if the changes cannot all be made. A change that would
    /// trust a revoked certificate is dropped with a notice instead.
    mutating func adopt(_ rehearsal: PlanRehearsal) throws(ConfigurationProblems) {
        switch rehearsal {
        case .needsAdministrator:
            notices.append("the member has not checked the changes, because that requires the admin scope")
        case .unavailable(let reason):
            notices.append("the member has not checked the changes, because \(reason)")
            if changes.contains(where: { $0.action != "create" }) { loss = .unknown }
            for change in changes where cluster.caller.isAtRisk(from: change) {
                report(place(of: change), "cannot \(change.title), because that could remove \(Self.ownAccess)")
            }
        case .done(let outcomes, _, let loss, let warnings):
            notices += warnings.map(Self.notice(predicting:))
            self.loss = loss
            isRehearsed = true
            for (position, change) in changes.enumerated() {
                switch outcomes[position] {
                case nil: break
                case .fails(let reason): report(place(of: change), "cannot \(change.title): \(reason)")
                case .locksCallerOut:
                    report(place(of: change), "cannot \(change.title), because that would remove \(Self.ownAccess)")
                case .trustsRevokedCertificate:
                    leave("\(change.entry?.label ?? "") is skipped, because it is revoked")
                }
            }
            changes = changes.enumerated().filter { outcomes[$0.offset] == nil }.map(\.element)
        }
        guard problems.isEmpty else { throw ConfigurationProblems(all: problems) }
    }

    /// A notice has no final period, unlike a member's warning.
    static func notice(predicting warning: String) -> String {
        "after these changes: " + Table.printable(String(warning.dropLast()))
    }

    private static let ownAccess: String =
        "your own access; apply it with another credential, or through the Unix socket"

    private func place(of change: PlannedChange) -> FilePlace? {
        switch change {
        case .settings(_, let new): new.names.first.flatMap { file.settingPlaces[$0] }
        case .create(let new), .update(_, let new): new.place
        case .remove: nil
        }
    }

    private mutating func planSettings() {
        var merged: JSONObject = cluster.configuration.settings
        var old = JSONObject()
        var new = JSONObject()
        for setting in file.settings.members where merged[setting.name] != setting.value {
            // A member that does not know a setting behaves as its default says.
            let defaultValue: JSON? = ClusterSetting(rawValue: setting.name).map { ClusterSettings()[$0] }
            if merged[setting.name] == nil, setting.value == defaultValue { continue }
            old[setting.name] = merged[setting.name]
            new[setting.name] = setting.value
            merged[setting.name] = setting.value
        }
        guard let first = new.names.first else { return }
        if let flaw = ConfigurationRules.flaw(inSettings: KnownConfiguration.settings(among: merged)) {
            report(file.settingPlaces[flaw.field] ?? file.settingPlaces[first], flaw.message)
        } else if let algorithm = new["token_algorithm"]?.stringValue, algorithm != "automatic",
            !cluster.signingAlgorithms.contains(algorithm)
        {
            report(
                file.settingPlaces["token_algorithm"],
                "the cluster has no active \(algorithm) signing key; create one first: `credence key rotate --algorithm \(algorithm)`"
            )
        }
        changes.append(.settings(old: old, new: new))
    }

    private mutating func plan(_ wanted: [ConfigurationEntry], existing: [ConfigurationEntry]) {
        let matches: [Int?] = match(wanted, existing)
        let renewing: [String: [Int]] = Dictionary(
            grouping: existing.indices.filter { existing[$0].unmanagedReason == .renewable }
        ) { existing[$0].name }
        // The position of the entry that replaced each earlier certificate, by fingerprint.
        var successors: [String: Int] = [:]
        for (position, entry) in existing.enumerated() {
            for fingerprint in entry.formerFingerprints { successors[fingerprint] = position }
        }
        var matched: Set<Int> = Set(matches.compactMap(\.self))
        for (entry, position) in zip(wanted, matches) {
            if let position {
                planUpdate(of: existing[position], to: entry)
            } else if let successor = successors[entry.id], existing[successor].unmanagedReason == .renewable {
                matched.insert(successor)
                skip(entry, matching: existing[successor], because: .renewable)
            } else if let successor = successors[entry.id] {
                // The file lists an earlier certificate of this entry, so pruning must keep the entry.
                matched.insert(successor)
                requireSameAccess(entry, as: existing[successor], whichIsSkipped: "has been replaced by its holder")
                leave("\(entry.label) is skipped, because its holder has replaced it; export the file again")
            } else if let namesakes: [Int] = renewing[entry.name],
                namesakes.contains(where: { existing[$0].mayHaveReplaced(entry) })
            {
                // The file may have a certificate that the entry has replaced, which must not be trusted again.
                matched.insert(namesakes[0])
                for position in namesakes { skip(entry, matching: existing[position], because: .renewable) }
                if let validity = entry.validity, now <= validity.until {
                    report(
                        entry.place,
                        "\(entry.label) is not trusted, and a newer one with this name renews itself; list that certificate, or choose another name",
                        isDrift: true)
                }
            } else {
                planCreation(of: entry, among: existing + wanted)
            }
        }
        planRemovals(from: existing, keeping: matched)
    }

    /// - Parameter matched: The positions in `existing` of the entries that the file lists.
    private mutating func planRemovals(from existing: [ConfigurationEntry], keeping matched: Set<Int>) {
        for (position, entry) in existing.enumerated() {
            // A renewable certificate is never pruned, but an administrator must not go unnoticed.
            let isRenewingAdmin: Bool =
                entry.unmanagedReason == .renewable && AdminGrant.isMade(changing: nil, to: entry)
            guard !matched.contains(position), entry.unmanagedReason == nil || isRenewingAdmin, file.manages(entry)
            else { continue }
            if !prunes || isRenewingAdmin {
                unlisted.append(entry)
            } else if cluster.caller.depends(on: entry) {
                leave("\(entry.label) is not removed, because your own access depends on it")
            } else {
                removals.append(entry)
                if entry.kind == .roles { noteClients(ofRemoved: entry) }
            }
        }
        let orphans: Int = existing.count {
            $0.kind == .certificates && $0.unmanagedReason == .ofRemovedRole && file.manages($0)
        }
        if prunes, orphans > 0 {
            notices.append(
                "the certificates that removed roles issued are still trusted (\(orphans) in total); remove them with `credence trust remove`"
            )
        }
    }

    private mutating func noteClients(ofRemoved role: ConfigurationEntry) {
        let names: [String] = cluster.configuration[.clients].filter { $0.roleName == role.name }.map(\.name)
        guard !names.isEmpty else { return }
        notices.append(
            "removing \(role.label) also removes its clients: \(Table.printable(names.joined(separator: ", ")))")
    }

    /// Returns the position in `existing` of each wanted entry, or nil if the cluster has no such entry.
    private mutating func match(_ wanted: [ConfigurationEntry], _ existing: [ConfigurationEntry]) -> [Int?] {
        let positions: [String: Int] = Dictionary(zip(existing.map(\.id), existing.indices), uniquingKeysWith: min)
        var matches: [Int?] = wanted.map { positions[$0.id] }
        if wanted.first?.kind == .clients { matchClientsByName(wanted, existing, completing: &matches) }
        return matches
    }

    /// Each cluster assigns its own random IDs, so a client whose ID is unknown here is found by its name. An ambiguous
    /// name is reported as a problem.
    private mutating func matchClientsByName(
        _ wanted: [ConfigurationEntry], _ existing: [ConfigurationEntry], completing matches: inout [Int?]
    ) {
        let taken: Set<Int> = Set(matches.compactMap(\.self))
        var free: [String: [Int]] = Dictionary(grouping: existing.indices.filter { !taken.contains($0) }) {
            existing[$0].name
        }
        // Clients may share a name, so those that agree in the most fields are paired first.
        let limits: [String] = ["scopes", "audiences", "exchange_from"]
        for fields in [limits + ["claims", "token_type"], limits, ["scopes"]] {
            for index in wanted.indices where matches[index] == nil {
                let entry: ConfigurationEntry = wanted[index]
                let twin: Int? = free[entry.name]?.firstIndex { position in
                    fields.allSatisfy { existing[position].values[$0] == entry.values[$0] }
                }
                if let twin { matches[index] = free[entry.name]?.remove(at: twin) }
            }
        }
        // A remaining client is paired only if its name is unique on both sides.
        let unmatched: [Int] = wanted.indices.filter { matches[$0] == nil }
        let counts: [String: Int] = Dictionary(unmatched.map { (wanted[$0].name, 1) }, uniquingKeysWith: +)
        for index in unmatched {
            guard let candidates = free[wanted[index].name], !candidates.isEmpty else { continue }
            if candidates.count == 1, counts[wanted[index].name] == 1 {
                matches[index] = candidates[0]
            } else {
                report(
                    wanted[index].place,
                    "\(wanted[index].label) is ambiguous, because several clients have this name; set client_id to an ID from `credence client list`"
                )
            }
        }
    }

    private mutating func planCreation(
        of entry: ConfigurationEntry, among others: @autoclosure () -> [ConfigurationEntry]
    ) {
        if let validity = entry.validity {
            if now > validity.until { return notices.append("\(entry.label) is skipped, because it has expired") }
            if now < validity.from { return leave("\(entry.label) is skipped, because it is not valid yet") }
        }
        if entry.kind == .issuers {
            if let conflict = ReservedIssuerNames.conflict(of: entry.name) {
                report(
                    entry.place(of: "name"),
                    "the name of \(entry.label) is reserved because \(conflict); choose another name")
            }
            if let other = others().first(where: { $0.id != entry.id && $0.text("issuer") == entry.text("issuer") }) {
                report(
                    entry.place(of: "issuer"),
                    "\(other.label) has the same issuer URL; use that name, or remove that issuer first")
            }
        }
        checkOmittedRestriction(in: entry, of: nil)
        checkOmittedAudiences(in: entry, of: nil)
        problems += entry.templateValues.map(\.problem)
        changes.append(.create(entry.withoutRandomID))
    }

    private mutating func planUpdate(of old: ConfigurationEntry, to entry: ConfigurationEntry) {
        if let reason = old.unmanagedReason { return skip(entry, matching: old, because: reason) }
        var new: ConfigurationEntry = entry.keepingOmittedGrants(of: old)
        let hasChosenID: Bool = !entry.id.isEmpty && !OAuthClientID.isValid(entry.id)
        if new.kind == .clients, hasChosenID, entry.id != old.id {
            report(
                new.place(of: "client_id"),
                "the client_id of \(old.label) cannot be changed; add a client with another name")
        }
        if new.kind == .clients { new.values["client_id"] = .string(old.id) }
        checkOmittedRestriction(in: entry, of: old)
        checkOmittedAudiences(in: entry, of: old)
        guard new.values != old.values else { return }
        problems += entry.templateValues.filter { !$0.isStored(in: old) }.map(\.problem)
        if !file.manages(old) {
            report(new.place, "this is \(old.label) in the cluster, which matches no pattern of manages")
        }
        for field in new.kind.fields where field.isImmutable && new.values[field.name] != old.values[field.name] {
            report(
                new.place(of: field.name),
                "the field \(field.name) of \(old.label) cannot be changed; remove the \(old.kind.noun) first")
        }
        if cluster.caller.isLost(changing: old, to: new) {
            report(new.place, "this change to \(old.label) would remove \(Self.ownAccess)")
        }
        noteRemovedRules(of: old, in: new)
        changes.append(.update(old: old, new: new))
    }

    /// An omission never changes access. It must mean what the entry already has, or would hide a change by hand.
    private mutating func checkOmittedRestriction(in entry: ConfigurationEntry, of old: ConfigurationEntry?) {
        let isOmitted: Bool = entry.values["restricted"] != nil && entry.fieldPlaces["restricted"] == nil
        guard isOmitted, entry.text("type") != "metrics" else { return }
        let isOpen: Bool = old?.values["restricted"] == false
        let isAdministrator: Bool = isOpen && old?.text("type") != "metrics"
        let cause: String
        if entry.hasImpliedGrants, !isAdministrator {
            cause = "would become an administrator, because a file of version 1 omits restricted"
        } else if !entry.hasImpliedGrants, isOpen {
            cause = "is not restricted, and the file does not say so"
        } else {
            return
        }
        report(entry.place, "\(entry.label) \(cause); set restricted to true or false", isDrift: true)
    }

    private mutating func checkOmittedAudiences(in entry: ConfigurationEntry, of old: ConfigurationEntry?) {
        guard entry.kind == .clients, entry.fieldPlaces["audiences"] == nil else { return }
        // Only a member of 0.8.0 reports this setting.
        let setting: JSON? = cluster.configuration.settings[ClusterSetting.clientAudiences.rawValue]
        let meansAny: Bool = entry.hasImpliedGrants || setting == .string(ClusterSettings.audienceOptional)
        let implied: String = meansAny ? Audiences.any : Audiences.cluster
        let cause: String
        if meansAny, old?.texts("audiences").allSatisfy({ $0 == implied }) != true {
            cause = "would get every audience, because the file omits them"
        } else if let old, old.texts("audiences").contains(where: { $0 != implied }) {
            let audiences: String = ConfigurationText.inline(old.values["audiences"] ?? .null)
            cause = "has the audiences \(audiences), and the file does not say so"
        } else {
            return
        }
        let hint: String = setting == nil ? "" : ", and on 0.8.0 write the issuer URL instead of \(Audiences.cluster)"
        report(entry.place, "\(entry.label) \(cause); set audiences\(hint)", isDrift: true)
    }

    /// For an entry of the cluster that `apply` does not change.
    private mutating func requireSameAccess(
        _ entry: ConfigurationEntry, as old: ConfigurationEntry, whichIsSkipped reason: String
    ) {
        checkOmittedRestriction(in: entry, of: old)
        let listed: ConfigurationEntry = entry.keepingOmittedGrants(of: old)
        guard let field = ["type", "restricted", "projects"].first(where: { old.values[$0] != listed.values[$0] })
        else { return }
        report(
            entry.place(of: field),
            "\(old.label) \(reason), and its field \(field) differs; change the file, or run `credence trust edit`",
            isDrift: true)
    }

    private mutating func skip(
        _ entry: ConfigurationEntry, matching old: ConfigurationEntry, because reason: UnmanagedReason
    ) {
        let notice: String = "\(old.label) is skipped, because it \(reason.rawValue)"
        let hasAccess: Bool = reason != .revoked && reason != .expired
        if hasAccess, old.validity != nil { requireSameAccess(entry, as: old, whichIsSkipped: reason.rawValue) }
        if old.kind == .clients {
            report(entry.place, "\(old.label) \(reason.rawValue); remove it from the cluster or from the file")
        } else if reason == .expired || reason == .renewable {
            notices.append(notice)
        } else {
            leave(notice)
        }
    }

    /// Removing a rule that limits tokens to some projects lets a later rule apply to them instead.
    private mutating func noteRemovedRules(of old: ConfigurationEntry, in new: ConfigurationEntry) {
        let before: [IssuerRule] = old.rules.map(ConfigurationRules.issuerRule)
        let kept: Set<String> = Set(new.rules.compactMap { $0["name"]?.stringValue })
        for removed in before where !kept.contains(removed.name) {
            let rules: [IssuerRule] = before.filter { $0.name == removed.name || kept.contains($0.name) }
            let widening: [String] = IssuerRuleRemoval.wideningRules(removing: removed.name, from: rules)
            guard !widening.isEmpty else { continue }
            notices.append(
                "removing rule \(removed.name) of \(old.label) gives more access to tokens that also match a later rule: \(widening.joined(separator: ", "))"
            )
        }
    }

    private mutating func leave(_ notice: String) {
        notices.append(notice)
        leavesDifference = true
    }

    private mutating func report(_ place: FilePlace?, _ message: String, isDrift: Bool = false) {
        problems.append(ConfigurationProblem(place: place, message: message, isDrift: isDrift))
    }
}

extension ConfigurationEntry {
    /// The cluster remembers only some of the certificates that a renewable entry has had.
    fileprivate func mayHaveReplaced(_ listed: ConfigurationEntry) -> Bool {
        guard let own: Validity = validity, let other: Validity = listed.validity else { return false }
        return !formerFingerprints.isEmpty && other.from <= own.from
    }

    /// No default of these fields suits every stored entry, and exports before version 0.9.0 can omit them.
    fileprivate func keepingOmittedGrants(of old: ConfigurationEntry) -> ConfigurationEntry {
        var copy: ConfigurationEntry = self
        if fieldPlaces["restricted"] == nil { copy.values["restricted"] = old.values["restricted"] }
        if kind == .clients, fieldPlaces["audiences"] == nil { copy.values["audiences"] = old.values["audiences"] }
        if kind == .issuers {
            let stored: [JSON] = rules.map { rule in old.rules.first { Self.listingAudiences(of: $0) == rule } ?? rule }
            copy.values["rules"] = .array(stored)
        }
        return copy
    }

    /// The values for an export, which another cluster must accept.
    var withListedRuleAudiences: JSONObject {
        var listed: JSONObject = values
        if kind == .issuers { listed["rules"] = .array(rules.map(Self.listingAudiences)) }
        return listed
    }

    /// A stored rule without a list is for the cluster. With the API's scopes, a new rule must say so.
    private static func listingAudiences(of rule: JSON) -> JSON {
        let needsList: Bool = rule["audiences"] == [] && Audiences.areRequired(forScopes: rule["scopes"]?.texts ?? [])
        guard needsList, var fields: JSONObject = rule.objectValue else { return rule }
        fields["audiences"] = .strings([Audiences.cluster])
        return .object(fields)
    }
}
