import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite(
        "One script with each released binary and the current one", .serialized, .needsFakeTime, .needsReleasedBinaries)
    struct ReleasedScriptTests {
        private struct Pairing {
            let name: String
            let port: Int
            let cli: String
            let server: String
        }

        @Test("exit codes, JSON fields, CSV headers and captured output stay the same", arguments: Release.runnable)
        func script(with release: Release) async throws {
            let steps = try ScriptStep.all(for: release)
            try #require(steps.count > 30)
            try await withReleasedCluster(release) { cluster in
                let old = try await cluster.releasedBinary()
                let new = Binary.path
                async let released = run(steps, Pairing(name: "old", port: 18_471, cli: old, server: old), cluster)
                async let current = run(steps, Pairing(name: "new", port: 18_472, cli: new, server: new), cluster)
                async let newCLI = run(steps, Pairing(name: "cli", port: 18_473, cli: new, server: old), cluster)
                async let newMember = run(steps, Pairing(name: "srv", port: 18_474, cli: old, server: new), cluster)
                let expected = try await released
                let olderCLI = "released CLI, current member"
                let runs = try await [
                    ("released", expected), ("current", current), ("current CLI, released member", newCLI),
                    (olderCLI, newMember),
                ]
                for (name, results) in runs {
                    for (step, (before, now)) in zip(steps, zip(expected, results)) {
                        if name == olderCLI, step.needsNewerCLI(than: release) { continue }
                        if step.mayRefuseMember(of: release), now.transcript.contains("this member runs version") {
                            continue
                        }
                        #expect(now.exitCode == step.exitCode, "\(name): \(step.line): \(now.transcript)")
                        #expect(
                            step.lost(from: before.output, of: release, in: now.output) == [], "\(name): \(step.line)")
                    }
                }
            }
        }

        @Test(
            "with a member of 0.4.0, a text with two secrets is refused instead of half revoked", .ci,
            arguments: Release.runnable.filter { $0.version == "0.4.0" })
        func severalSecrets(with release: Release) async throws {
            let steps = try [
                "4 0 imports other sha256,subject HASH,other && new_key first >first",
                #"4 0 revokes_in "$(new_key logged)" "image=app@sha256:$(openssl rand -hex 32) KEY=SECRET""#,
                #"4 1 echo "A=$(cat first) B=$(legacy_key other)" | credence revoke -"#,
                #"4 1 echo "A=$(cat first) B=$(credence cluster add m2)" | credence revoke -"#,
                #"4 1 echo "A=$(cat first) B=$(credence cluster add m3 | base64 -d | jq -r .secret)" | credence revoke -"#,
                "4 0 credence role create support --allow revoke --subject 'customer/*'",
                #"4 1 echo "A=$(cat first) B=$(legacy_key other)" | with_role support revoke -"#,
                #"4 1 { cat first; credence client create billing --scope read; } | with_role support revoke -"#,
                #"4 0 credence token verify "$(cat first)""#,
                #"4 0 echo "export CREDENCE_API_TOKEN=$(cat first)" | with_role support revoke -"#,
                #"4 0 is_rejected "$(cat first)""#,
            ].map(ScriptStep.init)
            try await withReleasedCluster(release) { cluster in
                let pairing = Pairing(
                    name: "cli", port: 18_473, cli: Binary.path, server: try await cluster.releasedBinary())
                #expect(try await run(steps, pairing, cluster).map(\.exitCode) == steps.map(\.exitCode))
            }
        }

        /// Runs the steps against the only member of a new cluster.
        private func run(_ steps: [ScriptStep], _ pairing: Pairing, _ cluster: ReleasedCluster) async throws
            -> [Command]
        {
            let member = Member(name: pairing.name, port: pairing.port, directory: cluster.directory)
            try await cluster.start(member, binary: pairing.server)
            let prelude = #"set -o pipefail; mkdir -p "$1"; cd "$1"; source "$2"; "#
            let arguments = [pairing.cli, member.data + "-files", "\(cluster.release.fixtures)/../functions.sh"]
            var results: [Command] = []
            for step in steps {
                results.append(
                    try await cluster.operate(member, ["-c", prelude + step.line] + arguments, binary: "bash"))
            }
            return results
        }
    }

    @Suite("The comparison of a step's output")
    struct ScriptStepTests {
        @Test(
            "a new CSV column may appear only at the end",
            arguments: [
                ("csv", "a,b", "a,b,c", true), ("csv", "a,b", "a,c,b", false), ("csv", "a,b", "a", false),
                ("json", #"{"a":1,"b":1}"#, #"{"a":1,"b":1,"c":1}"#, true),
                ("json", #"{"a":1,"b":1}"#, #"{"a":1,"c":1,"b":1}"#, false),
            ])
        func columns(format: String, old: String, new: String, isAllowed: Bool) throws {
            let step = try ScriptStep("1 0 credence thing show --format \(format)")
            let release = try #require(Release.all.last)
            #expect(step.lost(from: old, of: release, in: new).isEmpty == isAllowed)
        }
    }
}
