import JOSE
import TestTraits
import Testing

extension ClusterTests {
    @Suite("The Helm chart", .ci, .enabled("no helm: see cluster/test") { GuardProgram.path("helm") != nil })
    struct ChartTests {
        private static let monitor = ["--set", "serviceMonitor.enabled=true,serviceMonitor.existingSecret=metrics"]

        private func template(_ objects: [JSON]) throws -> JSON {
            try #require(objects.first { $0["kind"] == "StatefulSet" }?["spec"]?["template"])
        }

        @Test("the plain manifest is the rendered chart")
        func manifest() async throws {
            let rendered = try await Command.run(
                "\(PythonTool.repository)/cluster/helm/render", [], environment: ["HELM": GuardProgram.path("helm")])
            let isCurrent = rendered.output == Files.text("\(PythonTool.repository)/cluster/kubernetes/credence.yaml")
            #expect(isCurrent, "run cluster/helm/render > cluster/kubernetes/credence.yaml\n\(rendered.errorOutput)")
            let lint = try await Chart.helm(["lint", "--strict", Chart.path] + Chart.jobs + Self.monitor)
            #expect(lint.exitCode == 0, "\(lint.transcript)")
        }

        @Test("values reach the objects")
        func values() async throws {
            let values =
                "replicas=5,image.repository=registry.example/credence,image.tag=1,storage.size=1Gi,storage.className=fast"
            let objects = try await Chart.render(["--set", values] + Self.monitor)
            let set = try #require(objects.first { $0["kind"] == "StatefulSet" }?["spec"])
            let pod = try #require(set["template"]?["spec"])
            let pods = try Container.pods(in: objects, count: 5)
            #expect(pods[0].environment["CREDENCE_PEER"] == pods.map(\.address).joined(separator: ","))
            #expect(pod["containers"]?.arrayValue?.first?["image"] == "registry.example/credence:1")
            let claim = set["volumeClaimTemplates"]?.arrayValue?.first?["spec"]
            #expect(claim?["storageClassName"] == "fast" && claim?["resources"]?["requests"]?["storage"] == "1Gi")
            let selector = try #require(
                objects.first { $0["kind"] == "ServiceMonitor" }?["spec"]?["selector"]?["matchLabels"]?.objectValue)
            let selected = objects.filter { object in
                object["kind"] == "Service"
                    && selector.members.allSatisfy { object["metadata"]?["labels"]?[$0.name] == $0.value }
            }
            #expect(selected.map { $0["metadata"]?["name"] } == ["credence-members"])
        }

        @Test(
            "values that cannot work are rejected by name",
            arguments: [
                ("replicas=0", "replicas"), ("replicas=17", "replicas"), ("replicaCount=5", "replicaCount"),
                ("replicas=three", "replicas"), ("voters=4", "voters"), ("createCluster=no", "createCluster"),
                ("backup.keepDays=0", "keepDays"), ("backup.enabled=true", "backup.existingSecret is required"),
                ("serviceMonitor.enabled=true", "serviceMonitor.existingSecret is required"),
            ])
        func invalid(value: String, message: String) async throws {
            let rendered = try await Chart.helm(["template", "credence", Chart.path, "--set", value])
            #expect(rendered.exitCode == 1 && rendered.errorOutput.contains(message), "\(rendered.transcript)")
        }

        @Test("numbers and booleans in quotes mean the same as without quotes")
        func quoted() async throws {
            let values =
                "replicas=5,voters=3,shutdownDelaySeconds=9,backup.keepDays=30,requireSeparateNodes=false,maintenance=false"
            func render(_ option: String) async throws -> [JSON] {
                try await Chart.render(Chart.jobs + [option, values]).filter { $0["kind"] != "Secret" }
            }
            #expect(try await render("--set-string") == render("--set"))
        }

        @Test(
            "the notes name unknown values, and no value of this chart or the previous one",
            arguments: [Release.previous.chart, Chart.path])
        func unknown(chart: String) async throws {
            let installed = try await Chart.helm([
                "install", "credence", Chart.path, "--dry-run=client", "--values", "\(chart)/values.yaml", "--set",
                "image.tags=1,team=a",
            ])
            #expect(installed.output.contains("spelling: image.tags, team\n"), "\(installed.transcript.suffix(1_000))")
        }

        @Test(
            "on a full volume, the backup job deletes hourly backups but keeps the last of each day",
            .enabled("only root can mount the small file system that this needs") { await SmallDisk.canMount },
            arguments: [("500k", "a2 b2 b3"), ("600k", "a2 b1 b2 b3"), ("9m", "a1 a2 b1 b2 b3")])
        func fullVolume(size: String, kept: String) async throws {
            let objects = try await Chart.render(Chart.jobs + ["--set", "backup.keepDays=9999"])
            let job = objects.first { $0["metadata"]?["name"] == "credence-backup" }
            let pod = try #require(job?["spec"]?["jobTemplate"]?["spec"]?["template"]?["spec"])
            let arguments = try Container(pod: pod, named: "job", container: "backup").arguments
                .filter { !$0.hasPrefix("--ca=") }.map { $0.replacing("/backups", with: "/mnt") }
            // The member's real backup fits into the room that is made for two of these files.
            let run = """
                mount -t tmpfs -o size=9m none /mnt
                for entry in a1:01010100 a2:01010200 b1:01020100 b2:01020200 b3:01020300; do
                    file=/mnt/credence-backup-${entry%:*}.snapshot
                    head -c 100K /dev/zero > $file; touch -t 2026${entry#*:} $file
                done
                mount -o remount,size=\(size) /mnt
                "$0" "$@" --key-in-clear
                ls /mnt | cut -c 17-18 | xargs
                """
            try await withCluster(["m1"]) { cluster in
                let result = try await Command.run(
                    "unshare", ["--mount", "sh", "-ec", run, Binary.path] + arguments,
                    environment: ["CREDENCE_ADDRESS": "unix:\(await cluster[0].socket)"])
                #expect(result.line == "20 " + kept, "\(result.transcript)")
            }
        }

        @Test("scaling chooses the voters, and neither it nor forbidding a new cluster changes the pods")
        func scaling() async throws {
            let usual = try template(try await Chart.render())
            for (values, voters, creates) in [
                ("replicas=2", "1", ""), ("replicas=5,createCluster=false", "5", "false"),
                ("replicas=16", "7", ""), ("replicas=5,voters=3", "3", ""),
            ] {
                let objects = try await Chart.render(["--set", values])
                let environment = try Container.pods(in: objects)[0].environment
                #expect(environment["CREDENCE_VOTERS"] == voters, "\(values)")
                #expect(environment["CREDENCE_CREATE_CLUSTER"] == creates, "\(values)")
                #expect(try template(objects) == usual, "\(values)")
            }
        }

        @Test("the pod values are added to the chart's own, and the image defaults to the chart's version")
        func podValues() async throws {
            let values = [
                "priorityClassName=high", "podAnnotations.a=b", "podLabels.app=other", "podLabels.team=auth",
                "tolerations[0].key=t", "nodeSelector.disk=ssd", "extraEnv[0].name=E", "extraEnv[0].value=v",
                "extraVolumes[0].name=x", "extraVolumeMounts[0].name=x", "podSecurityContext.fsGroup=7",
                "affinity.podAntiAffinity.requiredDuringSchedulingIgnoredDuringExecution[0].topologyKey=rack",
            ]
            let objects = try await Chart.render(["--set", values.joined(separator: ",")])
            let metadata = try template(objects)["metadata"]
            let pod = try #require(try template(objects)["spec"])
            let container = try #require(pod["containers"]?.arrayValue?.first)
            let version = try #require(Files.text("\(Chart.path)/Chart.yaml").firstMatch(of: /appVersion: (\S+)/)).1
            #expect(container["image"]?.stringValue == "credence:\(version)")
            #expect(metadata?["labels"]?["app"] == "credence" && metadata?["labels"]?["team"] == "auth")
            #expect(metadata?["annotations"]?["a"] == "b")
            #expect(pod["priorityClassName"] == "high" && pod["nodeSelector"]?["disk"] == "ssd")
            #expect(pod["tolerations"]?.arrayValue?.count == 1)
            #expect(pod["securityContext"]?["fsGroup"] == "7" && pod["securityContext"]?["runAsUser"] == "10001")
            #expect(pod["volumes"]?.arrayValue?.last?["name"] == "x")
            #expect(container["volumeMounts"]?.arrayValue?.last?["name"] == "x")
            #expect(try Container.pods(in: objects)[0].environment["E"] == "v")
            let rules = pod["affinity"]?["podAntiAffinity"]?["requiredDuringSchedulingIgnoredDuringExecution"]
            let keys: [String]? = rules?.arrayValue?.compactMap { $0["topologyKey"]?.stringValue }
            #expect(keys == ["rack", "kubernetes.io/hostname"])
            let spread = pod["topologySpreadConstraints"]?.arrayValue?.first
            #expect(spread?["labelSelector"]?["matchLabels"]?["app"] == "credence")
        }

        @Test("on OpenShift, no pod sets a user or group ID", arguments: [true, false])
        func openShift(isSet: Bool) async throws {
            let objects = try await Chart.render(Chart.jobs + ["--set", "maintenance=true,openshift=\(isSet)"])
            let text = JSON.array(objects).encodedString
            #expect(text.ranges(of: "runAsNonRoot").count == 5)
            #expect(text.ranges(of: "10001").count == (isSet ? 0 : 15))
        }

        @Test("the commands of the CronJobs save a backup, export the audit log and install a certificate")
        func jobs() async throws {
            let objects = try await Chart.render(
                Chart.jobs + ["--set", "replicas=1,backup.address=https://member:8443"])
            func job(_ name: String, container: JSON? = nil) throws -> Container {
                let job = objects.first { $0["kind"] == "CronJob" && $0["metadata"]?["name"] == .string(name) }
                return try Container(
                    pod: #require(job?["spec"]?["jobTemplate"]?["spec"]?["template"]?["spec"]),
                    named: "\(name)-1-abcde", container: container
                )
            }
            try await Deployment.with(Container.pods(in: objects, count: 1)) { pods in
                try await pods.start(0)
                let member = pods.member(0)
                _ = try await pods.issueToken(on: 0)
                try #require(try await member.operate("role", "create", "job", "--allow", "backup,audit").exitCode == 0)
                let token = try await pods.issueToken(on: 0, scope: "role:job")
                try pods.write(
                    try await member.operate("cluster", "certificate", "--authority").output,
                    to: "/etc/credence/backup/ca.crt", in: 0)
                let backups = pods.local("/backups", in: 0)
                try Files.makeDirectory(backups)
                let backup = try job("credence-backup", container: "backup")
                #expect(backup.environment["CREDENCE_ADDRESS"] == "https://member:8443")
                for (file, age) in [
                    ("credence-backup-old", "8 days ago"), ("credence-backup-recent", "6 days ago"),
                    ("other", "8 days ago"),
                ] {
                    for suffix in ["snapshot", "audit"] {
                        _ = try await Command.run("touch", ["--date", age, "\(backups)/\(file).\(suffix)"])
                    }
                }
                let saved = try await Command.run(
                    Binary.path, backup.arguments.map { pods.local($0, in: 0) },
                    environment: [
                        "CREDENCE_ADDRESS": "https://\(member.address)", "CREDENCE_TOKEN": token,
                        "CREDENCE_DATA": "/var/lib/credence",
                    ])
                #expect(saved.exitCode == 0, "\(saved.transcript)")
                let script = try #require(try job("credence-backup", container: "audit-export").arguments.first)
                func export(as token: String) async throws -> Command {
                    try await Command.run(
                        "sh", ["-ec", "credence() { \"$0\" \"$@\"; }\n" + pods.local(script, in: 0), Binary.path],
                        environment: ["CREDENCE_ADDRESS": "https://\(member.address)", "CREDENCE_TOKEN": token])
                }
                let before = try Files.all(below: backups).sorted()
                #expect(try await export(as: pods.issueToken(on: 0)).exitCode != 0)
                try #require(try await member.operate("role", "create", "narrow", "--allow", "backup").exitCode == 0)
                let denied = try await export(as: pods.issueToken(on: 0, scope: "role:narrow"))
                #expect(denied.exitCode == 0 && denied.errorOutput.contains("WARNING"), "\(denied.transcript)")
                #expect(try Files.all(below: backups).sorted() == before, "a failed export changes no file")
                let exported = try await export(as: token)
                #expect(exported.exitCode == 0, "\(exported.transcript)")
                let kept = [
                    "credence-backup-TIME.audit", "credence-backup-TIME.snapshot", "credence-backup-recent.audit",
                    "credence-backup-recent.snapshot", "other.audit", "other.snapshot",
                ]
                let files = try Files.all(below: backups).sorted().map { $0.replacing(/\d{8}T\d{6}Z/, with: "TIME") }
                #expect(files == kept.map { "\(backups)/\($0)" })

                let tls = pods.local("/etc/credence/tls", in: 0)
                try Files.makeDirectory(tls)
                _ = try await Command.run(
                    "openssl",
                    [
                        "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=own", "-addext",
                        "subjectAltName=DNS:auth.example",
                        "-addext", "basicConstraints=CA:FALSE", "-keyout", "\(tls)/tls.key", "-out", "\(tls)/tls.crt",
                    ])
                // The job runs again and again with the same files.
                for _ in 0..<2 {
                    let installed = try await member.operate(
                        job("credence-certificate").arguments.dropFirst().map { pods.local($0, in: 0) })
                    #expect(installed.exitCode == 0, "\(installed.transcript)")
                }
                #expect(try await member.operate("cluster", "certificate").output == Files.text("\(tls)/tls.crt"))
            }
        }
    }
}
