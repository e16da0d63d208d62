import JOSE
import Notation
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Random changes to a CA's CRL")
    struct RevocationListPropertyTests {
        private static let options = ["--log-keep", "4"]

        /// A CA that `openssl` runs. Its serial numbers are in hexadecimal.
        private struct Authority {
            let shell: ClusterShell
            var random: SplitMix64
            /// What its newest CRL lists.
            private var serials: Set<String> = []
            /// What the CRLs that the cluster has imported list together.
            private(set) var imported: Set<String> = []

            init(_ shell: ClusterShell, seed: UInt64) async throws {
                self.shell = shell
                random = SplitMix64(seed: seed)
                try await shell.run(
                    """
                    openssl req -x509 $NEW_KEY -subj /CN=office -addext keyUsage=critical,keyCertSign,cRLSign \\
                        -keyout office.key -out office.crt
                    printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\ncrlnumber=number\\ndefault_md=sha256\\n' > ca.cnf
                    echo 01 > number
                    credence authority add office.crt --name office --restricted
                    """)
                add(6_000)
            }

            private mutating func add(_ count: Int) {
                for _ in 0..<count {
                    let length = [3, 20, 20, 20].randomElement(using: &random) ?? 20
                    serials.insert(
                        "41" + Hex.encode((1..<length).map { _ in UInt8.random(in: 0...255, using: &random) }))
                }
            }

            /// More than one log entry holds, so that the stored CRL is rewritten.
            mutating func addMany() { add(7_000) }

            /// Changes the CRL at random, and signs it.
            mutating func sign() async throws {
                let removedCount = [0, 1, 200].randomElement(using: &random) ?? 0
                serials.subtract(serials.sorted().shuffled(using: &random).prefix(removedCount))
                add([0, 1, 300].randomElement(using: &random) ?? 0)
                let lines = serials.map { "R\t491231235959Z\t200101000000Z\t\($0.uppercased())\tunknown\t/CN=x\n" }
                try Files.write(lines.joined(), to: "\(shell.directory)/index")
                try await shell.run(
                    "openssl ca -gencrl -config ca.cnf -keyfile office.key -cert office.crt -crldays 7 -out office.crl")
            }

            func importCommand(on member: Member) -> String {
                "credence authority import-crl office office.crl --data \(member.data)"
            }

            /// Repeats the import until it succeeds, because the cluster may be electing a leader.
            mutating func importList(on member: Member, acceptsRemovals: Bool = false) async throws {
                let command = importCommand(on: member) + (acceptsRemovals ? " --accept-removals" : "")
                _ = try await eventually("the CRL is imported") { [shell] in
                    try await shell.attempt(command).exitCode == 0 ? true : nil
                }
                imported = acceptsRemovals ? serials : imported.union(serials)
            }
        }

        /// Waits until the member has the CA's newest CRL, and returns the serial numbers in its state.
        private func serials(on member: Member, _ shell: ClusterShell) async throws -> Set<String> {
            let hash = try await shell.run("openssl crl -in office.crl -outform DER | sha256sum | cut -c 1-64")
            _ = try await eventually("\(member.name) has the CRL") {
                try await member.callLocally("GET", "/1.0/crls").body.contains(hash) ? true : nil
            }
            let query = """
                WITH active AS (SELECT coalesce(json_extract(value, '$.amends'), key) FROM revocation_lists
                    WHERE value LIKE '%"is_in_force":true%')
                SELECT value FROM revoked_serials WHERE substr(key, 1, 16) IN active
                UNION ALL
                SELECT json_extract(value, '$.toggled') FROM revoked_serial_amendments WHERE substr(key, 1, 16) IN active
                """
            try Files.write(query, to: "\(shell.directory)/query")
            // A backup is the member's own state.db between two lines of text and a hash.
            let rows = try await shell.run(
                """
                rm -f copy; credence snapshot save copy --key-in-clear --data \(member.data) > /dev/null
                tail -n +3 copy | head -c -32 > copy.db
                sqlite3 copy.db < query
                """)
            var found: Set<String> = []
            for row in rows.split(separator: "\n") {
                let chunk = try JSON(trusting: Array(row.utf8))
                let length = Int(try #require(chunk["length"]?.integerValue))
                let bytes = try #require(chunk["serials"]?.stringValue.flatMap(Base64URL.decode))
                for start in stride(from: 0, to: bytes.count, by: length) {
                    found.formSymmetricDifference([Hex.encode(Array(bytes[start..<start + length]))])
                }
            }
            return found
        }

        @Test("every member has exactly the imported revocations after crashes, snapshots and a replayed restore", .ci)
        func exactList() async throws {
            try await withCluster(arguments: Self.options) { cluster in
                let members = await cluster.members
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                var authority = try await Authority(shell, seed: 1)
                try await authority.sign()
                try await authority.importList(on: members[0])
                try await shell.run("credence snapshot save backup --key-in-clear")
                for round in 0..<3 {
                    if round == 1 { authority.addMany() }
                    // The first member keeps running, so that its audit log has no gap.
                    let victim = members[.random(in: 1...2, using: &authority.random)]
                    try await authority.sign()
                    let interrupted = authority.importCommand(on: victim)
                    async let attempt = shell.attempt(interrupted)
                    try await Task.sleep(for: .milliseconds(Int.random(in: 0..<300, using: &authority.random)))
                    try await cluster.kill(victim)
                    _ = try await attempt
                    // The interrupted import may have succeeded. Accepting removals once leads to a known state.
                    for step in 0..<4 {
                        try await authority.sign()
                        try await authority.importList(on: members[0], acceptsRemovals: step == 0)
                    }
                    try await cluster.start(victim, arguments: Self.options)
                    #expect(try await serials(on: victim, shell) == authority.imported, "\(victim.name)")
                }
                #expect(members.contains { Files.text($0.log).contains("state with a snapshot") })
                for member in members { #expect(try await serials(on: member, shell) == authority.imported) }

                try await shell.run("credence audit export export --since-backup backup")
                try await shell.run("credence audit list --kind revise_revoked_serials | grep changed=")
                try await shell.run("credence audit list --kind commit_revocation_list | grep changed=")
                for member in members { try await cluster.kill(member) }
                let restored = Member(name: "r1", port: members[0].port, directory: cluster.directory)
                try await shell.run(
                    "credence snapshot restore backup --data \(restored.data) --name r1 --advertise \(restored.address) "
                        + "--encrypt-keystore false --yes --replay export")
                try await cluster.start(restored)
                #expect(try await serials(on: restored, shell) == authority.imported)
                try await authority.sign()
                try await authority.importList(on: restored)
                #expect(try await serials(on: restored, shell) == authority.imported)
            }
        }
    }
}
