import FoundationEssentials
import JOSE
import Testing

extension ClusterTests.KubernetesTests {
    /// Traefik watches all of these kinds. The test defines them without their schemas.
    private static let traefikKinds = [
        "IngressRoute", "IngressRouteTCP", "IngressRouteUDP", "Middleware", "MiddlewareTCP", "ServersTransport",
        "ServersTransportTCP", "TLSOption", "TLSStore", "TraefikService",
    ]

    private func create(_ manifest: String, at url: String, by token: String) async throws {
        let answer = try await eventually("the API server serves \(url)") {
            let answer = try await post(url, manifest, by: token)
            return [201, 400, 422].contains(answer.status) ? answer : nil
        }
        try #require(answer.status == 201, "\(answer.summary)")
    }

    private func defineTraefikKinds(at url: String, by token: String) async throws {
        for kind in Self.traefikKinds {
            let plural = kind.lowercased() + "s"
            let definition = """
                metadata: { name: \(plural).traefik.io }
                spec:
                  group: traefik.io
                  scope: Namespaced
                  names: { kind: \(kind), plural: \(plural) }
                  versions:
                  - name: v1alpha1
                    served: true
                    storage: true
                    schema: { openAPIV3Schema: { type: object, x-kubernetes-preserve-unknown-fields: true } }
                """
            try await create(definition, at: url + "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", by: token)
        }
    }

    /// There are no pods and no cluster DNS, so the application and the member are reached on loopback.
    private func installExample(for member: Member, applicationPort: Int, at url: String, by token: String) async throws
    {
        let core = url + "/api/v1/namespaces/default"
        let authority = JSON.string(try await member.operate("cluster", "certificate", "--authority").output)
        try await create(
            "metadata: { name: credence-ca }\nstringData: { ca.crt: \(authority.encodedString) }",
            at: core + "/secrets",
            by: token)
        try await create(
            "metadata: { name: orders }\nspec: { type: ExternalName, externalName: localhost }", at: core + "/services",
            by: token)
        let example = Files.text("\(PythonTool.repository)/cluster/kubernetes/traefik.yaml")
            .replacing("credence.default.svc", with: member.address).replacing(
                "port: 80", with: "port: \(applicationPort)")
        for manifest in example.split(separator: "\n---\n") {
            let kind = try #require(manifest.firstMatch(of: /\nkind: (\S+)/)).1.lowercased()
            try await create(
                String(manifest), at: url + "/apis/traefik.io/v1alpha1/namespaces/default/\(kind)s", by: token)
        }
    }

    private func expectProtection(by pages: GuardedPages) async throws {
        let member = await pages.cluster[0]
        let admin = await pages.cluster.adminToken
        let host = ["--header", "Host: api.example"]
        let token = try await pages.goodToken()
        let accepted = try await eventually("Traefik has read its route") {
            let answer = try await pages.ask(token, options: host + ["--header", "Connection: X-Auth-Subject"])
            return [0, 404].contains(answer.status) ? nil : answer
        }
        try #require(accepted.status == 200, "\(accepted.summary) \(Files.tail(pages.log))")
        let seen = SeenRequest(accepted)
        #expect(seen["x-auth-subject"].count == 1 && !accepted.body.contains("mallory"), "\(accepted.body)")
        #expect(seen["authorization"].isEmpty)

        let withoutScope = try await member.mint("bob", by: admin, ["audience": "api.example"])
        let forOthers = try await member.mint("eve", scopes: ["orders:read"], by: admin, ["audience": "other.example"])
        for (token, status) in [(withoutScope, 403), (forOthers, 403), (nil, 401)] {
            #expect(try await pages.ask(token, options: host).status == status)
        }
        let upgrade = ["--header", "Connection: Upgrade", "--header", "Upgrade: other", "--max-time", "60"]
        #expect(try await pages.ask(token, options: host + upgrade).status == 200)
        let handshake: [String] = ["Connection: Upgrade", "Upgrade: websocket", "Authorization: Bearer \(token)"]
        let reply = try await RawClient.webSocket(
            port: pages.port, host: "api.example", fields: handshake, message: "hello")
        #expect(SeenRequest(reply)["x-auth-subject"] == ["customer/42"], "\(reply.encodedString)")

        try #require(try await member.revoke(token, by: admin) != nil)
        #expect(try await pages.ask(token, options: host).status == 401)
    }

    @Test(
        "Traefik passes only authorized requests with the example's resources, and replaces the client's identity",
        .enabled("no traefik: see cluster/test") { GuardProgram.path("traefik") != nil })
    func traefik() async throws {
        let folder = try await GuardProgram.makeFolder()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        try await withCluster(["m1"]) { cluster in
            let member = await cluster[0]
            let token = try await member.mint("alice", by: cluster.adminToken, ["audience": "kubernetes"])
            let application = try await Application.start(in: folder)
            let pages = GuardedPages(
                cluster: cluster, port: try await FreePorts.take(), log: "\(folder)/traefik.log", verifier: nil)
            // This records errors instead of throwing them, so the application always stops.
            try await withAPIServer(asking: member) { url in
                try await defineTraefikKinds(at: url, by: token)
                try await installExample(for: member, applicationPort: application.port, at: url, by: token)
                try Files.write(Files.text("\(member.directory)/apiserver.crt"), to: "\(folder)/apiserver.crt")
                let provider = [
                    "endpoint=\(url)", "token=\(token)", "certAuthFilePath=\(folder)/apiserver.crt",
                    "allowExternalNameServices=true",
                ]
                let arguments =
                    ["--global.checkNewVersion=false", "--entryPoints.web.address=127.0.0.1:\(pages.port)"]
                    + provider.map { "--providers.kubernetesCRD.\($0)" }
                try await GuardProgram.run("traefik", arguments, folder: folder, log: pages.log) {
                    try await expectProtection(by: pages)
                }
            }
            await application.end()
        }
    }
}
