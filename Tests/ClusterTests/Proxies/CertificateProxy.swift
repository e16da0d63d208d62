import FoundationEssentials
import JOSE
import Subprocess

/// A proxy that runs one of the mTLS examples in `cluster/proxies` and asks a verifier.
struct CertificateProxy: Sendable {
    enum Kind: String, Sendable, CaseIterable {
        case nginx, haproxy, caddy, traefik, envoy

        var isInstalled: Bool { GuardProgram.path(rawValue) != nil }

        var example: String {
            switch self {
            case .nginx: "nginx-mtls.conf"
            case .haproxy: "haproxy-mtls.cfg"
            case .caddy: "Caddyfile-mtls"
            case .traefik: "traefik-mtls.yaml"
            case .envoy: "envoy-mtls.yaml"
            }
        }
    }

    struct Result {
        let status: Int
        let isResumed: Bool
        let challenge: String
        let seen: SeenRequest
    }

    let shell: ClusterShell
    let port: Int
    /// For certificate-bound tokens.
    let boundPort: Int

    /// Runs the steps of `mtls_client.py`.
    func send(_ steps: [JSON], to port: Int? = nil) async throws -> [Result] {
        let input: JSON = [
            "port": .integer(Int64(port ?? self.port)), "directory": .string(shell.directory), "steps": .array(steps),
        ]
        let run = try await Command.run(
            "python3", ["\(PythonTool.repository)/Tests/InteropTools/mtls_client.py"], environment: shell.environment,
            input: input.encodedString)
        guard run.exitCode == 0, let results = try JSON(parsing: run.output).arrayValue else {
            throw TestFailure("the client failed: \(run.transcript)\n\(Files.tail("\(shell.directory)/proxy.log"))")
        }
        return results.map {
            Result(
                status: Int($0["status"]?.integerValue ?? 0), isResumed: $0["resumed"] == true,
                challenge: $0["challenge"]?.stringValue ?? "",
                seen: SeenRequest((try? JSON(parsing: $0["body"]?.stringValue ?? "")) ?? .null))
        }
    }

    /// Adds a verifier to the cluster, and runs the proxy and an application for the length of `body`.
    static func with(_ kind: Kind, in cluster: TestCluster, _ body: (CertificateProxy) async throws -> Void)
        async throws
    {
        let folder = try await GuardProgram.makeFolder()
        defer { try? FileManager.default.removeItem(atPath: folder) }
        let verifier = try await cluster.joinVerifier("web7")
        let proxy = CertificateProxy(
            shell: try await ClusterShell(cluster, directory: folder), port: try await FreePorts.take(),
            boundPort: try await FreePorts.take())
        try await proxy.shell.run(
            """
            openssl req -x509 $NEW_KEY -subj /CN=localhost -addext subjectAltName=DNS:localhost -keyout server.key -out server.crt
            cat server.crt server.key > server.pem
            chmod 644 server.*
            """)
        let application = try await Application.start(in: folder)
        do {
            try proxy.writeConfiguration(kind, application: application.port, verifier: verifier.port)
            let log = "\(folder)/proxy.log"
            try await GuardProgram.run(kind.rawValue, proxy.arguments(kind), folder: folder, log: log) {
                _ = try await eventually("\(kind) serves") {
                    (try? await proxy.send([[:]]))?.first?.status == 401 ? true : nil
                }
                try await body(proxy)
            }
        } catch {
            await application.end()
            throw error
        }
        await application.end()
    }

    private func writeConfiguration(_ kind: Kind, application: Int, verifier: Int) throws {
        var example = try GuardExample(kind.example)
        let mark = kind == .envoy ? "port_value: " : ":"
        var ports = [(9443, port), (9000, application), (8451, verifier)]
        if kind != .envoy { ports.append((9444, boundPort)) }
        for (old, new) in ports { try example.replace("\(mark)\(old)", by: "\(mark)\(new)") }
        try example.replace("/etc/proxy", by: shell.directory)
        try Files.write(example.text, to: "\(shell.directory)/\(kind.example)")
        try Files.write(try GuardExample("credence-mtls.lua").text, to: "\(shell.directory)/credence-mtls.lua")
    }

    private func arguments(_ kind: Kind) -> [String] {
        let folder = shell.directory
        let file = "\(shell.directory)/\(kind.example)"
        return switch kind {
        case .nginx: ["-e", "stderr", "-p", folder, "-c", file]
        case .haproxy: ["-db", "-C", folder, "-f", file]
        case .caddy: ["run", "--adapter", "caddyfile", "--config", file]
        case .envoy: ["--disable-hot-restart", "--concurrency", "1", "--config-path", file]
        case .traefik:
            [
                "--global.checkNewVersion=false", "--entryPoints.certificates.address=127.0.0.1:\(port)",
                "--entryPoints.bound.address=127.0.0.1:\(boundPort)", "--providers.file.filename=\(file)",
            ]
        }
    }
}
