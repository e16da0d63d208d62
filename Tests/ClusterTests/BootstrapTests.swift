import FoundationEssentials
import JOSE
import Notation
import Subprocess
import TestTraits
import Testing

extension ClusterTests {
    /// Real processes with the arguments and environment of the shipped files. Names that start with `slow` are in the long suite.
    @Suite("Forming a cluster from a cluster secret")
    struct BootstrapTests {
        @Test(
            "two of three members create nothing, form one cluster when the third arrives, and admit an unlisted fourth"
        )
        func missingPeer() async throws {
            try await Deployment.with(Container.pods(count: 4)) { pods in
                for number in [0, 1] { try await pods.start(number) }
                for number in [0, 1] {
                    try await pods.awaitLog(number, "missing: 127.0.0.1:\(pods.ports[2])\"")
                    try await pods.expectWaiting(number)
                }
                _ = try await eventually("a local command reports the missing peer") {
                    let listed = try await pods.member(0).operate("cluster", "list")
                    return listed.errorOutput.contains("missing: 127.0.0.1:\(pods.ports[2])") ? true : nil
                }
                for number in [2, 3] { try await pods.start(number) }
                try await pods.awaitCluster()
                for number in 0..<4 {
                    #expect(!pods.log(number).contains("eyJ") && !pods.log(number).contains("secret of these tests"))
                }
                let audit =
                    try await pods.member(0).callLocally("GET", "/1.0/audit?after=0&limit=1000").metadata["entries"]?
                    .arrayValue ?? []
                let admitted = audit.filter {
                    $0["kind"] == "add_join_token" && $0["actor"]?["method"] == "cluster-secret"
                }
                #expect(
                    Set(admitted.compactMap { $0["actor"]?["id"]?.stringValue }) == [
                        "credence-1", "credence-2", "credence-3",
                    ])
                #expect(!audit.contains { $0["kind"] == "record_token" }, "no admin token was issued")
            }
        }

        @Test(
            "members form one cluster in any order", .long,
            arguments: [[0, 1, 2], [0, 2, 1], [1, 0, 2], [1, 2, 0], [2, 0, 1], [2, 1, 0]])
        func slowAnyOrder(order: [Int]) async throws {
            try await Deployment.with(Container.pods()) { pods in
                for number in order {
                    try await pods.start(number)
                    if number != order.last { try await pods.awaitLog(number, "waiting to create or join") }
                }
                try await pods.awaitCluster()
            }
        }

        @Test("each member in turn loses its volume and is replaced, but not without a quorum", .long)
        func slowLostVolumes() async throws {
            try await Deployment.with(Container.pods()) { pods in
                for number in 0..<3 { try await pods.start(number) }
                try await pods.awaitCluster()
                let token = try await pods.issueToken(on: 0)
                let cluster = pods.clusters
                for number in 0..<3 {
                    let identity = try #require(pods.memberFile(number)?["member_id"])
                    try await pods.wipe(number)
                    try await pods.start(number)
                    try await pods.awaitCluster()
                    #expect(pods.clusters == cluster && pods.memberFile(number)?["member_id"] != identity)
                    try await pods.expectValidEverywhere(token)
                }
                for number in [0, 1] { try await pods.wipe(number) }
                for number in [0, 1] { try await pods.start(number) }
                for number in [0, 1] {
                    try await pods.awaitLog(number, "credence member recover")
                    try await pods.expectWaiting(number)
                }
            }
        }

        @Test(
            "a member with another secret neither joins nor creates a cluster, and a reachable member keeps its name",
            .long)
        func slowOtherSecret() async throws {
            try await Deployment.with(Container.pods(count: 4)) { pods in
                let other = String(repeating: "another secret ", count: 3)
                for number in [1, 2] { try await pods.start(number) }
                for number in [1, 2] { try await pods.awaitLog(number, "waiting to create or join") }
                try await pods.start(0, secret: other)
                for number in 0..<3 {
                    try await pods.awaitLog(number, "another cluster secret")
                    try await pods.expectWaiting(number)
                }
                try await pods.kill(0)
                try await pods.start(0)
                try await pods.awaitCluster()

                try await pods.start(3, secret: other)
                try await pods.awaitLog(3, "another cluster secret")
                try await pods.expectWaiting(3)
                try await pods.kill(3)
                pods.containers[3].environment["CREDENCE_NAME"] = "credence-1"
                try await pods.start(3)
                try await pods.awaitLog(3, "credence-1 is still reachable")
                try await pods.expectWaiting(3)
                try await pods.kill(3)
                try await pods.awaitCluster()
            }
        }

        @Test(
            "a TLS relay gets no join token, and cannot pose as a member", .long,
            .enabled("no python3: see cluster/test") { GuardProgram.path("python3") != nil }, arguments: [true, false])
        func slowRelay(forwards: Bool) async throws {
            try await Deployment.with(Container.pods()) { pods in
                // The first pod is a cluster of one. The second reaches it only through the relay, at the third pod's address.
                for (number, peer) in [(0, 0), (1, 2)] {
                    let listed = "--peer=\(pods.containers[peer].address)"
                    pods.containers[number].arguments.removeAll { $0.hasPrefix("--peer=") && $0 != listed }
                }
                try await pods.start(0)
                try await pods.awaitLog(0, "\"serving\"")
                let certificate = "\(pods.folder)/relay.crt"
                let key = "\(pods.folder)/relay.key"
                let log = "\(pods.folder)/relay.log"
                _ = try await Command.run(
                    "openssl",
                    [
                        "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=relay", "-keyout", key, "-out",
                        certificate,
                    ])
                try await pods.start(1)
                let relay = try await Server.start(
                    ["\(PythonTool.repository)/Tests/InteropTools/tls_relay.py", "\(pods.ports[2])", certificate, key]
                        + (forwards ? ["\(pods.ports[0])"] : []), log: log, binary: "python3")
                let isLogged =
                    (try? await pods.awaitLog(1, forwards ? "a proxy terminates TLS" : "did not prove")) != nil
                try await relay.end(by: .kill)
                try #require(isLogged, "\(Files.tail(log))")
                try await pods.expectWaiting(1)
                #expect(Files.text(log).contains("relayed 200") != forwards && !Files.text(log).contains("join_token"))
                #expect(try await pods.member(0).operate("cluster", "list-tokens", "--format", "json").line == "[]")
            }
        }

        /// `CREDENCE_BOOTSTRAP_SEEDS` sets how many.
        private static let seeds =
            1...(ProcessInfo.processInfo.environment["CREDENCE_BOOTSTRAP_SEEDS"].flatMap { Int($0) } ?? 8)

        @Test("kill -9 during the first start never leaves two clusters", .long, arguments: seeds)
        func slowKills(seed: Int) async throws {
            try await Deployment.with(Container.pods()) { pods in
                var generator = SplitMix64(seed: UInt64(seed))
                func next(below bound: Int) -> Int {
                    Int(generator.next() >> 33) % bound
                }
                for number in 0..<3 { try await pods.start(number) }
                // Each kill follows a step of the first start, so that it hits that step however slow the machine is.
                let files = ["credence.sock", "member.json", "log.db", "keystore.json", "lineage.json"]
                for number in [0, next(below: 3), 1 + next(below: 2), next(below: 3)] {
                    let file = "\(pods.member(number).data)/\(files[next(below: files.count)])"
                    _ = try await eventually("\(file) exists", steadily: true) {
                        FileManager.default.fileExists(atPath: file) ? true : nil
                    }
                    try await betweenQuestions(longerBy: .milliseconds(next(below: 100)))
                    try await pods.kill(number)
                    #expect(pods.clusters.count <= 1)
                    try await pods.start(number)
                }
                try await pods.awaitCluster()
                try await pods.expectValidEverywhere(pods.issueToken(on: next(below: 3)))
            }
        }

        @Test(
            "a cluster that was formed with join tokens moves to the manifest, and then replaces its first member",
            .long)
        func slowMigration() async throws {
            let shipped = try Container.pods()
            try await Deployment.with(shipped) { pods in
                for number in 0..<3 {
                    pods.containers[number].arguments.removeAll {
                        $0.hasPrefix("--peer") || $0.hasPrefix("--cluster-secret")
                    }
                    if number > 0 {
                        let token = try await eventually("a join token") {
                            let added = try await pods.member(0).operate("cluster", "add", shipped[number].name)
                            return added.exitCode == 0 ? added.line : nil
                        }
                        pods.containers[number].arguments += ["--join", token]
                    }
                    try await pods.start(number)
                }
                try await pods.awaitCluster()
                let token = try await pods.issueToken(on: 0)
                pods.containers = shipped
                for number in [2, 1, 0] {
                    try await number == 0 ? pods.wipe(number) : pods.kill(number)
                    try await pods.start(number)
                    try await pods.awaitCluster()
                }
                try await pods.expectValidEverywhere(token)
            }
        }

        @Test(
            "the services of compose.yaml form one cluster, also after the first loses its volume", .long,
            .enabled("no docker-compose: see cluster/test") { GuardProgram.path("docker-compose") != nil })
        func slowCompose() async throws {
            try await Deployment.with(Container.services()) { services in
                for number in 0..<3 { try await services.start(number) }
                try await services.awaitCluster()
                let token = try await services.issueToken(on: 0)
                try await services.wipe(0)
                try await services.start(0)
                try await services.awaitCluster()
                try await services.expectValidEverywhere(token)
            }
        }
    }
}
