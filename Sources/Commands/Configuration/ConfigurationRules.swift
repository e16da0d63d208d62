import Bodies
import Crypto
import HTTP
import JOSE
import Tokens
import TrustStore

/// Checks the entries of a file with the rules that the cluster applies, so that an invalid entry stops `apply` before its first change.
enum ConfigurationRules {
    /// A problem with one field of an entry.
    struct Flaw: Error {
        let field: String
        let message: String
    }

    /// - Parameter entries: One section of all files.
    static func duplicates(in entries: [ConfigurationEntry]) -> [ConfigurationProblem] {
        var byID: [String: FilePlace] = [:]
        var byName: [String: FilePlace] = [:]
        return entries.compactMap { entry in
            guard let place: FilePlace = entry.place else { return nil }
            var first: FilePlace? = entry.id.isEmpty ? nil : byID.updateValue(place, forKey: entry.id)
            // One export can have several clients with the same name.
            if entry.kind == .clients, let namesake = byName.updateValue(place, forKey: entry.name),
                namesake.file != place.file
            {
                first = namesake
            }
            return first.map { ConfigurationProblem(place: place, message: "\(entry.label) is also defined at \($0)") }
        }
    }

    static func problem(of entry: ConfigurationEntry) -> ConfigurationProblem? {
        do throws(Flaw) {
            try check(entry)
            return nil
        } catch {
            return ConfigurationProblem(
                place: entry.place(of: error.field), message: "\(entry.label): \(error.message)")
        }
    }

    static func flaw(inRule json: JSON) -> Flaw? {
        do throws(Flaw) {
            try check(json, as: ListedIssuerRuleFields.self)
            // The issuer's name is a placeholder, because only the rule is checked here.
            try check(AddIssuerRule(issuerRule(json), to: "issuer"))
            return nil
        } catch {
            return error
        }
    }

    static func issuerRule(_ json: JSON) -> IssuerRule {
        var rule = IssuerRule(
            name: json["name"]?.stringValue ?? "",
            match: (json["match"]?.objectValue?.members ?? []).map { ClaimMatch($0.name, $0.value.texts) },
            scopes: json["scopes"]?.texts ?? [], projects: json["projects"]?.texts ?? [])
        rule.version = json["version"]?.integerValue ?? IssuerRule.newestVersion
        return rule
    }

    /// - Parameter settings: Every setting, because the limits of some depend on others.
    static func flaw(inSettings settings: JSONObject) -> Flaw? {
        let values: [(ClusterSetting, JSON)] = ClusterSetting.allCases.compactMap { setting in
            settings[setting.rawValue].map { (setting, $0) }
        }
        do throws(CommandRefusal) {
            try SettingsChange(Dictionary(uniqueKeysWithValues: values)).checkValues()
            return nil
        } catch {
            return flaw(error)
        }
    }

    private static func check(_ entry: ConfigurationEntry) throws(Flaw) {
        switch entry.kind {
        case .roles: try checkRole(entry)
        case .issuers: try checkIssuer(entry)
        case .authorities, .certificates: try checkCertificate(entry)
        case .clients: try checkClient(entry)
        }
    }

    private static func checkClient(_ entry: ConfigurationEntry) throws(Flaw) {
        // The entry may have no ID yet, but the check of a change needs a valid one.
        let placeholderID: String = OAuthClientID.of(
            random: String(repeating: "0", count: 2 * OAuthClientID.randomByteCount))
        // An omitted list has a meaning of its own, and a request cannot tell the two apart.
        let hasEmptyList: Bool = entry.fieldPlaces["audiences"] != nil && entry.texts("audiences").isEmpty
        try require(!hasEmptyList, "audiences", "must not be empty; list the services that the client may call")
        try checkCreation(of: entry.withoutRandomID, as: NewOAuthClientFields.self)
        try check(ChangeOAuthClient(id: placeholderID, name: entry.name, scopes: entry.texts("scopes")))
    }

    private static func checkRole(_ entry: ConfigurationEntry) throws(Flaw) {
        // This change has only a name, so it checks just that.
        try check(RemoveRole(name: entry.name))
        let allow: [RolePermission] = entry.texts("allow").compactMap(RolePermission.init)
        try checkCreation(of: entry, as: NewRoleFields.self)
        let limits = RoleLimits(
            allow: allow, subjects: entry.texts("subjects"), scopes: entry.texts("scopes"),
            audiences: entry.texts("audiences"),
            projects: entry.texts("projects"), secondsMax: entry.values["expires_in_max"]?.integerValue ?? 0)
        do throws(CommandRefusal) { try limits.check() } catch { throw flaw(error) }
    }

    private static func checkIssuer(_ entry: ConfigurationEntry) throws(Flaw) {
        func optional(_ field: String) -> String? { entry.text(field).isEmpty ? nil : entry.text(field) }
        let refreshSeconds: Int64? = entry.values["refresh_seconds"]?.integerValue
        if entry.values["keys"] != .null {
            try require(optional("keys_url") == nil, "keys_url", "cannot be combined with keys")
            try require(
                refreshSeconds == IssuerRecord.refreshSecondsDefault, "refresh_seconds", "cannot be combined with keys")
        }
        try require(
            entry.rules.count <= StateLimits.issuerRulesMax, "rules",
            "must have at most \(StateLimits.issuerRulesMax) rules")
        try checkCreation(of: entry, as: NewIssuerFields.self)
        for field in ["discovery_url", "keys_url"] {
            guard let url = optional(field) else { continue }
            do { _ = try WebURL(url) } catch { throw Flaw(field: field, message: "field \"\(field)\" \(error)") }
        }
        var issuer = NewIssuer(
            name: entry.name, issuer: entry.text("issuer"), audiences: entry.texts("audiences"),
            clientID: optional("client_id"),
            source: optional("keys_url") == nil ? .discovery : .url, keysURL: optional("keys_url"),
            refreshSeconds: refreshSeconds)
        issuer.discoveryURL = optional("discovery_url")
        issuer.loginScopes = entry.texts("login_scopes")
        issuer.audienceClaim = optional("audience_claim")
        issuer.subjectClaim = optional("subject_claim")
        try check(issuer)
    }

    private static func checkCertificate(_ entry: ConfigurationEntry) throws(Flaw) {
        let projects: [String] = entry.texts("projects")
        guard entry.kind == .authorities else {
            return try check(
                ChangeCertificate(
                    fingerprint: entry.id, name: entry.name, summary: entry.text("description"), projects: projects))
        }
        let isAuthority: Bool = (try? Certificate(pem: entry.text("certificate")))?.isAuthority == true
        try require(isAuthority, "certificate", "is not a CA certificate; list it under certificates")
        if let rule: String = RevocationListURL.flaw(in: entry.text("crl_url")) {
            try require(entry.text("crl_url").isEmpty, "crl_url", RefusalWording.text(forRule: rule))
        }
        try check(
            ChangeAuthority(
                fingerprint: entry.id, name: entry.name, summary: entry.text("description"), projects: projects,
                listURL: entry.text("crl_url"), listRefreshSeconds: entry.values["crl_refresh_seconds"]?.integerValue))
    }

    private static func checkCreation(of entry: ConfigurationEntry, as fields: (some Fields).Type) throws(Flaw) {
        try check(.object(ChangeRequest.creation(of: entry).body ?? [:]), as: fields)
    }

    /// Reads a request as a member does.
    private static func check<Request: Fields>(_ body: JSON, as _: Request.Type) throws(Flaw) {
        do throws(JSONFieldError) {
            _ = try Body<Request>(request: body)
        } catch {
            throw Flaw(
                field: String(error.field.prefix { !".[".contains($0) }), message: Table.printable(error.message))
        }
    }

    private static func require(_ condition: Bool, _ field: String, _ rule: String) throws(Flaw) {
        if !condition { throw Flaw(field: field, message: "field \"\(field)\" \(rule)") }
    }

    private static func check(_ change: any Change) throws(Flaw) {
        do throws(CommandRefusal) { try change.check() } catch { throw flaw(error) }
    }

    /// The state machine's `summary` is called `description` in the file.
    private static func flaw(_ refusal: CommandRefusal) -> Flaw {
        let path: String = refusal.field ?? ""
        let field: Substring =
            path.split(whereSeparator: ".[".contains).first { $0 != "rule" && $0 != "settings" } ?? ""
        return Flaw(
            field: field == "summary" ? "description" : String(field),
            message: Table.printable(RefusalWording.text(for: refusal)))
    }
}
