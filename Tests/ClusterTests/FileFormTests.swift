import FoundationEssentials
import JOSE
import Testing

extension ClusterTests {
    /// Creates files with openssl, alters them as common applications do, and passes them to the real CLI.
    @Suite("Files and pasted text")
    struct FileFormTests {
        private static let script = """
            set -e
            cd "$1"
            ca() {
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "/CN=$1" \\
                    -addext keyUsage=critical,keyCertSign,cRLSign -keyout $1.key -out $1.pem
                : > index; echo 01 > number
                printf '[ca]\\ndefault_ca=own\\n[own]\\ndatabase=index\\ncrlnumber=number\\ndefault_md=sha256\\ncrl_extensions=crl\\n[crl]\\nauthorityKeyIdentifier=keyid:always\\n' > ca.cnf
                echo "$2" >> ca.cnf
                openssl ca -gencrl -config ca.cnf -keyfile $1.key -cert $1.pem -crldays 7 -out $1.crl
            }
            ca step 'issuingDistributionPoint=critical,fullname:URI:https://ca.example/1.0/crl,onlyuser:TRUE'
            ca other ''
            cat other.crl step.crl | sed 's/$/\\r/' > both.crl
            openssl x509 -in step.pem -addtrust clientAuth -trustout -out trusted.pem
            for name in alice bob carol; do
                openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj "/CN=$name" -addext basicConstraints=critical,CA:FALSE -keyout $name.key -out $name.pem
            done
            cat alice.key other.pem alice.pem | iconv -t UTF-16 > alice.txt
            openssl pkcs12 -export -in bob.pem -inkey bob.key -passout pass: -out bob.p12
            openssl x509 -in carol.pem -outform DER -out carol.cer
            """

        @Test("CAs, CRLs and client certificates are read in the formats that other applications write")
        func certificates() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let directory = cluster.directory
                try await AuthorityTests.shell(Self.script, directory)
                func operate(_ arguments: String...) async throws {
                    let done = try await member.operate(arguments)
                    #expect(done.exitCode == 0, "\(arguments): \(done.transcript)")
                }
                try await operate("authority", "add", "\(directory)/trusted.pem", "--restricted")
                let shown = try await Command.run(
                    "openssl", ["x509", "-in", "\(directory)/step.pem", "-noout", "-fingerprint", "-sha256"]
                ).line
                try await operate("authority", "import-crl", shown, "\(directory)/both.crl")
                for file in ["alice.txt", "bob.p12", "carol.cer"] {
                    try await operate("trust", "add-certificate", "\(directory)/\(file)", "--admin")
                }
                let names = try await member.callLocally("GET", "/1.0/certificates?recursion=1").metadata.arrayValue?
                    .compactMap { $0["name"]?.stringValue }
                #expect(Set(names ?? []).isSuperset(of: ["alice", "bob", "carol"]), "\(names ?? [])")
            }
        }

        @Test("a member joins with a token quoted in an email and a configuration file in Windows format")
        func joining() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let second = try await cluster.newMember("m2")
                let token = Array(try await cluster.joinToken(for: "m2", madeOn: member))
                let lines = stride(from: 0, to: token.count, by: 72).map {
                    String(token[$0..<min($0 + 72, token.count)])
                }
                let options = [
                    "---", "data: \(second.data)", "listen: '\(second.address)'", "encrypt-keystore: No",
                    "log-level: Info", "peer:", "  - \(member.address)",
                    "",
                ]
                let configuration = "\u{FEFF}" + options.joined(separator: "\r\n")
                try Files.write(configuration, to: "\(cluster.directory)/m2.yaml")
                let joined = try await Command.run(
                    Binary.path,
                    [
                        "serve", "--config", "\(cluster.directory)/m2.yaml", "--disk-reserve", "0", "--join", "-",
                        "--exit-after-init",
                    ],
                    input: "Hello,\r\n\r\nyour token:\r\n> " + lines.joined(separator: "\r\n> ") + "\r\n\r\nBest\r\n")
                #expect(joined.exitCode == 0, "\(joined.transcript)")
                let signed = try await member.mint("alice", by: await cluster.adminToken)
                let verified = try await member.operate(
                    "token", "verify", "curl -H 'Authorization: Bearer \(signed)' https://host.example/")
                #expect(verified.exitCode == 0, "\(verified.transcript)")
            }
        }
    }
}
