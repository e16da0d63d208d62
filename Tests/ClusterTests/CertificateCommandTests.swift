import Subprocess
import Testing

extension ClusterTests {
    @Suite("Commands for a client certificate")
    struct CertificateCommandTests {
        private func run(_ script: String, in shell: ClusterShell, exitCode: Int32 = 0, says texts: String...)
            async throws
        {
            let command = try await shell.attempt("set -eo pipefail\n" + script)
            try #require(command.exitCode == exitCode, "\(script)\n\(command.transcript)")
            for text in texts { #expect(command.transcript.contains(text), "\(script)\n\(command.transcript)") }
        }

        @Test("token sign chooses the algorithm from the key, and its tokens have the projects of the certificate")
        func signing() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let keys =
                    ["rsa:2048", "ed25519"] + ["256", "384", "521"].map { "ec -pkeyopt ec_paramgen_curve:P-\($0)" }
                for key in keys {
                    try await run(
                        """
                        openssl req -x509 -newkey \(key) -nodes -subj /CN=laptop -keyout c.key -out c.crt
                        credence trust add-certificate c.crt --restricted --project orders
                        credence token sign --cert c.crt --key c.key --audience api.example > c.jwt
                        credence token verify - --audience api.example --project orders --format json < c.jwt |
                            jq -e '.claims.exp - .claims.iat == 300 and .projects == ["orders"]'
                        """, in: shell, says: #"Trusted the certificate "laptop", fingerprint "#)
                }
                try await run(
                    "credence token explain - --project billing --scope orders:read < c.jwt", in: shell, exitCode: 4,
                    says: #"required project "billing""#, "require a project instead")
                try await run("credence token verify - --project a --project orders < c.jwt", in: shell, exitCode: 2)
                try await run("credence token explain - < c.jwt", in: shell, says: "own API rejects this token")
                try await run(
                    """
                    openssl genpkey -algorithm ed25519 -out other.key
                    credence token sign --cert c.crt --key other.key --audience api.example
                    """, in: shell, exitCode: 2, says: "c.crt")
                try await run(
                    """
                    export XDG_CONFIG_HOME=$PWD/config
                    credence remote add office "$(credence trust add desk --restricted --project orders)"
                    credence token sign --remote office --expires-in 1m | credence token verify - --project orders
                    """, in: shell)
            }
        }

        @Test("an untrusted client learns of auth_tls_jwt, and only an administrator can upload a large CRL")
        func overTheNetwork() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let server = try await member.call("GET", "/1.0")
                #expect(server.body.contains("untrusted") && server.body.contains("auth_tls_jwt"))

                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                try await run(
                    #"""
                    openssl req -x509 -newkey ed25519 -nodes -subj /CN=office -keyout office.key -out office.crt
                    seq --format $'R\t491231000000Z\t250101000000Z\t10%030.0f\tunknown\t/CN=gone' 30000 > index
                    printf '[d]\ndatabase=index\ndefault_md=default\n' > ca.cnf
                    openssl ca -config ca.cnf -name d -cert office.crt -keyfile office.key -gencrl -crldays 7 -out office.crl
                    [ "$(wc -c < office.crl)" -gt $((1 << 20)) ]
                    credence authority add office.crt --restricted
                    fingerprint=$(credence authority show office --format json | jq -r .fingerprint)
                    for scope in read admin; do
                        curl -s --noproxy '*' --cacert ca.crt --output /dev/null --write-out "$scope %{http_code}, " \
                            --oauth2-bearer "$(credence token create --subject ann --scope $scope --audience @cluster)" \
                            --upload-file office.crl "https://\#(member.address)/1.0/authorities/$fingerprint/crl"
                    done
                    credence authority show office --format json | jq .crl.entries
                    """#, in: shell, says: "read 413, admin 200, 30000", #"Trusted the CA "office", fingerprint "#)
            }
        }

        @Test("revoke - takes a certificate as tools save it, but not one that a log contains")
        func revoking() async throws {
            try await withCluster(["m1"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                let forms = [
                    "openssl x509 -in c.crt -text", "openssl x509 -in c.crt -outform DER",
                    "openssl x509 -in c.crt -serial -dates -fingerprint -subject",
                    "openssl x509 -in c.crt -text | sed 's/$/\\r/'",
                    "openssl pkcs12 -export -in c.crt -inkey c.key -passout pass:x | openssl pkcs12 -passin pass:x -nokeys",
                    "openssl crl2pkcs7 -nocrl -certfile c.crt | openssl pkcs7 -print_certs",
                ]
                let creation = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=ann -keyout c.key -out c.crt\n"
                for form in forms {
                    try await run(creation + "\(form) | credence revoke -", in: shell, says: #"certificate "ann""#)
                }
                try await run(
                    creation
                        + "credence trust add-certificate c.crt --admin; (echo subject=ann; echo 'Sent by:'; cat c.crt) | credence revoke -",
                    in: shell, exitCode: 1, says: "credence revoke \(shell.option) FILE")
                try await run("credence trust explain c.crt", in: shell)
                try await run(
                    """
                    openssl req -x509 -key c.key -subj /CN=office -addext keyUsage=keyCertSign -out office.crt
                    credence trust add-certificate office.crt --restricted
                    """, in: shell, says: "credence authority add \(shell.option) FILE")
            }
        }
    }
}
