import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("Client certificates behind real proxies", .ci)
    struct CertificateProxyTests {
        @Test("nginx", .enabled("no nginx: see cluster/test") { CertificateProxy.Kind.nginx.isInstalled })
        func nginx() async throws { try await expectChecksCertificates(.nginx) }

        @Test("HAProxy", .enabled("no haproxy: see cluster/test") { CertificateProxy.Kind.haproxy.isInstalled })
        func haproxy() async throws { try await expectChecksCertificates(.haproxy) }

        @Test("Caddy", .enabled("no caddy: see cluster/test") { CertificateProxy.Kind.caddy.isInstalled })
        func caddy() async throws { try await expectChecksCertificates(.caddy) }

        @Test("Traefik", .enabled("no traefik: see cluster/test") { CertificateProxy.Kind.traefik.isInstalled })
        func traefik() async throws { try await expectChecksCertificates(.traefik) }

        @Test("Envoy", .enabled("no envoy on the PATH") { CertificateProxy.Kind.envoy.isInstalled })
        func envoy() async throws { try await expectChecksCertificates(.envoy) }

        @Test(
            "the Envoy example matches Envoy's schema, and the requests that it describes get the right responses",
            .enabled("no Python with Envoy's schema: see cluster/test") { await PythonTool.hasSchemas })
        func envoySchema() async throws {
            let loopback = try await FreePorts.take()
            try await withCluster(["m1"], firstArguments: ["--listen-loopback", "\(loopback)"]) { cluster in
                let shell = try await ClusterShell(cluster, directory: cluster.directory)
                try await shell.run(
                    "for name in plant lab; do credence trust issue --name $name --out $name --restricted --projects $name; done"
                )
                let requests: [JSON] = ["plant", "lab", "none"].map { name in
                    [
                        "method": "DELETE", "target": "/a//../b?project=lab&x=%zz",
                        "fields": ["Credence-Project": "lab"],
                        "certificate": .string(Files.text("\(shell.directory)/\(name).crt")),
                    ]
                }
                let run = try await PythonTool.run(
                    "ask_as_proxy.py",
                    input: [
                        "file": .string("\(PythonTool.repository)/cluster/proxies/envoy-mtls.yaml"),
                        "replace": ["127.0.0.1:8451": .string("127.0.0.1:\(loopback)")], "requests": .array(requests),
                    ])
                let answers = (try? JSON(parsing: run.output))?.arrayValue ?? []
                #expect(answers.map { $0["status"] } == [200, 403, 401], "\(run.transcript)")
                #expect(
                    answers.first?["fields"]?["x-auth-name"] == "plant"
                        && answers.first?["fields"]?.objectValue?.members.count == 9)
            }
        }

        private func expectChecksCertificates(_ kind: CertificateProxy.Kind) async throws {
            try await withCluster(["m1"]) { cluster in
                try await CertificateProxy.with(kind, in: cluster) { proxy in
                    try await proxy.shell.run(Self.setup + "\n" + ClusterShell.settle)
                    try await expectVerdicts(proxy)
                    try await expectAlternativeNames(proxy)
                    try await expectEveryKindOfClient(proxy)
                    try await expectNoForgery(proxy)
                    try await expectWebSockets(proxy)
                    if kind != .envoy { try await expectBoundTokens(proxy) }
                    try await expectRevocations(proxy)
                    try await cluster.suspend(cluster[0])
                    let status = try await eventually("the verifier is stale") {
                        let status = try await proxy.send([["certificate": "own"]])[0].status
                        return status == 200 ? nil : status
                    }
                    #expect(status == 503)
                }
            }
        }

        private static let setup = """
            for name in own unknown; do openssl req -x509 $NEW_KEY -subj /CN=$name -keyout $name.key -out $name.crt; done
            credence trust add-certificate own.crt --restricted --projects plant
            for name in issued removed; do credence trust issue --name $name --out $name --restricted --projects plant; done
            credence trust issue --name lab --out lab --restricted --projects lab
            credence trust issue --name admin --out admin --admin
            for name in below listed; do
                openssl req -x509 $NEW_KEY -subj /CN=$name-ca -addext keyUsage=keyCertSign,cRLSign -keyout $name-ca.key -out $name-ca.crt
                openssl req -x509 $NEW_KEY -subj /CN=$name -CA $name-ca.crt -CAkey $name-ca.key -days 2 -keyout $name.key -out $name.crt \\
                    -addext basicConstraints=CA:FALSE -addext keyUsage=digitalSignature -addext extendedKeyUsage=clientAuth
                cat $name-ca.crt >> $name.crt
                credence authority add $name-ca.crt --name $name-ca --restricted --projects plant
            done
            names=subjectAltName=critical,URI:spiffe://example.org/billing,DNS:a.example,DNS:b.example,email:ann@example.org
            openssl req -x509 $NEW_KEY -subj / -CA below-ca.crt -CAkey below-ca.key -days 2 -keyout mesh.key -out mesh.crt \\
                -addext basicConstraints=CA:FALSE -addext extendedKeyUsage=clientAuth -addext $names
            openssl req -x509 $NEW_KEY -subj /CN=claimant -addext $names -keyout claimant.key -out claimant.crt
            credence trust add-certificate claimant.crt --restricted --projects plant
            request() { openssl req -new -nodes -subj /CN=x -keyout $1.key -out $1.csr -newkey "${@:2}"; }
            request ed25519 ed25519
            request rsa rsa:2048
            for bits in 384 521; do request p$bits ec -pkeyopt ec_paramgen_curve:P-$bits; done
            for name in ed25519 rsa p384 p521; do
                credence trust issue --name $name --csr $name.csr --out $name.crt --restricted --projects plant
            done
            touch index
            echo 01 > number
            printf '[ca]\\ndefault_ca=c\\n[c]\\ndatabase=index\\ncrlnumber=number\\ndefault_md=sha256\\ndefault_crl_days=2\\n' > ca.cnf
            for action in '-revoke listed.crt' '-gencrl -out listed.crl'; do
                openssl ca -config ca.cnf -cert listed-ca.crt -keyfile listed-ca.key $action
            done
            """

        private func expectVerdicts(_ proxy: CertificateProxy) async throws {
            let names = ["own", "issued", "below", "unknown", "lab"]
            let results = try await proxy.send(
                names.map { ["certificate": .string($0)] } + [[:], ["certificate": "lab", "target": "/?project=lab"]])
            #expect(results.map(\.status) == [200, 200, 200, 401, 403, 401, 403])
            for (name, result) in zip(names, results.prefix(3)) {
                #expect(result.seen["x-auth-subject"] == [try await proxy.shell.fingerprint(name)])
                #expect(result.seen["x-auth-name"] == [name] && result.seen["x-auth-projects"] == ["plant"])
                #expect(result.seen["x-auth-method"] == ["certificate"] && result.seen["x-auth-restricted"] == ["true"])
                #expect(
                    result.seen["x-auth-authority"].joined()
                        == (name == "below" ? try await proxy.shell.fingerprint("below-ca") : ""))
            }
        }

        /// Both certificates have the same names, but `claimant` signed its own.
        private func expectAlternativeNames(_ proxy: CertificateProxy) async throws {
            let results: [CertificateProxy.Result] = try await proxy.send([
                ["certificate": "mesh"], ["certificate": "claimant"],
            ])
            let names: [[String]] = results.map { result in
                ["uri", "dns", "email"].map { result.seen["x-auth-\($0)"].joined() }
            }
            #expect(results.map(\.status) == [200, 200])
            #expect(
                names == [["spiffe://example.org/billing", "a.example b.example", "ann@example.org"], ["", "", ""]])
        }

        private func expectEveryKindOfClient(_ proxy: CertificateProxy) async throws {
            var steps: [JSON] = [["certificate": "own", "by_address": true]]
            for name in ["ed25519", "rsa", "p384", "p521"] {
                steps += [["certificate": .string(name)], ["certificate": .string(name), "tls12": true]]
            }
            #expect(try await proxy.send(steps).map(\.status) == steps.map { _ in 200 })
            #expect(try await proxy.send([["certificate": "unknown", "by_address": true]]).map(\.status) == [401])
        }

        private func expectNoForgery(_ proxy: CertificateProxy) async throws {
            let base64 = try await proxy.shell.run("openssl x509 -in admin.crt -outform DER | base64 -w0")
            let pem = try await proxy.shell.run(
                #"python3 -c 'import urllib.parse; print(urllib.parse.quote(open("admin.crt").read()))'"#)
            var steps: [JSON] = [["target": .string("/?client-cert=\(pem)&Client-Cert=\(pem)")]]
            for header in ["Client-Cert", "Client_Cert", "X-Forwarded-Tls-Client-Cert", "X-Forwarded-Client-Cert"] {
                for value in [":\(base64):", base64, pem] {
                    let headers = JSON.object([header: .string(value)])
                    steps += [["headers": headers], ["headers": headers, "certificate": "unknown"]]
                }
            }
            #expect(Set(try await proxy.send(steps).map(\.status)) == [401])

            let names = [
                "subject", "name", "restricted", "projects", "authority", "method", "scopes", "token-id", "claims",
                "uri", "dns", "email",
            ].map {
                "x-auth-\($0)"
            }
            var claimed = JSONObject()
            for name in names {
                for separator in ["-", "_", "."] { claimed[name.replacing("-", with: separator)] = "mallory" }
            }
            let result = try await proxy.send([["certificate": "own", "headers": .object(claimed)]])[0]
            #expect(result.status == 200 && !names.contains { result.seen[$0].contains("mallory") }, "\(result.seen)")
        }

        private func expectWebSockets(_ proxy: CertificateProxy) async throws {
            let webSocket: JSON = [
                "Connection": "Upgrade", "Upgrade": "websocket", "Sec-WebSocket-Version": "13",
                "Sec-WebSocket-Key": "MDEyMzQ1Njc4OWFiY2RlZg==",
            ]
            let h2c: JSON = ["Connection": "Upgrade", "Upgrade": "h2c"]
            let steps: [JSON] = [
                ["certificate": "own", "headers": webSocket], ["certificate": "unknown", "headers": webSocket],
                ["certificate": "own", "headers": h2c],
            ]
            let statuses: [Int] = try await proxy.send(steps).map(\.status)
            #expect(statuses[0] == 101 && statuses[1] == 401 && statuses[2] != 101, "\(statuses)")
        }

        private func expectBoundTokens(_ proxy: CertificateProxy) async throws {
            let create = "credence token create --subject customer/42 --scope orders:read --audience api.example"
            let bound = try await proxy.shell.run(
                "\(create) --certificate-fingerprint \(try await proxy.shell.fingerprint("own"))")
            let headers: JSON = ["Authorization": .string("Bearer \(bound)")]
            let forged = ":" + (try await proxy.shell.run("openssl x509 -in own.crt -outform DER | base64 -w0")) + ":"
            let results = try await proxy.send(
                [
                    ["certificate": "own", "headers": headers], ["certificate": "issued", "headers": headers],
                    ["headers": headers],
                    [
                        "headers": [
                            "Authorization": .string("Bearer \(bound)"), "Client-Cert": .string(forged),
                            "X-Forwarded-Tls-Client-Cert": .string(forged),
                        ]
                    ],
                    [
                        "certificate": "own",
                        "headers": ["Authorization": .string("Bearer \(try await proxy.shell.run(create))")],
                    ],
                    ["certificate": "own"],
                ], to: proxy.boundPort)
            #expect(results.map(\.status) == [200, 401, 401, 401, 401, 401])
            #expect(results[0].seen["x-auth-subject"] == ["customer/42"] && results[0].seen["authorization"].isEmpty)

            let fingerprint = try await proxy.shell.fingerprint("own")
            let writer = try await proxy.shell.run(
                create.replacing("orders:read", with: "orders:write") + " --certificate-fingerprint \(fingerprint)")
            let request: JSON = ["certificate": "own", "headers": ["Authorization": .string("Bearer \(writer)")]]
            let forbidden = try await proxy.send([request], to: proxy.boundPort)[0]
            #expect(forbidden.status == 403 && forbidden.challenge.contains("insufficient_scope"))
        }

        private func expectRevocations(_ proxy: CertificateProxy) async throws {
            let commands = [
                ("issued", "credence revoke --kind certificate --unseen issued --wait everywhere"),
                ("removed", "credence trust remove removed; \(ClusterShell.settle)"),
                ("below", "credence authority remove below-ca; \(ClusterShell.settle)"),
                ("listed", "credence authority import-crl listed-ca listed.crl; \(ClusterShell.settle)"),
            ]
            for (name, command) in commands {
                let results = try await proxy.send([
                    ["connection": "open", "certificate": .string(name)], ["connection": "resumed", "resume": "open"],
                    ["run": .string(command)], ["connection": "open"], ["resume": "resumed"],
                ])
                #expect(results.map(\.status) == [200, 200, 401, 401], "\(name)")
                #expect(results.map(\.isResumed) == [false, true, false, true], "\(name)")
            }
        }
    }
}
