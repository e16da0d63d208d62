import JOSE
import Subprocess
import Testing

/// Runs containers as local processes. Their DNS names become loopback ports, and their mounts become directories.
final class Deployment {
    static let secret = "the cluster secret of these tests"

    let folder = "/tmp/credence-test-\(UInt32.random(in: .min ... .max))"
    var containers: [Container]
    private(set) var ports: [Int] = []
    /// Stands for the Service for clients. Nothing listens there.
    private var servicePort = 0
    private var servers: [Int: Server] = [:]

    private init(_ containers: [Container]) { self.containers = containers }

    static func with(_ containers: [Container], _ body: (Deployment) async throws -> Void) async throws {
        let deployment = Deployment(containers)
        try Files.makeDirectory(deployment.folder)
        defer { try? Files.remove(deployment.folder) }
        for _ in containers { deployment.ports.append(try await FreePorts.take()) }
        deployment.servicePort = try await FreePorts.take()
        do {
            try await body(deployment)
        } catch {
            Issue.record(
                error,
                "\(containers.indices.map { Files.tail(deployment.logPath($0), lines: 12) }.joined(separator: "\n\n"))")
        }
        for server in deployment.servers.values { _ = try? await server.end(by: .kill) }
    }

    /// Replaces the addresses and paths that a container sees.
    func local(_ text: String, in number: Int) -> String {
        var text = text
        for (container, port) in zip(containers, ports) { text.replace(container.address, with: "127.0.0.1:\(port)") }
        text.replace("credence.default.svc:443", with: "127.0.0.1:\(servicePort)")
        for mount in ["/var/lib/credence", "/etc/credence", "/run/secrets", "/backups"] {
            text.replace(mount, with: "\(folder)/\(number)\(mount)")
        }
        return text
    }

    func member(_ number: Int) -> Member {
        let parts = local(containers[number].environment["CREDENCE_DATA"] ?? "", in: number).split(separator: "/")
        return Member(
            name: String(parts.last ?? ""), port: ports[number],
            directory: "/" + parts.dropLast().joined(separator: "/"))
    }

    private func logPath(_ number: Int) -> String { "\(folder)/\(number).log" }

    func log(_ number: Int) -> String { Files.text(logPath(number)) }

    func write(_ text: String, to path: String, in number: Int) throws {
        let file = local(path, in: number)
        try Files.makeDirectory(String(file.trimmingSuffix { $0 != "/" }))
        try Files.write(text, to: file)
    }

    /// Creates the container's mounts, and returns the environment of its processes.
    func mount(_ number: Int, secret: String = Deployment.secret) throws -> [String: String] {
        let container = containers[number]
        for file in container.secretFiles {
            try write(file.hasSuffix("passphrase") ? "passphrase\n" : secret + "\n", to: file, in: number)
        }
        try Files.makeDirectory(local("/var/lib/credence", in: number))
        var environment = container.environment.mapValues { local($0, in: number) }
        environment["CREDENCE_LISTEN"] = "127.0.0.1:\(ports[number])"
        environment["CREDENCE_DISK_RESERVE"] = "0"
        return environment
    }

    func start(_ number: Int, secret: String = Deployment.secret, binary: String = Binary.path) async throws {
        servers[number] = try await Server.start(
            containers[number].arguments.map { local($0, in: number) }, log: logPath(number), binary: binary,
            environment: try mount(number, secret: secret).mapValues { Optional($0) })
    }

    func kill(_ number: Int) async throws { try await servers.removeValue(forKey: number)?.end(by: .kill) }

    func wipe(_ number: Int) async throws {
        try await kill(number)
        try Files.remove(local("/var/lib/credence", in: number))
    }

    func awaitLog(_ number: Int, _ text: String) async throws {
        _ = try await eventually("member \(number) logs “\(text)”") { log(number).contains(text) ? true : nil }
    }

    /// The IDs of the clusters that have a member on any volume.
    var clusters: Set<String> { Set(containers.indices.compactMap { memberFile($0)?["cluster_id"]?.stringValue }) }

    /// Nil until the member has created or joined a cluster.
    func memberFile(_ number: Int) -> JSON? {
        (try? JSON(parsing: Files.text(member(number).data + "/member.json"))).flatMap {
            $0["phase"] == "ready" ? $0 : nil
        }
    }

    /// Waits until the running members are ready, and each sees exactly the others, three of them as voters.
    func awaitCluster() async throws {
        _ = try await eventually("one cluster with three voters") { () -> Bool? in
            try #require(clusters.count <= 1, "there are two clusters")
            for (number, server) in servers {
                try #require(server.isRunning, "member \(number) exited")
                guard try await member(number).isReady() else { return nil }
                let members =
                    try await member(number).callLocally("GET", "/1.0/cluster/status").metadata["members"]?.arrayValue
                    ?? []
                guard members.count == servers.count, members.allSatisfy({ $0["state"] == "online" }),
                    members.count(where: { $0["role"] == "voter" }) == 3
                else { return nil }
            }
            return true
        }
        #expect(clusters.count == 1)
    }

    /// Checks that a member is alive, is not ready, and has not created or joined a cluster.
    func expectWaiting(_ number: Int) async throws {
        #expect(try await member(number).call("GET", "/healthz").status == 200)
        #expect(try await member(number).call("GET", "/readyz").status == 503)
        #expect(try await member(number).call("GET", "/auth/verify").status == 503)
        #expect(memberFile(number) == nil)
    }

    func issueToken(on number: Int, scope: String = "read") async throws -> String {
        try await eventually("a token is issued") {
            let created = try await member(number).operate(
                "token", "create", "--subject", "alice", "--scope", scope, "--audience", "@cluster")
            return created.exitCode == 0 ? created.line : nil
        }
    }

    func expectValidEverywhere(_ token: String) async throws {
        for number in servers.keys {
            let status = try await eventually("member \(number) is up to date") {
                let status = try await member(number).call("GET", "/auth/verify", token: token).status
                return status == 503 ? nil : status
            }
            #expect(status == 200, "member \(number)")
        }
    }
}
