import JOSE
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    @Suite(
        "Kubernetes API server", .ci,
        .enabled("no kube-apiserver with etcd: see cluster/test") {
            ["kube-apiserver", "etcd"].allSatisfy { GuardProgram.path($0) != nil }
        })
    struct KubernetesTests {
        /// Writes the webhook configuration from the documentation and returns its path.
        private func webhook(of member: Member) async throws -> String {
            let authority = "\(member.directory)/authority.crt"
            try Files.write(try await member.operate("cluster", "certificate", "--authority").output, to: authority)
            let lines = Files.text("\(PythonTool.repository)/docs/guides/compatible-apis.md").split(separator: "\n")
            let text = lines.drop { !$0.contains("# /etc/kubernetes/credence.yaml") }.prefix { $0.hasPrefix("    ") }
                .joined(separator: "\n").replacing("10.0.0.1:8443", with: member.address)
                .replacing("/etc/kubernetes/credence-ca.crt", with: authority)
            try #require(text.contains("https://\(member.address)/"))
            try Files.write(text, to: "\(member.directory)/webhook.yaml")
            return "\(member.directory)/webhook.yaml"
        }

        func withAPIServer(
            asking member: Member, options: [String] = [], _ body: (_ url: String) async throws -> Void
        ) async throws {
            let folder = member.directory
            let port = try await FreePorts.take()
            let store = "http://127.0.0.1:\(try await FreePorts.take())"
            let peers = "http://127.0.0.1:\(try await FreePorts.take())"
            _ = try await Command.run("openssl", ["genrsa", "-out", "\(folder)/accounts.key"])
            let programs = [
                "etcd": [
                    "--data-dir=\(folder)/etcd", "--listen-client-urls=\(store)", "--advertise-client-urls=\(store)",
                    "--listen-peer-urls=\(peers)",
                ],
                "kube-apiserver": [
                    "--etcd-servers=\(store)", "--cert-dir=\(folder)", "--bind-address=127.0.0.1",
                    "--secure-port=\(port)",
                    "--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--api-audiences=kubernetes",
                    "--service-account-issuer=https://kubernetes.default.svc.cluster.local",
                    "--service-account-key-file=\(folder)/accounts.key",
                    "--service-account-signing-key-file=\(folder)/accounts.key",
                    "--authentication-token-webhook-cache-ttl=1s",
                    "--authentication-token-webhook-config-file=\(try await webhook(of: member))",
                ] + options,
            ]
            var servers: [Server] = []
            do {
                for (name, arguments) in programs {
                    servers.append(
                        try await Server.start(
                            arguments, log: "\(folder)/\(name).log", binary: #require(GuardProgram.path(name))))
                }
                try await body("https://127.0.0.1:\(port)")
            } catch {
                Issue.record(error, "\(Files.tail("\(folder)/kube-apiserver.log"))")
            }
            for server in servers { try await server.end(by: .kill) }
        }

        func post(_ url: String, _ yaml: String, by token: String) async throws -> Answer {
            let fields = ["--header", "Authorization: Bearer \(token)", "--header", "Content-Type: application/yaml"]
            return try await Member.curl(["--insecure", "--data-binary", "@-", url] + fields, input: yaml)
        }

        /// Creates or updates each object, as `kubectl apply --server-side` does.
        private func apply(_ file: String, at url: String, by token: String) async throws -> [String: JSON] {
            var objects: [String: JSON] = [:]
            for manifest in Files.text("\(PythonTool.repository)/\(file)").split(separator: "\n---\n") {
                let version = try #require(manifest.firstMatch(of: /apiVersion: (\S+)/)).1
                let kind = try #require(manifest.firstMatch(of: /\nkind: (\S+)/)).1.lowercased()
                let name = try #require(manifest.firstMatch(of: /\nmetadata: \{ name: ([a-z0-9\-]+)/)).1
                let path = "/\(version == "v1" ? "api" : "apis")/\(version)/namespaces/default/\(kind)s/\(name)"
                let arguments = [
                    "--insecure", "--request", "PATCH", "--oauth2-bearer", token, "--data-binary", "@-",
                    "--header", "Content-Type: application/apply-patch+yaml",
                    url + path + "?fieldManager=test&fieldValidation=Strict",
                ]
                let applied = try await eventually("the API server accepts objects") {
                    let answer = try await Member.curl(arguments, input: String(manifest))
                    return [200, 201, 400, 409, 422].contains(answer.status) ? answer : nil
                }
                #expect([200, 201].contains(applied.status), "\(applied.summary)")
                objects[kind] = applied.json
            }
            return objects
        }

        @Test("a member fetches the API server's keys, and accepts a service account's token")
        func publishedKeys() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let users = "\(member.directory)/users.csv"
                try Files.write("test-token,alice,1,system:masters\n", to: users)
                let options = ["--authorization-mode=RBAC", "--token-auth-file=\(users)"]
                try await withAPIServer(asking: member, options: options) { url in
                    func create(_ path: String, _ yaml: String) async throws -> JSON {
                        try await eventually("the API server creates \(path)") {
                            let answer = try await post(url + path, yaml, by: "test-token")
                            return answer.status == 201 ? answer.json : nil
                        }
                    }
                    _ = try await create(
                        "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
                        """
                        metadata: { name: public-keys }
                        roleRef: { kind: ClusterRole, name: "system:service-account-issuer-discovery" }
                        subjects: [{ kind: Group, name: "system:unauthenticated" }]
                        """)
                    let accounts = "/api/v1/namespaces/default/serviceaccounts"
                    _ = try await create(accounts, "metadata: { name: deployer }")
                    let request = try await create("\(accounts)/deployer/token", "spec: { audiences: [api.example] }")
                    let token = try #require(request["status"]?["token"]?.stringValue)
                    let keys = "\(url)/openid/v1/jwks"
                    _ = try await eventually("anyone may read the keys") {
                        try await Member.curl(["--insecure", keys]).status == 200 ? true : nil
                    }
                    let shell = try await ClusterShell(cluster, directory: member.directory)
                    try await shell.run(
                        """
                        credence issuer add pods --issuer https://kubernetes.default.svc.cluster.local \\
                            --audience api.example --keys-url \(keys) --issuer-ca apiserver.crt
                        credence issuer rule add pods --match sub=system:serviceaccount:default:deployer --scope deploy
                        credence token verify \(token)
                        """)
                }
            }
        }

        @Test(
            "the API server accepts the manifest, and Helm installs and upgrades the chart",
            .enabled("no helm: see cluster/test") { GuardProgram.path("helm") != nil })
        func chart() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let token = try await member.mint("alice", by: cluster.adminToken, ["audience": "kubernetes"])
                try await withAPIServer(asking: member) { url in
                    let applied = try await apply("cluster/kubernetes/credence.yaml", at: url, by: token)["statefulset"]
                    let container = try #require(
                        applied?["spec"]?["template"]?["spec"]?["containers"]?.arrayValue?.first)
                    #expect(container["command"] == nil && container["args"]?.arrayValue?.first == "serve")

                    func helm(_ arguments: [String]) async throws {
                        let connection = [
                            "--kube-apiserver", url, "--kube-token", token, "--kube-insecure-skip-tls-verify",
                        ]
                        let done = try await Chart.helm(
                            arguments + connection + ["--namespace", "auth"], home: member.directory)
                        try #require(done.exitCode == 0, "\(done.transcript)")
                    }
                    func items(_ path: String) async throws -> [JSON] {
                        let list = try await Member.curl([
                            "--insecure", "--oauth2-bearer", token, "\(url)\(path)?labelSelector=app=prod-credence",
                        ])
                        return list.json["items"]?.arrayValue ?? []
                    }
                    func secrets() async throws -> [JSON?] {
                        try await items("/api/v1/namespaces/auth/secrets").map { $0["data"] }
                    }
                    try await helm(["install", "prod", Chart.path, "--create-namespace"] + Chart.jobs)
                    let generated = try await secrets()
                    #expect(generated.count == 2)
                    #expect(try await items("/apis/batch/v1/namespaces/auth/cronjobs").count == 2)
                    try await helm(["upgrade", "prod", Chart.path, "--set", "replicas=5"])
                    #expect(
                        try await items("/apis/apps/v1/namespaces/auth/statefulsets").first?["spec"]?["replicas"] == 5)
                    #expect(try await secrets() == generated, "an upgrade keeps the generated secrets")
                    try await helm(["uninstall", "prod"])
                    try await helm(["install", "prod", Chart.path])
                    #expect(
                        try await secrets() == generated,
                        "the volumes of an earlier installation can still be decrypted")
                }
            }
        }

        @Test(
            "a released chart upgrades in place, a rollback keeps a replaced secret, and unsafe upgrades are refused",
            .enabled("no helm: see cluster/test") { GuardProgram.path("helm") != nil })
        func releasedChart() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let token = try await member.mint("alice", by: cluster.adminToken, ["audience": "kubernetes"])
                try await withAPIServer(asking: member) { url in
                    let release = ChartRelease(url: url, token: token, home: member.directory)
                    try await release.awaitNamespace()
                    try await release.helm(["install", "credence", Release.previous.chart] + Chart.jobs)
                    let old = try await release.statefulSet()
                    let secret = try await release.secret("cluster-secret")
                    let passphrase = try await release.secret("passphrase")

                    try await release.setPods(ready: [false, true, true])
                    #expect(try await release.refusal([]).contains("credence-0 is not ready"))
                    try await release.setPods(ready: [true, true, false])
                    try await release.upgrade([])
                    let new = try await release.statefulSet()
                    #expect(new["metadata"]?["uid"] == old["metadata"]?["uid"] && new["metadata"]?["generation"] == 2)
                    let oldPod = old["spec"]?["template"]?["spec"]
                    let newPod = new["spec"]?["template"]?["spec"]
                    #expect(newPod?["securityContext"] == oldPod?["securityContext"])
                    for pod in [oldPod, newPod] {
                        let variables = pod?["containers"]?.arrayValue?.first?["env"]?.arrayValue
                        let data = variables?.first { $0["name"] == "CREDENCE_DATA" }
                        #expect(data?["value"] == "/var/lib/credence/data")
                    }
                    #expect(try await release.secret("cluster-secret") == secret)
                    #expect(try await release.secret("passphrase") == passphrase)

                    try await release.setPods(ready: [true, false, true])
                    try await release.upgrade(["--set", "createCluster=false"])
                    #expect(try await release.refusal(["--set", "image.tag=next"]).contains("credence-1 is not ready"))
                    #expect(try await release.refusal(["--set", "replicas=2"]).contains("cluster remove credence-2"))
                    try await release.replaceClusterSecret(with: "bmV3")
                    try await release.helm(["rollback", "credence", "2"])
                    #expect(try await release.secret("cluster-secret") == "bmV3")
                    try await release.upgrade(["--set", "maintenance=true"])
                    try await release.setPods(ready: [false, false, false])
                    try await release.upgrade(["--set", "maintenance=false"])
                    #expect(try await release.secret("cluster-secret") == "bmV3")
                }
            }
        }

        @Test(
            "an upgrade forbids another cluster only if a member has been ready",
            .enabled("no helm: see cluster/test") { GuardProgram.path("helm") != nil })
        func firstClusterOnly() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let token = try await member.mint("alice", by: cluster.adminToken, ["audience": "kubernetes"])
                try await withAPIServer(asking: member) { url in
                    let release = ChartRelease(url: url, token: token, home: member.directory)
                    try await release.awaitNamespace()
                    try await release.helm(["install", "credence", Chart.path])
                    // The new pull secret also changes the Job's immutable pod template.
                    try await release.upgrade(["--set", "image.pullSecrets[0].name=registry"])
                    #expect(try await release.forbidsNewCluster() == false)
                    for count in [1, 0] {
                        try await release.setReadyReplicas(count)
                        try await release.upgrade([])
                        #expect(try await release.forbidsNewCluster())
                    }
                }
            }
        }

        @Test("the documented commands trust the tokens of one service account, and not those of another")
        func serviceAccounts() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let own = try await member.mint("alice", by: cluster.adminToken, ["audience": "kubernetes"])
                try await withAPIServer(asking: member) { url in
                    _ = try await eventually("it has a namespace") {
                        try await post("\(url)/api/v1/namespaces", "metadata: {name: shop}", by: own).status == 201
                            ? true : nil
                    }
                    let keys = try await Member.curl(["--insecure", "--oauth2-bearer", own, "\(url)/openid/v1/jwks"])
                    try Files.write(keys.body, to: "\(member.directory)/pods.jwks")
                    let page = Files.text("\(PythonTool.repository)/docs/guides/issuers.md")
                    let lines = page.split(separator: "\n").filter { $0.contains(" add pods ") }
                    try #require(lines.count == 2, "the recipe adds the issuer and one rule")
                    for line in lines {
                        let words = line.replacing("pods.jwks", with: "\(member.directory)/pods.jwks").split(
                            separator: " ")
                        let done = try await member.operate(words.dropFirst().map(String.init))
                        #expect(done.exitCode == 0, "\(done.transcript)")
                    }
                    for (name, status) in [("deployer", 200), ("other", 401)] {
                        let accounts = "\(url)/api/v1/namespaces/shop/serviceaccounts"
                        _ = try await post(accounts, "metadata: {name: \(name)}", by: own)
                        let made = try await post(
                            "\(accounts)/\(name)/token", "spec: {audiences: [credence.example]}", by: own)
                        let token = try #require(made.json["status"]?["token"]?.stringValue, "\(made.summary)")
                        #expect(
                            try await member.call(
                                "GET", "/auth/verify?scope=deploy&audience=credence.example", token: token
                            ).status == status)
                    }
                }
            }
        }

        @Test("the documented webhook authenticates a token until it is revoked, and the manifests are accepted")
        func review() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let admin = await cluster.adminToken
                let token = try await member.mint("alice", by: admin, ["audience": "kubernetes"])
                try await withAPIServer(asking: member) { url in
                    func whoIs(_ token: String) async throws -> Answer {
                        try await post(
                            url + "/apis/authentication.k8s.io/v1/selfsubjectreviews", "kind: SelfSubjectReview",
                            by: token)
                    }
                    let user = try await eventually("it knows alice") {
                        try await whoIs(token).json["status"]?["userInfo"]
                    }
                    #expect(user["username"] == "credence:alice")
                    #expect(user["groups"] == ["credence:read", "system:authenticated"])
                    #expect(try await whoIs(member.mint("eve", by: admin, ["audience": "elsewhere"])).status == 401)

                    let manifests = Files.text("\(PythonTool.repository)/cluster/kubernetes/credence.yaml").split(
                        separator: "\n---\n")
                    #expect(manifests.count == 10)
                    for manifest in manifests {
                        let version = try #require(manifest.firstMatch(of: /apiVersion: (\S+)/)).1
                        let kind = try #require(manifest.firstMatch(of: /\nkind: (\S+)/)).1.lowercased()
                        let path =
                            "/\(version == "v1" ? "api" : "apis")/\(version)/namespaces/default/\(kind)s?fieldValidation=Strict"
                        let made = try await eventually("its namespace and its addresses are there") {
                            let answer = try await post(url + path, String(manifest), by: token)
                            return [201, 400, 422].contains(answer.status) ? answer : nil
                        }
                        #expect(made.status == 201, "\(made.summary)")
                    }

                    try #require(try await member.revoke(token, by: admin) != nil)
                    _ = try await eventually("it refuses alice") { try await whoIs(token).status == 401 ? true : nil }
                }
            }
        }
    }
}
