import JOSE
import Subprocess
import Testing

extension ClusterTests {
    @Suite("Commands that change a CA")
    struct AuthorityLifeTests {
        private static let functions = #"""
            certify() { # NAME ISSUER [OPTION...]
                local name=$1 issuer=(); [ "$1" = "$2" ] || issuer=(-CA "$2.crt" -CAkey "$2.key"); shift 2
                [ -e "$name.key" ] || openssl genpkey -algorithm ed25519 -out "$name.key"
                openssl req -x509 -key "$name.key" -subj "/CN=$name" -days 400 -out "$name.crt" "${issuer[@]}" "$@"
            }
            authority() { certify "$@" -addext keyUsage=critical,keyCertSign,cRLSign; }
            client() { certify "$@" -addext basicConstraints=CA:FALSE; }
            crl() { # CA [REVOKED]. PART selects a partition.
                local ca=(openssl ca -config ca.cnf -cert "$1.crt" -keyfile "$1.key")
                : > index; [ -e number ] || echo 01 > number
                printf '%s\n' '[ca]' default_ca=own '[own]' database=index crlnumber=number default_md=default \
                    '[part]' "issuingDistributionPoint=critical,fullname:URI:http://ca.example/${PART-}" > ca.cnf
                [ -z "${2-}" ] || "${ca[@]}" -revoke "$2.crt"
                "${ca[@]}" -gencrl -crldays 7 ${PART:+-crlexts part} -out "$1${PART-}.crl"
            }

            """#

        private struct Company {
            let shell: ClusterShell
            let members: [Member]

            init(_ cluster: TestCluster) async throws {
                shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
                members = await cluster.members
                try await run(
                    "authority top top; authority office top; client laptop office; client stolen office; crl office stolen"
                )
            }

            func run(_ script: String, exitCode: Int32 = 0, says texts: String...) async throws {
                let command = try await shell.attempt(functions + script)
                try #require(command.exitCode == exitCode, "\(script)\n\(command.transcript)")
                for text in texts { #expect(command.transcript.contains(text), "\(script)\n\(command.transcript)") }
            }

            func expectAccepted(_ names: Set<String>) async throws {
                try await shell.run(ClusterShell.settle)
                for member in members {
                    for name in ["laptop", "stolen"] {
                        let files = [
                            "--cert", "\(shell.directory)/\(name).crt", "--key", "\(shell.directory)/\(name).key",
                        ]
                        let isAccepted =
                            try await member.call("GET", "/1.0", options: files).metadata["auth"] == "trusted"
                        #expect(isAccepted == names.contains(name), "\(name) on \(member.name)")
                    }
                }
            }
        }

        @Test("a dry run names the clients that a change rejects, and changes nothing")
        func dryRuns() async throws {
            try await withCluster { cluster in
                let company = try await Company(cluster)
                try await company.run(
                    """
                    credence authority add top.crt --admin --dry-run
                    credence authority add top.crt --admin; credence authority add office.crt --admin; credence trust add-certificate stolen.crt --admin
                    """)
                try await company.run(
                    "credence authority import-crl office office.crl --dry-run",
                    says: "authority import-crl \(company.shell.option) top FILE",
                    "authority edit \(company.shell.option) top --crl-overdue warn", #"entry "stolen" is rejected"#)
                try await company.run("credence authority remove office --dry-run", says: "its clients are rejected")
                try await company.run(
                    "credence revoke top --dry-run --format table", says: #"clients of the CA "office""#, #""stolen""#)
                try await company.run("credence revoke ca.crt", exitCode: 1, says: "rotate-authority")
                try await company.expectAccepted(["laptop", "stolen"])

                try await company.run("PART=1 crl office stolen; PART=2 crl office; cat office[12].crl > both.crl")
                try await company.run("credence authority import-crl office both.crl")
                try await company.run(
                    "credence audit list --subject office --kind commit --format json", says: #""target_name":"office""#
                )
                try await company.expectAccepted([])
                try await company.run(
                    "credence doctor --brief --format csv", exitCode: 1, says: #""trusted CA office",failure"#)
                try await company.run("credence authority edit top --crl-overdue warn", says: "accepted again")
                try await company.expectAccepted(["laptop"])
                try await company.run(
                    "credence revoke top; credence authority list --format csv", says: ",revoked,none,",
                    ",revoked,current,")
                try await company.expectAccepted([])
                try await company.run(
                    "credence revoke undo $(credence revoke list --format json | jq -r '.[] | select(.certificate).id') --dry-run",
                    says: #"CA "office": its clients are accepted again"#)
            }
        }

        @Test("a moved CRL needs no option, and undoes a revocation only if removals are accepted")
        func movedList() async throws {
            try await withCluster(["m1"]) { cluster in
                let company = try await Company(cluster)
                try await company.run(
                    """
                    PART=1 crl office stolen; PART=2 crl office laptop
                    credence authority add office.crt --admin; credence authority import-crl office office1.crl
                    credence authority import-crl office office2.crl --dry-run
                    """)
                try await company.expectAccepted(["laptop"])
                try await company.run("credence authority import-crl office office2.crl >result; ! grep warning result")
                try await company.expectAccepted([])
                try await company.run(
                    "PART=2 crl office; credence authority import-crl office office2.crl", says: "keeps 1 revocation")
                try await company.expectAccepted([])
                try await company.run(
                    "credence authority import-crl office office2.crl --accept-removals", exitCode: 1,
                    says: "every current CRL")
                try await company.run(
                    "credence authority import-crl office1.crl office2.crl --accept-removals",
                    says: "undoes 1 revocation")
                try await company.expectAccepted(["laptop"])
            }
        }

        @Test("apply does not warn about a state that its next change ends")
        func applyToRenewedAuthority() async throws {
            try await withCluster(["m1"]) { cluster in
                let company = try await Company(cluster)
                try await company.run(
                    """
                    credence authority add office.crt --restricted --projects plant1
                    authority office top -days 900
                    credence authority add office.crt --name renewed --restricted --projects plant1
                    credence export | sed s/plant1/plant2/ > trust.yaml
                    credence apply -f trust.yaml --format table > output 2>&1
                    cat output
                    test "$(grep -c 'other certificate' output)" = 0
                    """, says: "instead of restricted access", "Applied 2 changes")
                try await company.run(
                    "sed -i '0,/plant2/s//plant3/' trust.yaml; credence apply -f trust.yaml --format table",
                    says: "other certificate")
            }
        }

        @Test("apply removes both certificates of a CA, whichever has the CRL URL")
        func pruningRenewedAuthority() async throws {
            try await withCluster(["m1"]) { cluster in
                let company = try await Company(cluster)
                let port = try await FreePorts.take()
                try await company.run(
                    "cp office.crt first.crt; authority office top -days 900; cp office.crt second.crt")
                // In one of the two rounds, the certificate with the URL is removed first.
                try await company.run(
                    """
                    printf 'version: 1\\nauthorities: []\\n' > trust.yaml
                    for holder in first second; do
                        for name in first second; do credence authority add $name.crt --name $name --restricted; done
                        credence authority edit $holder --crl-url http://127.0.0.1:\(port)/missing.crl
                        credence apply -f trust.yaml --prune --yes --format table || exit 1
                    done
                    """, says: "after change 1 of 2", "Applied 2 changes")
                try await company.run(
                    """
                    credence authority add office.crt --restricted --crl-url http://127.0.0.1:\(port)/missing.crl
                    credence trust add-certificate laptop.crt --restricted
                    """, says: "Members reject this certificate")
            }
        }

        @Test("a CRL URL is tried immediately, fails on every member, and survives a renewal")
        func fetching() async throws {
            try await withCluster { cluster in
                let company = try await Company(cluster)
                let port = try await FreePorts.take()
                let server = try await Server.start(
                    ["-m", "http.server", "--bind", "127.0.0.1", "--directory", company.shell.directory, "\(port)"],
                    log: "\(cluster.directory)/www.log", binary: "python3")
                do {
                    try await checkFetching(company, from: "http://127.0.0.1:\(port)")
                } catch {
                    Issue.record(error)
                }
                try await server.end(by: .kill)
            }
        }

        private func checkFetching(_ company: Company, from base: String) async throws {
            try await company.run("curl --silent --noproxy '*' --retry 30 --retry-delay 1 --retry-connrefused \(base)")
            try await company.run(
                "credence authority add office.crt --admin --crl-url \(base)/typo.crl", says: "status 404",
                "clients are rejected")
            try await company.run(
                "credence authority edit office --crl-url \(base)/office.crl --dry-run", says: "accepted again")
            try await company.expectAccepted([])
            for member in company.members {
                #expect(try await member.callLocally("GET", "/1.0/doctor").body.contains("status 404"))
                #expect(try await member.callLocally("GET", "/metrics").body.contains(#"kind="crl_fetch_failed"} 1"#))
            }
            try await company.run(
                "credence authority edit office --crl-url \(base)/office.crl", says: "lists 1 certificate")
            try await company.expectAccepted(["laptop"])

            let old = try await company.shell.fingerprint("office")
            try await company.run(
                """
                authority office top -days 900; credence authority add office.crt --admin
                credence authority import-crl office office.crl
                credence authority remove \(old); credence authority list --format csv
                """, says: "\(base)/office.crl", ",active,current,")
            try await company.expectAccepted(["laptop"])
            try await company.run(
                "credence authority remove office; credence authority add office.crt --admin",
                says: "earlier revocations")
            try await company.expectAccepted(["laptop"])
        }
    }
}
