import FoundationEssentials
import JOSE
import Testing

extension ClusterTests {
    @Suite("Renewal through the life of a fleet")
    struct FleetRenewalTests {
        @Test("twenty devices keep working through CA rotations and restores, except the revoked one")
        func twentyDevices() async throws {
            try await withCluster(["m1"]) { cluster in
                let fleet = try await DeviceFleet(cluster, count: 20)
                let shell: ClusterShell = fleet.shell
                // The revoked device has renewed before, and the key of d1 leaks between the backup and the restore.
                try await shell.run(
                    """
                    \(fleet.renew("d20")) --force
                    credence revoke --kind certificate --unseen d20/id.crt
                    credence snapshot save before-rotation --key-in-clear
                    for n in {1..10}; do \(fleet.renew("d$n")) --force; done
                    cp -r d1 leaked
                    \(fleet.renew("d1")) --force
                    """)
                #expect(try await fleet.status(of: "leaked") == "403")
                try await fleet.expectTimers(renewing: 0)

                try await shell.run("credence cluster rotate-authority --overlap 7d")
                try await fleet.expectTimers(renewing: 19)
                try await fleet.expectAuthorities(count: 2)

                try await fleet.restore("before-rotation")
                #expect(try await fleet.status(of: "d2") == "403")
                try await fleet.expectTimers(renewing: 19)
                #expect(try await shell.attempt(fleet.renew("leaked")).exitCode == 1)
                #expect(try await fleet.status(of: "leaked") == "403")

                try await shell.run(
                    "credence cluster rotate-authority --overlap 7d; credence snapshot save in-overlap --key-in-clear")
                try await fleet.expectTimers(renewing: 19)
                try await fleet.restore("in-overlap")
                try await fleet.expectTimers(renewing: 19)

                try await shell.run("credence cluster rotate-authority --end")
                try await fleet.expectTimers(renewing: 0)
                try await fleet.expectAuthorities(count: 1)
                let outdated = try await shell.attempt(fleet.renew("leaked"))
                #expect(
                    outdated.exitCode == 3 && outdated.errorOutput.contains("does not match"), "\(outdated.transcript)")
            }
        }

        @Test(
            "the cluster's clock decides, a check writes nothing, and an expired certificate renews only if allowed",
            .enabled("no libfaketime: see cluster/test") { FileManager.default.fileExists(atPath: Files.fakeTime) })
        func clocks() async throws {
            try await withCluster(["m1"]) { cluster in
                let fleet = try await DeviceFleet(cluster, count: 2)
                let shell: ClusterShell = fleet.shell
                let member: Member = await cluster[0]
                let slow = "LD_PRELOAD=\(Files.fakeTime) FAKETIME=-7d FAKETIME_DONT_FAKE_MONOTONIC=1"
                func restart(daysLater days: Int) async throws {
                    try await cluster.launch(
                        member,
                        environment: [
                            "LD_PRELOAD": Files.fakeTime, "FAKETIME": "+\(days)d", "FAKETIME_DONT_FAKE_MONOTONIC": "1",
                        ])
                    try await cluster.awaitReady(member)
                }
                try await shell.run("\(fleet.renew("d1")); credence audit list --format json > audit")
                let methods: String = try await shell.run("jq -r '.. | .method? // empty' audit")
                #expect(methods.contains("unix") && !methods.contains("certificate"), "\(methods)")

                try await cluster.kill(member)
                let offline = try await shell.attempt(fleet.renew("d1"))
                #expect(offline.exitCode == 0 && offline.errorOutput.contains("WARNING"), "\(offline.transcript)")
                let unsure = try await shell.attempt("\(slow) \(fleet.renew("d1"))")
                #expect(unsure.exitCode == 3 && unsure.errorOutput.contains("clock"), "\(unsure.transcript)")
                #expect(try await shell.attempt("\(fleet.renew("d1")) --force").exitCode == 3)

                try await restart(daysLater: 70)
                let due = try await shell.attempt("\(slow) \(fleet.renew("d1")) --format json")
                #expect(try JSON(parsing: due.line)["renewed"] == true, "\(due.transcript)")
                #expect(due.errorOutput.contains("behind the cluster's"), "\(due.transcript)")

                try await cluster.kill(member)
                try await restart(daysLater: 100)
                let expired = try await shell.attempt(fleet.renew("d2"))
                #expect(expired.exitCode == 1 && expired.errorOutput.contains("expired"), "\(expired.transcript)")
                try await shell.run("credence config set renew_after_expiry_seconds=\(11 * 86_400)")
                #expect(try await fleet.status(of: "d2") == "403")
                try await shell.run(fleet.renew("d2"))
                #expect(try await fleet.status(of: "d2") == "200")
            }
        }
    }
}

/// Devices named d1, d2 and so on. Each has a directory with its certificate, its key and its own CA file.
private struct DeviceFleet {
    let shell: ClusterShell
    private let cluster: TestCluster
    private let member: Member
    private let count: Int

    init(_ cluster: TestCluster, count: Int) async throws {
        self.cluster = cluster
        self.count = count
        member = await cluster[0]
        shell = try await ClusterShell(cluster, directory: cluster.directory)
        try await shell.run(
            """
            for n in {1..\(count)}; do
                mkdir d$n
                { echo '# A comment'; cat ca.crt; } > d$n/ca.crt
                credence trust issue --name d$n --out d$n/id --restricted --renewable
            done
            """)
    }

    func renew(_ name: String) -> String {
        "credence trust renew --address \(member.address) --ca \(name)/ca.crt --cert \(name)/id.crt --key \(name)/id.key"
    }

    private func request(_ name: String) -> String {
        """
        curl --silent --output /dev/null --write-out '%{http_code}' --cacert \(name)/ca.crt --cert \(name)/id.crt \
        --key \(name)/id.key https://\(member.address)/1.0/cluster
        """
    }

    func status(of name: String) async throws -> String { try await shell.run(request(name)) }

    /// Fires all timers concurrently. Afterwards every device must work, except the last one, whose timer must fail.
    func expectTimers(renewing renewedCount: Int, at location: SourceLocation = #_sourceLocation) async throws {
        let output: String = try await shell.run(
            """
            : > reloads
            for n in {1..\(count)}; do
                { code=0; \(renew("d$n")) --then 'echo >> reloads' 2> d$n/log || code=$?; echo $code > d$n/code; } &
            done
            wait
            for n in {1..\(count)}; do echo "$(cat d$n/code) $(\(request("d$n")) || true)"; done
            wc -l < reloads
            """)
        let lines: [String] = output.split(separator: "\n").map(String.init)
        let logs: String = try await shell.run("cat d1/log d\(count)/log")
        #expect(lines.prefix(count - 1).allSatisfy { $0 == "0 200" }, "\(lines) \(logs)", sourceLocation: location)
        // The revoked device does not learn about a new CA, so in the end it cannot even connect.
        #expect(["1 403", "3 000"].contains(lines[count - 1]), "\(lines) \(logs)", sourceLocation: location)
        #expect(lines.last == "\(renewedCount)", "\(logs)", sourceLocation: location)
    }

    /// Each working device has this many CAs and its comment in its CA file, and a certificate from the current CA.
    func expectAuthorities(count expected: Int) async throws {
        try await shell.run(
            """
            credence cluster certificate --authority > all.crt
            for n in {1..\(count - 1)}; do
                test $(grep -c BEGIN d$n/ca.crt) = \(expected)
                grep -q '# A comment' d$n/ca.crt
                openssl verify -purpose sslclient -CAfile all.crt d$n/id.crt
                test "$(openssl x509 -in d$n/id.crt -noout -issuer_hash)" != "$(openssl x509 -in ca.crt -noout -hash)"
            done
            """)
    }

    func restore(_ backup: String) async throws {
        try await cluster.kill(member)
        try FileManager.default.removeItem(atPath: member.data)
        let arguments: [String] = member.restoreArguments + cluster.keystoreArguments
        try await shell.run("credence snapshot restore \(backup) \(arguments.joined(separator: " "))")
        try await cluster.start(member)
    }
}
