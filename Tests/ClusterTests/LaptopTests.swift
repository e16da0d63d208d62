import JOSE
import Testing

extension ClusterTests {
    @Suite("The CLI on a laptop")
    struct LaptopTests {
        /// `on prod` and `on staging` use the first members' sockets. The laptop is enrolled in both clusters.
        private struct Laptop {
            let shell: ClusterShell
            let cluster: TestCluster
            let prelude: String

            @discardableResult func run(_ script: String) async throws -> Command {
                let command = try await attempt(script)
                try #require(command.exitCode == 0, "\(script)\n\(command.transcript)")
                return command
            }

            func attempt(_ script: String) async throws -> Command { try await shell.attempt(prelude + script) }

            func json(_ script: String) async throws -> JSON { try JSON(parsing: try await run(script).output) }
        }

        private func withLaptop(_ names: [String] = ["m1"], _ body: (Laptop) async throws -> Void) async throws {
            try await withCluster(names) { prod in
                try await withCluster(["s1"]) { staging in
                    let prelude = """
                        unset CREDENCE_ADDRESS CREDENCE_DATA CREDENCE_REMOTE
                        prod=\(await prod[0].data) staging=\(await staging[0].data)
                        on() { credence "${@:2}" --data "${!1}"; }
                        enroll() { credence remote add "$1" "$(on "$1" trust add laptop --admin 2>/dev/null)" "${@:2}"; }

                        """
                    let shell = try await ClusterShell(prod, directory: "\(prod.directory)/laptop")
                    let laptop = Laptop(shell: shell, cluster: prod, prelude: prelude)
                    try await laptop.run("enroll prod; enroll staging")
                    try await body(laptop)
                }
            }
        }

        @Test("whoami and prompts name the cluster, and an ignored setting is reported once")
        func choice() async throws {
            try await withLaptop { laptop in
                let switched = try await laptop.run("credence remote switch prod 2>/dev/null; credence whoami -o json")
                let identity = try JSON(parsing: switched.output)
                #expect(switched.errorOutput.isEmpty && identity["selected_by"] == "the default remote")
                #expect(identity["entry"] == "laptop" && identity["remote"] == "prod")
                #expect(await identity["address"]?.stringValue == laptop.cluster[0].address)

                let prompt = try await laptop.attempt("echo n | script -qec 'credence cluster set-time' /dev/null")
                let name = try #require(identity["cluster"]?.stringValue)
                #expect(prompt.output.contains("Cluster: \(name) at") && prompt.output.contains("(remote prod)"))

                let both = try await laptop.run(
                    "CREDENCE_REMOTE=prod CREDENCE_ADDRESS=unix:$staging/credence.sock credence token list --name x")
                #expect(both.errorOutput.ranges(of: "CREDENCE_REMOTE is ignored").count == 1, "\(both.transcript)")

                try await laptop.run("credence remote switch local; credence remote switch staging")
                let listed = try await laptop.json("credence remote remove staging; credence remote list -o json")
                #expect(listed.arrayValue?.map { $0["default"] } == [false])
                try await laptop.run("test ! -e config/default-remote")
            }
        }

        @Test("--token - reads standard input once, and a JSON error names its cause")
        func tokenOnStandardInput() async throws {
            try await withLaptop { laptop in
                try await laptop.run("on prod token create --subject ann --scope read --audience @cluster > ann.token")
                let identity = try await laptop.json("credence whoami --remote prod --token - -o json < ann.token")
                #expect(identity["name"] == "ann")
                try await laptop.run("credence token list --name x --remote prod --token - < ann.token")
                for command in ["token verify -", "apply -f -"] {
                    let both = try await laptop.attempt("credence \(command) --remote prod --token - <<< 'version: 1'")
                    #expect(both.exitCode == 2 && both.errorOutput.contains("both"), "\(both.transcript)")
                }
                try await laptop.run("on prod token verify - --token - < ann.token")
                let rejected = try await laptop.attempt("credence token verify x --remote prod -o json")
                #expect(rejected.exitCode == 4 && !rejected.errorOutput.contains("{"))
                let reasons = [
                    "role show x": "not_found", "token show x": "not_found", "key rotate": "not_authorized",
                ]
                for (command, reason) in reasons {
                    let failed = try await laptop.attempt(
                        "credence \(command) --remote prod --token - -o json < ann.token")
                    let report = try JSON(parsing: String(failed.errorOutput.split(separator: "\n").last ?? ""))
                    #expect(failed.exitCode == 1 && failed.output.isEmpty && report["reason"]?.stringValue == reason)
                }
            }
        }

        @Test("a JWT that is signed for one remote is rejected by the other")
        func signedToken() async throws {
            try await withLaptop { laptop in
                #expect(try await laptop.run("credence token sign --remote staging > jwt").errorOutput.isEmpty)
                try await laptop.run("credence token list --remote staging --token - < jwt")
                #expect(try await laptop.attempt("credence token list --remote prod --token - < jwt").exitCode == 1)
                let large = try await laptop.run("credence token sign --remote prod --audience $(printf %020000d 0)")
                #expect(large.errorOutput.contains("exceeds 16384 bytes") && large.errorOutput.contains("(staging)"))
            }
        }

        @Test("a new token repairs a remote after a CA rotation or a revocation, and leaves the other one working")
        func enrollingAgain() async throws {
            try await withLaptop { laptop in
                func awaitAdvice() async throws {
                    _ = try await eventually("the remote fails with advice") {
                        let failed = try await laptop.attempt("credence role list --remote prod")
                        return failed.errorOutput.contains("`credence remote add prod TOKEN --force`") ? true : nil
                    }
                }
                let restricted = try await laptop.attempt(
                    #"credence remote add reader "$(on prod trust add reader --restricted)""#)
                #expect(restricted.exitCode == 1 && restricted.errorOutput.contains("already trusts"))

                try await laptop.run(
                    "on prod cluster rotate-authority --overlap 1h; on prod cluster rotate-authority --end")
                try await awaitAdvice()
                try await laptop.run("enroll prod --force; credence role list --remote prod")
                let unused = try await laptop.run("on prod trust list-tokens")
                #expect(!unused.output.contains("laptop"), "\(unused.transcript)")

                for removal in [":", "on prod trust remove $fingerprint"] {
                    let before = try await laptop.json("credence whoami --remote prod -o json")["name"]?.stringValue
                    try await laptop.run("fingerprint=\(before ?? ""); on prod revoke $fingerprint; \(removal)")
                    try await awaitAdvice()
                    let after = try await laptop.json("enroll prod --force; credence whoami --remote prod -o json")
                    #expect(after["name"]?.stringValue != before)
                }
                try await laptop.run("credence role list --remote staging")

                let list = try await laptop.run(
                    #"script -qec "stty cols 80; credence revoke list --data $prod" /dev/null"#)
                #expect(list.output.contains(/[0-9a-f]{12} \(laptop\)/), "\(list.output)")
            }
        }

        @Test("concurrent commands and a cache that cannot be written or read leave a remote working")
        func cache() async throws {
            try await withLaptop { laptop in
                let commands = try await laptop.run(
                    """
                    for number in 1 2 3 4 5 6; do
                        rm -f config/remote-prod.json
                        credence role list --remote prod & pids+=($!)
                        credence remote add copy$number "$(on prod trust add laptop --admin 2>/dev/null)" & pids+=($!)
                    done >/dev/null
                    for pid in "${pids[@]}"; do wait "$pid"; done
                    echo damaged > config/remote-prod.json; credence role list --remote prod >/dev/null
                    rm config/remote-prod.json; mkdir config/remote-prod.json; credence role list --remote prod >/dev/null
                    credence remote list -o json | jq length
                    """)
                #expect(commands.line == "8")
            }
        }

        @Test("a remote for one address uses no other member, until its user follows the advice")
        func singleAddress() async throws {
            try await withLaptop(["m1", "m2", "m3"]) { laptop in
                let third = await laptop.cluster[2]
                try await laptop.run(
                    """
                    pin=$(credence remote list -o json | jq -r '.[0].fingerprint')
                    credence remote add third \(third.address) --fingerprint $pin
                    """)
                try await laptop.run("credence remote add any \(third.address) --ca ca.crt --failover")
                try await laptop.cluster.kill(third)
                #expect(try await laptop.run("credence role list --remote any").errorOutput.isEmpty)
                for command in ["member ready", "member heal", "shutdown", "audit verify"] {
                    #expect(try await laptop.attempt("credence \(command) --remote any").exitCode == 3, "\(command)")
                }
                let failed = try await laptop.attempt("credence role list --remote third")
                #expect(failed.exitCode == 3)
                let advice = try #require(failed.errorOutput.firstMatch(of: /`(credence remote add .*--failover.*)`/))
                try await laptop.run("\(advice.1); credence role list --remote third")
            }
        }

        @Test("a suggested command stays in its cluster, and a change on a terminal names the default remote")
        func suggestions() async throws {
            try await withLaptop { laptop in
                try await laptop.run("credence remote switch prod; on staging token create --subject ann --name ann")
                let revoked = try await laptop.run("credence revoke ann --kind owner --remote staging")
                let undo = try #require(revoked.errorOutput.firstMatch(of: /credence revoke undo .*/)).0
                #expect(undo.hasPrefix("credence revoke undo --remote staging "))
                try await laptop.run(String(undo))
                try await laptop.run("on staging token create --subject other --name ann")
                let ambiguous = try await laptop.attempt("credence revoke ann --remote staging")
                #expect(ambiguous.errorOutput.contains("credence revoke --remote staging --kind owner ann"))
                let unknown = try await laptop.attempt("credence revoke nobody --remote staging")
                #expect(
                    unknown.errorOutput.contains("`credence revoke --remote staging --kind owner --unseen"),
                    "\(unknown.transcript)")

                let explained = try await laptop.attempt(
                    """
                    on staging trust issue --name till --out till --admin; on staging revoke till.crt
                    credence trust explain till.crt --remote staging
                    """)
                #expect(
                    explained.output.contains(/`credence revoke undo --remote staging \d+`/), "\(explained.transcript)")

                let advice = try await laptop.attempt(
                    """
                    openssl req -x509 $NEW_KEY -subj /CN=office -keyout office.key -out office.crt
                    on staging authority add office.crt --admin; on staging revoke office.crt --yes
                    credence authority show office --remote staging; credence doctor --remote staging
                    """)
                #expect(advice.output.ranges(of: /undo --remote staging \d+`/).count == 2, "\(advice.transcript)")

                func onTerminal(_ command: String) async throws -> String {
                    try await laptop.attempt("script -qec 'credence \(command)' /dev/null").output
                }
                #expect(try await onTerminal("role create r --allow audit").contains("(remote prod)"))
                #expect(try await !onTerminal("role list").contains("Cluster:"))
            }
        }

        @Test("--force neither hides a token's other access nor silently changes the cluster")
        func replacement() async throws {
            try await withLaptop { laptop in
                for name in ["laptop", "reader"] {
                    let narrower = try await laptop.attempt(
                        #"credence remote add prod "$(on prod trust add \#(name) --restricted)" --force"#)
                    #expect(narrower.exitCode == 1 && narrower.errorOutput.contains("the token was not used"))
                    #expect(try await laptop.run("on prod trust list-tokens").output.contains(name))
                }
                let other = try await laptop.run(
                    #"credence remote add prod "$(on staging trust add new --admin)" --force"#)
                #expect(other.errorOutput.contains("now leads to the cluster"), "\(other.transcript)")
                let single = try await laptop.run(
                    "rm config/remote-prod.json; credence remote add prod \(laptop.cluster[0].address) --ca ca.crt --force"
                )
                #expect(single.errorOutput.contains("now leads to another cluster"), "\(single.transcript)")

                let promotion = try await laptop.attempt(
                    """
                    export CREDENCE_CONFIG_DIR=restricted
                    credence remote add prod "$(on prod trust add bob --restricted)"
                    credence remote add prod "$(on prod trust add bob --admin)" --force
                    """)
                #expect(promotion.exitCode == 1 && promotion.errorOutput.contains("the token was not used"))
                try await laptop.run(
                    #"CREDENCE_CONFIG_DIR=$prod credence remote add own "$(on prod trust add own --admin)""#)
            }
        }

        @Test("a rejected token is not called a large body, and a large body gets its limit")
        func largeBodies() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let file = "\(cluster.directory)/large"
                try Files.write(String(repeating: " ", count: 2 << 20), to: file)
                func post(_ path: String, _ token: String?) async throws -> Answer {
                    try await member.call("POST", path, token: token, options: ["--data-binary", "@\(file)"])
                }
                #expect(try await post("/1.0/revocations", "expired").status == 403)
                let anonymous = try await post("/1.0/revocations", nil)
                #expect(anonymous.status == 413 && anonymous.body.contains("8388608 bytes with an administrator"))
                let ordinary = try await post("/1.0/roles", await cluster.adminToken)
                #expect(ordinary.status == 413 && ordinary.body.contains("the limit is 1048576 bytes\""))
            }
        }
    }
}
