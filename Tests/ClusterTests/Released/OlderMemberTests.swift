import Bodies
import JOSE
import TestTraits
import Testing

extension ClusterTests {
    /// Each test causes one condition on a released member and on a current one. The first has only a text for it.
    @Suite("The codes that older members do not send", .needsFakeTime, .needsReleasedBinaries)
    struct OlderMemberTests {
        private struct Site {
            let cluster: ReleasedCluster
            let member: Member

            /// Runs a script in the cluster's directory. `api METHOD PATH [OPTION...]` prints a response with its headers.
            func run(_ script: String) async throws -> Command {
                let prelude = """
                    cd \(cluster.directory); export CREDENCE_ADDRESS=unix:\(member.socket)
                    credence() { "$0" "$@"; }
                    api() { curl -si --unix-socket \(member.socket) -X "$1" "http://localhost$2" "${@:3}"; }

                    """
                return try await cluster.run(["-c", prelude + script, Binary.path], binary: "bash")
            }

            /// The code in the header, or else the one in the text.
            func code(of script: String) async throws -> (code: String?, isInHeader: Bool) {
                let response = try await run(script).output
                if let header = response.firstMatch(of: /(?i)credence-error: (\w+)/) { return (String(header.1), true) }
                let body = try JSON(parsing: String(response.drop { $0 != "{" }))
                let challenge = response.firstMatch(of: /(?i)www-authenticate: (.*)/).map { String($0.1) } ?? ""
                return (
                    OlderMemberText.errorCode(of: body["error"]?.stringValue ?? "", challenge: challenge)?.rawValue,
                    false
                )
            }
        }

        /// The body runs first with the released binary, and then with the current one.
        private func withBothVersions(of release: Release, _ body: (Site, _ binary: String) async throws -> Void)
            async throws
        {
            for isReleased in [true, false] {
                try await withReleasedCluster(release) { cluster in
                    let binary = isReleased ? try await cluster.releasedBinary() : Binary.path
                    try await body(Site(cluster: cluster, member: cluster.members[0]), binary)
                }
            }
        }

        @Test("an error has the same code in every version", .ci, arguments: Release.runnable)
        func errors(release: Release) async throws {
            try await withBothVersions(of: release) { site, binary in
                try await site.cluster.startAll(binary: binary)
                let json = "-H Content-Type:application/json"
                var causes: [(ErrorCode, String)] = [
                    (.unknownRoute, "api GET /1.0/nothing"), (.memberUnknown, "api DELETE /1.0/cluster/members/nobody"),
                ]
                // Only the commands that need 0.3.0 or later ask for this code.
                if release.featureLevel >= 3 {
                    let bearer = #"-H "Authorization: Bearer $(credence token create --subject a --scope read)""#
                    causes.append(
                        (.missingScope, "curl -sik -X DELETE https://\(site.member.address)/1.0/keys/none \(bearer)"))
                }
                if release.featureLevel >= 3 {
                    let holder = "credence role create few --allow tokens --subject a --scope b --audience c >&2"
                    let bearer = #"-H "Authorization: Bearer $(credence token create --subject h --scope role:few)""#
                    let request =
                        #"curl -sik https://\#(site.member.address)/1.0/tokens \#(json) -d '{"subject":"x","scopes":["b"],"audience":["c"]}'"#
                    causes.append((.roleForbids, "\(holder); \(request) \(bearer)"))
                }
                let addition = """
                    openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=c -keyout c.key -out c.crt
                    credence trust add-certificate c.crt >&2
                    curl -sik https://\(site.member.address)/1.0/certificates --cert c.crt --key c.key \(json) -d '{"type":"client"}'
                    """
                let keyImport = """
                    credence key import --kind pem --kid twice c.key >&2
                    jq -Rs '{kind: "pem", kid: "twice", pem: .}' c.key | api POST /1.0/keys/import \(json) -d @-
                    """
                causes.append((.certificateExists, addition))
                if release.featureLevel >= 3 { causes.append((.signingKeyExists, keyImport)) }
                if release.featureLevel >= 7 {
                    let key =
                        #"{"sha256":"\#(String(repeating: "a", count: 64))","subject":"a","audience":["a"],"expires_at":"2099-01-01T00:00:00Z"}"#
                    let request = "api POST /1.0/tokens/import \(json) -d '{\"keys\":[\(key)]}'"
                    causes.append((.lifetimeExceeded, "credence config set api_key_seconds_max=3600 >&2; \(request)"))
                }
                for (code, script) in causes {
                    let found = try await site.code(of: script)
                    #expect(found.code == code.rawValue, "\(script)")
                    #expect(found.isInHeader || binary != Binary.path, "\(script)")
                }
                guard release.featureLevel >= 7 else { return }
                let removal = try await site.run("credence cluster remove nobody --yes")
                #expect(removal.errorOutput.contains("see `credence cluster list`"), "\(removal.transcript)")
                let keys = try await site.run(
                    #"printf 'sha256,subject,audience,expires_at\n%064d,a,a,2099-01-01\n' 1 | credence token import -"#)
                #expect(keys.exitCode == 2 && keys.errorOutput.contains("line 2"), "\(keys.transcript)")
            }
        }

        @Test(
            "the doctor and the backup job recognize a superseded member and verifier", .ci,
            arguments: Release.runnable.filter { $0.featureLevel >= 6 })
        func superseded(release: Release) async throws {
            try await withBothVersions(of: release) { site, binary in
                let verifier = Site(cluster: site.cluster, member: try #require(site.cluster.verifiers.first))
                for (site, cause) in [(site, HaltCause.superseded), (verifier, .supersededVerifier)] {
                    try Files.write("m9", to: "\(site.member.data)/superseded")
                    try await site.cluster.launch(site.member, binary: binary)
                    let findings = try await eventually("the doctor reports") {
                        try? JSON(parsing: await site.run("credence doctor --format json").output).arrayValue
                    }
                    for check in ["ready", "this member"] {
                        let finding = findings.first { $0["check"]?.stringValue == check }
                        #expect(finding?.encodedString.contains("a-member-was-superseded") == true, "\(findings)")
                    }
                    let isToldToWait = findings.contains {
                        $0["advice"]?.stringValue?.hasPrefix("wait for this") == true
                    }
                    #expect(isToldToWait == (cause == .supersededVerifier))
                    let readiness = try await site.run("api GET /readyz").output
                    #expect(readiness.contains(cause.rawValue + "\"}") == (binary == Binary.path), "\(readiness)")
                }
                let backup = try await site.run("mkdir backups; credence snapshot save backups --key-in-clear")
                #expect(
                    backup.exitCode == 1 && backup.errorOutput.contains("lacks all later changes"),
                    "\(backup.transcript)")
            }
        }

        @Test(
            "a warning about an overridden setting is told from the others", .ci,
            arguments: Release.runnable.filter { $0.featureLevel >= 7 })
        func overriddenSetting(release: Release) async throws {
            try await withBothVersions(of: release) { site, binary in
                try await site.cluster.startAll(binary: binary)
                let added = try await site.run(
                    """
                    openssl genpkey -algorithm ed25519 -out twin.key
                    for name in old new; do openssl req -x509 -key twin.key -subj /CN=twin -days 900 -out $name.crt; done
                    credence authority add old.crt --name old --restricted --project a >&2
                    jq -Rs '{certificate: ., name: "new"}' new.crt | api POST /1.0/authorities -H Content-Type:application/json -d @-
                    """)
                let result = try JSON(parsing: String(added.output.drop { $0 != "{" }))["metadata"]
                let warnings = result?["warnings"]?.arrayValue?.compactMap(\.stringValue) ?? []
                let kinds = result?["warning_kinds"]?.arrayValue
                #expect((kinds != nil) == (binary == Binary.path))
                let areOverridden =
                    kinds?.map { $0 == "overridden" } ?? warnings.map(OlderMemberText.isAboutOverriddenSetting)
                #expect(areOverridden.count == warnings.count && areOverridden.count { $0 } == 1, "\(added.transcript)")
            }
        }
    }
}
