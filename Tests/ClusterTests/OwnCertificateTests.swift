import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("An operator's server certificate, and other addresses")
    struct OwnCertificateTests {
        /// Writes a root, an intermediate, and two certificates for `localhost` that each include the intermediate.
        private static let authority = #"""
            cd "$FOLDER" && new='openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30' &&
            $new -subj /CN=Root -addext keyUsage=critical,keyCertSign -keyout root.key -out root.crt &&
            $new -subj /CN=Issuing -CA root.crt -CAkey root.key -addext keyUsage=critical,keyCertSign -keyout ca.key -out ca.crt &&
            for name in first second; do
                $new -subj /CN=localhost -CA ca.crt -CAkey ca.key -addext basicConstraints=critical,CA:false \
                    -addext extendedKeyUsage=serverAuth -addext subjectAltName=DNS:localhost -keyout $name.key -out $name.crt &&
                cat ca.crt >> $name.crt || exit 1
            done
            """#

        private func withOwnCertificate(_ body: (TestCluster, Member) async throws -> Void) async throws {
            try await withCluster(["m1"]) { cluster in
                let made = try await Command.run(
                    "sh", ["-c", Self.authority], environment: ["FOLDER": cluster.directory], input: "")
                try #require(made.exitCode == 0, "\(made.transcript)")
                try await install("first", on: cluster[0])
                try await body(cluster, cluster[0])
            }
        }

        private func install(_ name: String, on member: Member) async throws {
            let path = "\(member.directory)/\(name)"
            let installed = try await member.operate("cluster", "update-certificate", path + ".crt", path + ".key")
            try #require(installed.exitCode == 0, "\(installed.transcript)")
            let leaf = try #require(Files.text(path + ".crt").split(separator: "-----END").first)
            _ = try await eventually("the member presents \(name)") {
                try await Command.run("openssl", ["s_client", "-connect", member.address], input: "").output.contains(
                    leaf) ? true : nil
            }
        }

        @Test("a member whose OpenSSL rejects a chain refuses to install it, and starts although it is installed")
        func unloadableChain() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let shell = try await ClusterShell(cluster, directory: cluster.directory)
                try await shell.run(
                    #"""
                    openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN=a -addext basicConstraints=CA:false \
                        -addext subjectAltName=IP:127.0.0.1 -keyout weak.key -out weak.crt
                    printf 'openssl_conf=a\n[a]\nssl_conf=b\n[b]\nsystem_default=c\n[c]\nCipherString=DEFAULT:@SECLEVEL=3\n' > strict.cnf
                    """#)
                try await install("weak", on: member)
                // A restart applies the last entries again unless the stop has stored them.
                _ = try await cluster.end(member, by: .terminate)
                try await cluster.launch(member, environment: ["OPENSSL_CONF": "\(cluster.directory)/strict.cnf"])
                try await cluster.awaitReady(member)
                let doctor = try await member.operate("doctor", "--format", "json")
                #expect(
                    doctor.exitCode == 1 && doctor.output.contains("cannot load the server certificate"),
                    "\(doctor.transcript)")
                #expect(try await member.callLocally("GET", "/metrics").body.contains("credence_unusable_keys 1"))

                try await shell.run("credence cluster update-certificate --reset")
                let refused = try await shell.attempt("credence cluster update-certificate weak.crt weak.key")
                #expect(refused.exitCode != 0 && refused.errorOutput.contains("OpenSSL"), "\(refused.transcript)")
                #expect(try await member.callLocally("GET", "/metrics").body.contains("credence_unusable_keys 0"))
            }
        }

        /// Runs the CLI as `user`, who has a configuration directory of their own.
        private func run(_ member: Member, as user: String = "laptop", systemCA: String? = nil, _ arguments: String...)
            async throws -> Command
        {
            let environment: [String: String?] = [
                "CREDENCE_CONFIG_DIR": "\(member.directory)/\(user)", "CREDENCE_DATA": nil, "CREDENCE_FINGERPRINT": nil,
                "SSL_CERT_FILE": systemCA,
            ]
            return try await Command.run(Binary.path, arguments, environment: environment, input: "")
        }

        private func expectSuccess(_ command: Command, sourceLocation: SourceLocation = #_sourceLocation) {
            #expect(command.exitCode == 0, "\(command.transcript)", sourceLocation: sourceLocation)
        }

        @Test(
            "remotes and unused tokens survive a renewal, although the certificate does not name the member and its CA is unknown"
        )
        func renewal() async throws {
            try await withOwnCertificate { cluster, member in
                expectSuccess(
                    try await run(
                        member, "remote", "add", "prod",
                        try await member.operate("trust", "add", "laptop", "--admin").line))
                let enrollment = try await member.operate("trust", "add", "phone", "--admin").line
                let join = try await cluster.joinToken(for: "m2", madeOn: member)
                try await install("second", on: member)
                expectSuccess(try await run(member, "cluster", "list", "--remote", "prod"))
                expectSuccess(try await run(member, as: "phone", "remote", "add", "prod", enrollment))
                try await cluster.join("m2", with: join)
                let doctor = try await member.operate("doctor", "--brief")
                #expect(
                    doctor.output.contains("issuer URL") && !doctor.output.contains("--reset"), "\(doctor.transcript)")
            }
        }

        @Test("a remote still accepts its pinned certificate after the cluster CA is replaced")
        func rotation() async throws {
            try await withOwnCertificate { _, member in
                expectSuccess(
                    try await run(
                        member, "remote", "add", "prod",
                        try await member.operate("trust", "add", "laptop", "--admin").line))
                expectSuccess(try await member.operate("cluster", "rotate-authority", "--overlap", "0"))
                _ = try await eventually("the member certificate is from the new CA") {
                    let arguments = ["s_client", "-connect", member.address, "-alpn", "credence-cluster-ca,http/1.1"]
                    let shown = try await Command.run("openssl", arguments, input: "").output
                    return shown.firstMatch(of: /issuer=CN ?= ?Credence cluster \w+ CA \w{4}/).map { _ in true }
                }
                expectSuccess(try await run(member, "cluster", "list", "--remote", "prod"))
            }
        }

        @Test("the CLI verifies a chain with a CA file or the system's CAs, and only for the host that it names")
        func chains() async throws {
            try await withOwnCertificate { cluster, member in
                let admin = await cluster.adminToken
                let root = "\(member.directory)/root.crt"
                let named = "https://localhost:\(member.port)"
                expectSuccess(
                    try await run(member, "cluster", "list", "--address", named, "--token", admin, "--ca", root))
                expectSuccess(
                    try await run(member, systemCA: root, "cluster", "list", "--address", named, "--token", admin))
                expectSuccess(try await run(member, systemCA: root, "remote", "add", "system", named, "--token", admin))
                expectSuccess(try await run(member, "remote", "add", "file", named, "--token", admin, "--ca", root))
                let pin = try await member.call("GET", "/1.0", token: admin).json["metadata"]?["environment"]?[
                    "certificate_fingerprint"]
                expectSuccess(
                    try await run(
                        member, systemCA: root, "remote", "add", "pinned", named, "--token", admin, "--fingerprint",
                        pin?.stringValue ?? ""))
                let bundle = "\(member.directory)/bundle.crt"
                let unrelated = try await member.operate("cluster", "certificate", "--authority").line + "\n"
                try Files.write(String(repeating: unrelated, count: 150) + Files.text(root), to: bundle)
                expectSuccess(
                    try await run(member, "cluster", "list", "--address", named, "--token", admin, "--ca", bundle))
                let rejected = [
                    try await run(member, "cluster", "list", "--address", named, "--token", admin),
                    try await run(
                        member, systemCA: root, "cluster", "list", "--address", member.address, "--token", admin),
                    try await run(
                        member, "cluster", "list", "--address", member.address, "--token", admin, "--ca", root),
                    try await run(
                        member, systemCA: root, "cluster", "list", "--address", named, "--fingerprint",
                        String(repeating: "0", count: 64)),
                    try await run(member, "remote", "add", "large", named, "--token", admin, "--ca", bundle),
                    try await run(member, "remote", "add", "other", member.address, "--token", admin, "--ca", root),
                    try await run(member, "events", "--address", named, "--token", admin),
                    try await run(
                        member, "snapshot", "save", "\(member.directory)/backup", "--address", named, "--token", admin),
                ]
                #expect(rejected.map(\.exitCode) == [2, 2, 3, 3, 2, 1, 3, 3], "\(rejected.map(\.transcript))")
                // Without the cluster CA, as behind a load balancer that terminates TLS, only the user's CAs can verify the renewal.
                let file = "\(member.directory)/laptop/remotes.json"
                try Files.write(Files.text(file).replacing(/,"authority":"\w+"/, with: ""), to: file)
                try await install("second", on: member)
                expectSuccess(try await run(member, "cluster", "list", "--remote", "file"))
                expectSuccess(try await run(member, systemCA: root, "cluster", "list", "--remote", "system"))
                #expect(try await run(member, "cluster", "list", "--remote", "system").exitCode == 3)
                #expect(
                    try await run(member, systemCA: root, "cluster", "list", "--remote", "pinned").exitCode == 3,
                    "the system's CAs do not widen a pin")
            }
        }

        @Test("tokens are redeemed at an address that they do not contain")
        func otherAddress() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let closed: JSON = [.string("127.0.0.1:\(try await FreePorts.take())")]
                let added = try await member.operate("trust", "add", "laptop", "--admin")
                let enrollment = try JoinTokenText(added.line).changing("addresses", to: closed)
                expectSuccess(
                    try await run(member, "remote", "add", "prod", "https://\(member.address)/", "--token", enrollment))
                expectSuccess(try await run(member, "cluster", "list", "--remote", "prod"))
                let join = try JoinTokenText(try await cluster.joinToken(for: "m2", madeOn: member)).changing(
                    "addresses", to: closed)
                try await cluster.join("m2", with: join, arguments: ["--peer", member.address])
            }
        }

        @Test("the cluster's certificate starts before Apple's lifetime limit, and a reset adds the issuer's host")
        func defaultCertificate() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                expectSuccess(try await member.operate("config", "set", "issuer=https://auth.example"))
                #expect(try await member.operate("doctor", "--brief").output.contains("does not include auth.example"))
                expectSuccess(try await member.operate("cluster", "update-certificate", "--reset"))
                let pem = try await member.operate("cluster", "certificate").output
                let text = try await Command.run(
                    "openssl", ["x509", "-noout", "-startdate", "-ext", "subjectAltName"], input: pem
                ).output
                #expect(text.contains("notBefore=Jun  1 00:00:00 2019") && text.contains("DNS:auth.example"), "\(text)")
                #expect(try await !member.operate("doctor", "--brief").output.contains("issuer URL"))
            }
        }
    }
}
