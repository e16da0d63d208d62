import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite(
        "Recovery with the Helm chart", .long,
        .enabled("no helm: see cluster/test") { GuardProgram.path("helm") != nil })
    struct ChartRecoveryTests {
        /// Waits until the first pod accepts a new token.
        private func validToken(_ pods: Deployment) async throws -> String {
            try await eventually("a new token is valid") {
                let token = try await pods.issueToken(on: 0)
                return try await pods.member(0).call("GET", "/auth/verify", token: token).status == 200 ? token : nil
            }
        }

        private func operate(_ pods: Deployment, _ arguments: String...) async throws {
            let done = try await pods.member(0).operate(arguments.map { pods.local($0, in: 0) })
            try #require(done.exitCode == 0, "\(done.transcript)")
        }

        @Test(
            "after the manual's procedure, no pod accepts a token that is revoked later",
            arguments: ["Either restore a backup", "Or recover a survivor"], [[0], [0, 1, 2]])
        func procedure(heading: String, reachable: [Int]) async throws {
            let options = Chart.jobs + ["--set", "tls.existingSecret=,shutdownDelaySeconds=0"]
            try await Deployment.with(Container.pods(in: Chart.render(options))) { pods in
                for number in 0..<3 { try await pods.start(number) }
                try await pods.awaitCluster()
                let original = pods.clusters
                try Files.makeDirectory(pods.local("/backups", in: 0))
                try await operate(pods, "client", "create", "kept", "--scope", "read", "--audience", "@cluster")
                try await operate(pods, "client", "create", "removed", "--scope", "read", "--audience", "@cluster")
                try await operate(pods, "snapshot", "save", "/backups/BACKUP.snapshot")
                try await operate(pods, "client", "remove", "removed")
                let away = (0..<3).filter { !reachable.contains($0) }
                for number in away { try await pods.kill(number) }

                var procedure = ChartProcedure(pods, reachable: reachable, options: options)
                for step in ["Enter maintenance mode", "Save the newest changes", heading, "Leave maintenance mode"] {
                    try await procedure.follow(step)
                }
                let token = try await validToken(pods)
                let clients = try await pods.member(0).operate("client", "list").output
                #expect(clients.contains("kept") && !clients.contains("removed"), "\(clients)")
                if away.isEmpty {
                    try await pods.awaitCluster()
                    try await procedure.follow("Finish")
                } else if heading.contains("restore") {
                    // The wiped pod cannot report that it has stopped. The others must do so themselves.
                    try await operate(pods, "cluster", "declare-gone", "credence-0")
                }

                // The old pods are a majority of the old cluster.
                for number in away { try await pods.start(number) }
                for number in away { try await pods.awaitLog(number, "superseded") }
                try await operate(pods, "revoke", token, "--wait", "everywhere")
                for number in 0..<3 {
                    let status: Int = try await eventually("pod \(number) responds") {
                        let status = try await pods.member(number).call("GET", "/auth/verify", token: token).status
                        return status == 0 ? nil : status
                    }
                    #expect(status == (away.contains(number) ? 503 : 401), "pod \(number)")
                }
                for number in away {
                    #expect(try await pods.member(number).call("GET", "/readyz").status == 503)
                    #expect(try await pods.member(number).call("GET", "/auth/verify", token: token).status == 503)
                }

                for number in away { try await pods.wipe(number) }
                for number in away { try await pods.start(number) }
                try await pods.awaitCluster()
                #expect(pods.clusters == original)
                try await pods.expectValidEverywhere(validToken(pods))
            }
        }

        @Test("two more pods become voters while the others keep running, and the certificate has the Service's names")
        func scaling() async throws {
            let three = try Container.pods(in: await Chart.render())
            let five = try Container.pods(in: await Chart.render(["--set", "replicas=5"]), count: 5)
            try await Deployment.with(three + five.suffix(2)) { pods in
                for number in 0..<3 { try await pods.start(number) }
                try await pods.awaitCluster()
                for number in 3..<5 { try await pods.start(number) }
                _ = try await eventually("there are five voters") {
                    let status = try await pods.member(0).callLocally("GET", "/1.0/cluster/status").metadata
                    return status["members"]?.arrayValue?.count { $0["role"] == "voter" } == 5 ? true : nil
                }
                let authority = "\(pods.folder)/ca.crt"
                try Files.write(
                    try await pods.member(0).operate("cluster", "certificate", "--authority").output, to: authority)
                for name in ["credence", "credence.default", "credence.default.svc.cluster.local"] {
                    let answer = try await Member.curl([
                        "--noproxy", "*", "--cacert", authority, "--connect-to", "::\(pods.member(0).address)",
                        "https://\(name)/healthz",
                    ])
                    #expect(answer.status == 200, "\(name)")
                }
            }
        }

        @Test("pods that may not create a cluster wait after all volumes are lost")
        func lostVolumes() async throws {
            let objects = try await Chart.render(["--set", "replicas=1,createCluster=false"])
            try await Deployment.with(Container.pods(in: objects, count: 1)) { pods in
                try await pods.start(0)
                try await pods.awaitLog(0, "create-cluster")
                try await pods.expectWaiting(0)
            }
        }
    }
}
