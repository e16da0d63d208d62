import Crypto
import JOSE
import Notation
import Testing

@testable import Commands
@testable import credence

@Suite("The plan of apply")
struct ConfigurationPlanTests {
    private static let now: Int64 = 1_800_000_000
    private static let firstID: String = "client-" + String(repeating: "1", count: 20)
    private static let secondID: String = "client-" + String(repeating: "2", count: 20)

    private static func plan(_ file: String, on cluster: String, prunes: Bool = false, caller: JSON = .null) throws
        -> ConfigurationPlan
    {
        var current = ClusterConfiguration()
        current.configuration = try ConfigurationReader.read(cluster)
        current.caller = CallerAccess(caller)
        return try ConfigurationPlan(try ConfigurationReader.read(file), for: current, prunes: prunes, now: now)
    }

    private static func problem(_ body: () throws -> ConfigurationPlan) -> String {
        do { return "no problem: \(try body().changes.map(\.text))" } catch {
            return (error as? ConfigurationProblems)?.all.first?.message ?? ""
        }
    }

    /// Each rule is given as NAME or NAME=SCOPE, and matches the subject NAME.
    private static func issuer(_ rules: String..., more: String = "") -> String {
        let texts: [String] = rules.map { rule in
            let parts: [Substring] = rule.split(separator: "=")
            return "{name: \(parts[0]), match: {sub: \(parts[0])}, scopes: [\(parts.dropFirst().first ?? "read")]}"
        }
        return
            "issuers: [{name: corp, issuer: 'https://c', audiences: [a], \(more) rules: [\(texts.joined(separator: ", "))]}]"
    }

    private static func ruleNames(_ plan: ConfigurationPlan) -> [String]? {
        guard case .update(_, let new)? = plan.changes.first else { return nil }
        return new.rules.compactMap { $0["name"]?.stringValue }
    }

    @Test("an export from a later member can be applied, and what it omits is neither changed nor pruned")
    func laterMember() throws {
        var cluster = ClusterConfiguration()
        cluster.configuration.settings = ["voters_max": 5, "later_setting": 1, "audit_tokens": "later"]
        let roles: [JSON] = [["name": "a", "allow": ["audit"], "later_field": 1], ["name": "b", "allow": ["later"]]]
        cluster.configuration.entries[.roles] = roles.map { ClusterConfiguration.entry(.roles, $0, now: Self.now) }
        #expect(
            cluster.labelsOfLaterVersion == [#"setting "later_setting""#, #"setting "audit_tokens""#, #"role "b""#])
        var file = try ConfigurationReader.read(ConfigurationText.yaml(cluster.exported))
        #expect(try ConfigurationPlan(file, for: cluster, prunes: true, now: Self.now).changes.isEmpty)
        file.settings["voters_max"] = 3
        #expect(try ConfigurationPlan(file, for: cluster, prunes: true, now: Self.now).changes.count == 1)
    }

    @Test("only --prune removes, only from sections that the file has, and after everything else")
    func pruning() throws {
        let cluster: String =
            "roles: [{name: old, allow: audit}]\nclients: [{name: c, client_id: \(Self.firstID), scopes: [read]}]"
        let file: String = "roles: [{name: new, allow: audit}]"
        #expect(try Self.plan(file, on: cluster).changes.map(\.title) == [#"create role "new""#])
        #expect(
            try Self.plan(file, on: cluster, prunes: true).changes.map(\.title) == [
                #"create role "new""#, #"remove role "old""#,
            ])
        #expect(
            try Self.plan("roles: []\nclients: []", on: cluster, prunes: true).changes.map(\.title) == [
                #"remove client "c""#, #"remove role "old""#,
            ])
        #expect(try Self.plan(cluster, on: cluster, prunes: true).changes.isEmpty)
    }

    @Test("the rules of a listed issuer are complete, with or without --prune", arguments: [false, true])
    func completeRules(prunes: Bool) throws {
        let plan = try Self.plan(Self.issuer("n", "b", "a"), on: Self.issuer("a", "x", "b"), prunes: prunes)
        #expect(Self.ruleNames(plan) == ["n", "b", "a"])
    }

    @Test("an omitted resource is drift, unless the files manage other names")
    func drift() throws {
        let cluster = "roles: [{name: shop-ci, allow: audit}, {name: bank, allow: audit}]"
        #expect(try Self.plan("roles: [{name: bank, allow: audit}]", on: cluster).hasDrift)
        #expect(try !Self.plan("manages: bank\nroles: [{name: bank, allow: audit}]", on: cluster).hasDrift)
        #expect(try !Self.plan("clients: []", on: cluster).hasDrift)
        let pruned = try Self.plan("manages: [shop-*]\nroles: []", on: cluster, prunes: true)
        #expect(pruned.changes.map(\.title) == [#"remove role "shop-ci""#])
    }

    @Test(
        "a value that a template left is an error, unless the cluster already has it",
        arguments: [
            "'${TEAM}'", "repo:$TEAM/app", "$(TEAM)", "''", "'a/{{ team }}'", "<no value>", "None", "yes", "Off",
            "1.2345678e+07",
        ])
    func templateValues(value: String) throws {
        let file = Self.issuer("me").replacing("sub: me", with: "sub: \(value)")
        #expect(Self.problem { try Self.plan(file, on: Self.issuer("me")) }.hasPrefix("\""))
        let exported = ConfigurationText.yaml(try ConfigurationReader.read(file))
        #expect(try Self.plan(exported, on: file).changes.isEmpty)
    }

    @Test("a file cannot take over a client that it does not manage")
    func takeover() {
        let cluster = "clients: [{name: bank-pay, client_id: bank/pay, scopes: [a]}]"
        let file = "manages: [shop-*]\n" + cluster.replacing("bank-", with: "shop-")
        #expect(Self.problem { try Self.plan(file, on: cluster) }.contains("matches no pattern"))
    }

    @Test("an administrator's renewable certificate is drift unless the files list it, and is never pruned")
    func renewableAdministrator() throws {
        let entry = try ApplyBench.Holder("c").entry("c")
        var resource = try #require(entry.objectValue)
        resource["renewable"] = true
        var cluster = ClusterConfiguration()
        cluster.configuration.entries[.certificates] = [
            ClusterConfiguration.entry(.certificates, .object(resource), now: Self.now)
        ]
        let restricted = JSON.object(
            JSONObject([("name", "c"), ("restricted", true), ("certificate", entry["certificate"] ?? .null)]))
        let narrower = try ConfigurationReader.read(JSON.object(["certificates": [restricted]]).encodedString)
        #expect(
            Self.problem { try ConfigurationPlan(narrower, for: cluster, prunes: false, now: Self.now) }.contains(
                "differs"))
        for listed in [[], [entry]] {
            let file = try ConfigurationReader.read(JSON.object(["certificates": .array(listed)]).encodedString)
            let plan = try ConfigurationPlan(file, for: cluster, prunes: true, now: Self.now)
            #expect(plan.changes.isEmpty && plan.hasDrift == listed.isEmpty)
        }
    }

    @Test("an entry that matches renewable certificates by name is compared with each of them")
    func renewableNamesakes() throws {
        var cluster = ClusterConfiguration()
        cluster.configuration.entries[.certificates] = try [true, false].map { isRestricted in
            var entry = ConfigurationEntry(
                .certificates, try ApplyBench.Holder("c").entry("c", restricted: isRestricted))
            entry.unmanagedReason = .renewable
            entry.formerFingerprints = ["first"]
            return entry
        }
        var file = TrustConfiguration()
        file.entries[.certificates] = [
            ConfigurationEntry(.certificates, try ApplyBench.Holder("c").entry("c", restricted: true))
        ]
        file.entries[.certificates]?[0].fieldPlaces["restricted"] = FilePlace(file: "file", line: 1)
        let problems = #expect(throws: ConfigurationProblems.self) {
            try ConfigurationPlan(file, for: cluster, prunes: false, now: Self.now)
        }
        #expect(problems?.all.contains { $0.message.contains("differs") } == true)
    }

    @Test("a certificate is trusted if it only has the name of an entry that was never renewed")
    func namesakeOfUnrenewed() throws {
        var entry = ConfigurationEntry(.certificates, try ApplyBench.Holder("c").entry("c", restricted: true))
        entry.unmanagedReason = .renewable
        var cluster = ClusterConfiguration()
        cluster.configuration.entries[.certificates] = [entry]
        var file = TrustConfiguration()
        file.entries[.certificates] = [
            ConfigurationEntry(.certificates, try ApplyBench.Holder("c").entry("c", restricted: true))
        ]
        #expect(
            try ConfigurationPlan(file, for: cluster, prunes: false, now: Self.now).changes.map(\.action) == ["create"])
    }

    @Test("a scope must not name a role that is missing afterwards")
    func roleScopes() throws {
        let client = "clients: [{name: c, client_id: \(Self.firstID), scopes: ['role:old']}]"
        let cluster = "roles: [{name: old, allow: audit}]\n" + client
        let renamed = "roles: [{name: new, allow: audit}]\n"
        for file in [renamed, renamed + client, client.replacing("old", with: "typo"), Self.issuer("me='role:typo'")] {
            #expect(
                Self.problem { try Self.plan(file, on: cluster, prunes: true) }.contains("would not exist"), "\(file)")
        }
        #expect(
            try Self.plan(renamed + client.replacing("old", with: "new"), on: cluster, prunes: true).changes.count == 3)
        #expect(try Self.plan(client.replacing("name: c", with: "name: d"), on: client).changes.count == 1)
    }

    @Test("a client that is replaced by one with similar access is a suspected rename")
    func renames() throws {
        func count(_ fields: String) throws -> Int {
            let cluster = "clients: [{name: c, client_id: \(Self.firstID), scopes: [a]}]"
            return SuspectedRename.all(
                in: try Self.plan("clients: [{name: d, \(fields)}]", on: cluster, prunes: true).changes
            ).count
        }
        #expect(try count("scopes: [a], audiences: ['**']") == 1)
        #expect(try count("scopes: [a, b]") == 1 && count("client_id: \(Self.secondID), scopes: [a]") == 1)
        #expect(
            try count("scopes: [b]") == 0 && count("scopes: [a], audiences: [x]") == 0
                && count("client_id: \(Self.firstID), scopes: [a]") == 0)
    }

    @Test("a client is found by its ID, or else by its name")
    func clients() throws {
        let cluster: String =
            "clients: [{name: c, client_id: \(Self.firstID), scopes: [a]}, {name: c, client_id: \(Self.secondID), scopes: [b]}]"
        #expect(
            try Self.plan("clients: [{name: c, scopes: [b]}, {name: c, scopes: [a]}]", on: cluster, prunes: true)
                .changes.isEmpty)
        let renamed: ConfigurationPlan = try Self.plan(
            "clients: [{name: d, client_id: \(Self.secondID), scopes: [b]}]", on: cluster)
        #expect(renamed.changes.map(\.text) == ["update client \"c\"\n    name: c -> d"])
        #expect(Self.problem { try Self.plan("clients: [{name: c, scopes: [z]}]", on: cluster) }.contains("ambiguous"))
    }

    @Test("the caller's own client and rule are neither pruned nor stripped of admin")
    func ownAccess() throws {
        let client: String = "clients: [{name: c, client_id: \(Self.firstID), scopes: [admin]}]"
        let asClient: JSON = ["clients": [.string(Self.firstID)]]
        let kept: ConfigurationPlan = try Self.plan("clients: []", on: client, prunes: true, caller: asClient)
        #expect(kept.changes.isEmpty && kept.notices.count == 1)
        #expect(
            Self.problem { try Self.plan(client.replacing("admin", with: "read"), on: client, caller: asClient) }
                .contains("your own access"))

        let cluster: String = Self.issuer("me=admin", "other=admin")
        let signedIn: JSON = ["issuers": ["corp"], "issuer_claims": ["sub": "me", "aud": "a"]]
        #expect(try Self.plan("issuers: []", on: cluster, prunes: true, caller: signedIn).changes.isEmpty)
        #expect(
            Self.problem { try Self.plan(Self.issuer(), on: cluster, caller: ["issuers": ["corp"]]) }.contains(
                "your own access"))
        for file in [Self.issuer(), Self.issuer("me"), cluster.replacing("[a]", with: "[b]")] {
            #expect(Self.problem { try Self.plan(file, on: cluster, caller: signedIn) }.contains("your own access"))
        }
    }

    @Test("removing a rule that limits projects warns")
    func wideningPrune() throws {
        let limiting: String = "{name: limit, match: {groups: g}, scopes: [read], projects: [p]}, "
        let cluster: String = Self.issuer("me=admin").replacing("rules: [", with: "rules: [" + limiting)
        #expect(
            try Self.plan(Self.issuer("me=admin"), on: cluster, prunes: true).notices.first?.contains("more access")
                == true)
    }

    @Test("the plan marks each change that can make a principal an administrator")
    func adminMarks() throws {
        func marks(_ file: String, on cluster: String = "version: 1") throws -> [Bool] {
            let changes: [PlannedChange] = try Self.plan(file, on: cluster, prunes: true).changes
            #expect(changes.allSatisfy { $0.text.contains("(grants admin)") == ($0.json["grants_admin"] == true) })
            return changes.map(\.grantsAdmin)
        }
        let pem: String = JSON.string(try ApplyBench.Holder("c", isAuthority: true).certificate.pem).encodedString
        for section in ["certificates", "authorities"] {
            func entry(_ more: String) -> String { "\(section): [{name: c, certificate: \(pem), \(more)}]" }
            let open: String = entry("restricted: false")
            #expect(try marks(open) == [true] && marks(open, on: entry("restricted: true")) == [true])
            #expect(try marks(entry("")) == [false])
            #expect(
                try marks(entry("restricted: true")) == [false]
                    && marks(entry("type: metrics, restricted: false")) == [false])
            #expect(try marks(entry("description: d, restricted: false"), on: open) == [false])
        }
        let client: String = "clients: [{name: c, scopes: [admin]}]"
        #expect(try marks(client, on: client.replacing("admin", with: "read")) == [true])
        func listing(_ audience: String) -> String { client.replacing("}", with: ", audiences: ['\(audience)']}") }
        #expect(try marks(listing("@cluster"), on: listing("a")) == [true])
        #expect(try marks("version: 1\n" + client, on: listing("**")) == [])
        #expect(try marks(listing("a"), on: listing("**")) == [false])
        #expect(try marks(client.replacing("admin", with: "read")) == [false])

        let admin: String = Self.issuer("me=admin")
        let limited: String = admin.replacing(
            "rules: [", with: "rules: [{name: limit, match: {groups: g}, scopes: [read], projects: [p]}, ")
        #expect(try marks(admin, on: Self.issuer("me")) == [true] && marks(admin, on: limited) == [true])
        #expect(try marks(Self.issuer("me=admin", more: "keys_url: 'https://k',"), on: admin) == [true])
        #expect(try marks(Self.issuer("you", "me=admin"), on: admin) == [false] && marks(limited, on: admin) == [false])
    }

    @Test("an export lists the cluster for a rule that reads the API without a list, and changes nothing")
    func ruleWithoutAudiences() throws {
        let stored: String = Self.issuer("me=read")
        let exported: String = ConfigurationText.yaml(try ConfigurationReader.read(stored))
        #expect(exported.contains("@cluster"))
        for file in [stored, exported] { #expect(try Self.plan(file, on: stored).changes.isEmpty) }
    }

    @Test("the plan shows the fingerprints of keys, and an unchecked plan keeps the keys of the caller's issuer")
    func issuerKeys() throws {
        let holders: [ApplyBench.Holder] = [try ApplyBench.Holder("old"), try ApplyBench.Holder("new")]
        func file(_ holders: [ApplyBench.Holder]) -> String {
            let pem: JSON = .string(holders.map(\.certificate.pem).joined(separator: "\n"))
            return Self.issuer("me=admin", more: "keys: \(pem.encodedString),")
        }
        func unchecked(_ text: String) throws -> ConfigurationPlan {
            let signedIn: JSON = ["issuers": ["corp"], "issuer_claims": ["sub": "me", "aud": "a"]]
            var plan: ConfigurationPlan = try Self.plan(text, on: file([holders[0]]), caller: signedIn)
            try plan.adopt(.unavailable(reason: "the member is old"))
            return plan
        }
        let text: String = try unchecked(file(holders)).changes[0].text
        for holder in holders { #expect(text.contains(Hex.encode(SHA256.hash(holder.key.publicKey.spki)))) }
        for replaced in [file([holders[1]]), Self.issuer("me=admin")] {
            #expect(Self.problem { try unchecked(replaced) }.contains("your own access"))
        }
    }

    @Test("a client's claims keep their types through a file and an export, in any order")
    func clientClaims() throws {
        func bodies(_ file: String, on cluster: String) throws -> [JSONObject] {
            try Self.plan(file, on: cluster).changes.flatMap(ChangeRequest.all).compactMap(\.body)
        }
        func file(_ more: String) -> String { "clients: [{name: c, client_id: \(Self.firstID), scopes: [a], \(more)}]" }
        let full = file("token_type: jwt, claims: {z: [7, '7', 007, 1.5, {b: True}, 'true'], a: Web}")
        let claims: JSON = ["a": "Web", "z": [7, "7", "007", .double(1.5), ["b": true], "true"]]
        #expect(try bodies(full, on: file("")) == [["claims": claims, "token_type": "JWT"]])
        #expect(try bodies(file(""), on: full) == [["claims": [:], "token_type": "at+jwt"]])
        #expect(try bodies(ConfigurationText.yaml(ConfigurationReader.read(full)), on: full).isEmpty)
        #expect(try Self.plan(full, on: file("")).notices.isEmpty)
        #expect(try Self.plan(file(""), on: full).notices.isEmpty)
        #expect(Self.problem { try Self.plan(file("claims: {sub: x}"), on: full) }.contains("reserves"))
        #expect(Self.problem { try Self.plan(file("claims: {role: }"), on: full) }.contains("must have a value"))
    }

    @Test("a client without audiences is refused where a member of 0.8.0 would give it every audience")
    func optionalAudiences() throws {
        var cluster = ClusterConfiguration()
        cluster.configuration.settings["client_audiences"] = "optional"
        let file = try ConfigurationReader.read("clients: [{name: c, scopes: [a]}]")
        #expect(
            Self.problem { try ConfigurationPlan(file, for: cluster, prunes: false, now: Self.now) }.contains("every"))
    }

    @Test("audiences keep their order, and an empty list removes a client's")
    func audiences() throws {
        func bodies(_ file: String, on cluster: String = "version: 1") throws -> [JSONObject] {
            try Self.plan(file, on: cluster).changes.flatMap(ChangeRequest.all).compactMap(\.body)
        }
        let open: String = "clients: [{name: c, client_id: \(Self.firstID), scopes: [a]}]"
        let limited: String = open.replacing("}", with: ", audiences: [z, b], exchange_from: [g]}")
        #expect(try bodies(open) == [["name": "c", "scopes": ["a"]]])
        #expect(
            try bodies(limited) == [["name": "c", "scopes": ["a"], "audiences": ["z", "b"], "exchange_from": ["g"]]])
        #expect(try bodies(limited.replacing("z, b", with: "b, z"), on: limited) == [["audiences": ["b", "z"]]])
        #expect(
            try bodies("version: 1\n" + open, on: limited.replacing("z, b", with: "'**'")) == [["exchange_from": []]])
        #expect(!ConfigurationText.yaml(try ConfigurationReader.read(open)).contains("audiences"))
        #expect(ConfigurationText.yaml(try ConfigurationReader.read(limited)).contains("audiences: [z, b]"))

        let rules: String = Self.issuer("x", "y").replacing("name: y,", with: "name: y, audiences: [d],")
        let sent: [JSON]? = try bodies(rules).last?["rules"]?.arrayValue
        #expect(sent?.map { $0["audiences"] } == [[], ["d"]])
    }

    @Test("the certificates of a removed role are not pruned")
    func certificatesOfRoles() throws {
        let pem: JSON = .string(try ApplyBench.Holder("c").certificate.pem)
        var cluster = ClusterConfiguration()
        cluster.configuration = try ConfigurationReader.read("roles: [{name: shop, allow: audit}]")
        cluster.configuration.entries[.certificates] = [
            ClusterConfiguration.entry(.certificates, ["name": "c", "certificate": pem, "role_id": "1"], now: 0)
        ]
        let file: TrustConfiguration = try ConfigurationReader.read("roles: []\ncertificates: []")
        let plan = try ConfigurationPlan(file, for: cluster, prunes: true, now: 0)
        #expect(plan.changes.map(\.title) == [#"remove role "shop""#] && plan.notices.count == 1)
    }

    @Test("what the cluster would reject is reported before the first change")
    func problems() {
        let cluster: String = Self.issuer() + "\nsettings: {token_seconds_max: 7200}"
        #expect(
            Self.problem { try Self.plan(Self.issuer().replacing("//c", with: "//d"), on: cluster) }.contains(
                "cannot be changed"))
        #expect(
            Self.problem { try Self.plan(Self.issuer().replacing("corp", with: "firm"), on: cluster) }.contains(
                "same issuer URL"))
        #expect(
            Self.problem { try Self.plan("settings: {token_seconds_default: 7201}", on: cluster) }.contains(
                "token_seconds_default"))
        #expect(
            Self.problem { try Self.plan("settings: {token_algorithm: RS256}", on: cluster) }.contains("key rotate"))
    }

    @Test("a revoked, expired or self-renewing certificate is not exported, pruned or trusted again")
    func unmanagedCertificates() throws {
        func resource(until: Int64, _ more: JSONObject = [:]) throws -> JSON {
            let key: PrivateKey = try PrivateKey.generate(.p256)
            let template = CertificateTemplate(
                commonName: "c", notBeforeAt: 1, notAfterAt: until, isAuthority: false, usages: [])
            var object: JSONObject = more
            object["name"] = object["name"] ?? "c"
            object["certificate"] = .string(
                try Certificate.issue(template, publicKey: key.publicKey, issuer: nil, key: key).pem)
            return .object(object)
        }
        let revoked: JSON = try resource(until: Self.now + 1, ["revoked": true])
        var cluster = ClusterConfiguration()
        cluster.configuration.entries[.certificates] = try [
            revoked, resource(until: Self.now - 1),
            resource(until: Self.now + 1, ["name": "sensor", "renewable": true, "former_fingerprints": ["first"]]),
        ].map { ClusterConfiguration.entry(.certificates, $0, now: Self.now) }
        #expect(ConfigurationText.json(cluster.exported)["certificates"] == .array([]))

        var file = TrustConfiguration()
        file.entries[.certificates] = try [
            revoked, resource(until: Self.now - 1), resource(until: Self.now - 1, ["name": "sensor"]),
        ]
        .map { ConfigurationEntry(.certificates, $0) }
        let plan = try ConfigurationPlan(file, for: cluster, prunes: true, now: Self.now)
        #expect(plan.changes.isEmpty && plan.notices.count == 3, "\(plan.notices)")

        let unexpired: JSON = try resource(until: Self.now + 1, ["name": "sensor"])
        file.entries[.certificates] = [ConfigurationEntry(.certificates, unexpired)]
        func problem() -> String {
            Self.problem { try ConfigurationPlan(file, for: cluster, prunes: true, now: Self.now) }
        }
        #expect(problem().contains("is not trusted"))

        let replaced = ConfigurationEntry(.certificates, try resource(until: Self.now + 1))
        let successor: JSON = try resource(until: Self.now + 1, ["former_fingerprints": [.string(replaced.id)]])
        cluster.configuration.entries[.certificates] = [
            ClusterConfiguration.entry(.certificates, successor, now: Self.now)
        ]
        file.entries[.certificates] = [replaced]
        #expect(try ConfigurationPlan(file, for: cluster, prunes: true, now: Self.now).changes.isEmpty)
        cluster.configuration.entries[.certificates]?[0].values["projects"] = ["shop"]
        #expect(problem().contains("its field projects differs"))
    }
}
