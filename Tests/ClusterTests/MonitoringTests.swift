import FoundationEssentials
import TestTraits
import Testing

/// Provided by the Debian package `prometheus`.
private enum Promtool {
    static let path = ProcessInfo.processInfo.environment["CREDENCE_PROMTOOL"] ?? "/usr/bin/promtool"
    static let isThere = FileManager.default.isExecutableFile(atPath: path)
}

extension ClusterTests {
    @Suite("Alerts and the dashboard", .long, .enabled(if: Promtool.isThere, "promtool is missing: install prometheus"))
    struct MonitoringTests {
        private static let folder = "\(DocumentationPage.root)/cluster/monitoring"

        private func promtool(_ arguments: [String], input: String? = nil) async throws {
            let result = try await Command.run(Promtool.path, arguments, input: input)
            #expect(result.exitCode == 0, "\(arguments): \(result.transcript)")
        }

        @Test("each alert fires when it should, and none fires for a healthy cluster")
        func rules() async throws {
            try await promtool(["check", "rules", "\(Self.folder)/alerts.yaml"])
            try await promtool(["test", "rules", "\(Self.folder)/alerts-test.yaml"])
        }

        @Test("a member's metrics pass promtool and include all that the alerts and the dashboard use")
        func metrics() async throws {
            try await withCluster(["m1"]) { cluster in
                let member = await cluster[0]
                let text = try await member.callLocally("GET", "/metrics").body
                try await promtool(["check", "metrics"], input: text)
                // Some metrics have samples only for trusted CAs, and this cluster has none. Their `# TYPE` lines are
                // still present.
                let names = Set(
                    text.matches(of: /# TYPE (credence_\w+) (\w+)/).flatMap { match in
                        match.2 == "histogram" ? ["\(match.1)_bucket"] : ["\(match.1)"]
                    })
                for file in ["alerts.yaml", "grafana.json"] {
                    let asked = Set(
                        Files.text("\(Self.folder)/\(file)").matches(of: /credence_\w+/).map { String($0.0) })
                    #expect(
                        asked.count > 9 && asked.isSubset(of: names), "\(file) asks for \(asked.subtracting(names))")
                }
            }
        }
    }

    @Suite(
        "Runbook links",
        .enabled(
            if: FileManager.default.fileExists(atPath: "\(DocumentationPage.root)/docs/operating/alarms.md"),
            "there is no page of all alarms"))
    struct AlarmHeadingTests {
        @Test("each alert and each doctor finding refers to an existing runbook heading")
        func headings() throws {
            let anchors = try DocumentationPage("docs/operating/alarms.md").anchors
            let alerts = Files.text("\(DocumentationPage.root)/cluster/monitoring/alerts.yaml").matches(
                of: /alarm: (\S+)/
            ).map { String($0.1) }
            let sources = "\(DocumentationPage.root)/Sources"
            let files = try Files.all(below: sources + "/API/Doctor") + Files.all(below: sources + "/Health")
            let findings = files.flatMap { path in
                Files.text(path).matches(of: /"([a-z_]+(?:-[a-z_]+)+)"/).map { String($0.1) }
            }
            #expect(Set(alerts).count > 8 && Set(findings).count > 15)
            for name in alerts + findings + ["recovering"] { #expect(anchors.contains(name), "\(name)") }
        }
    }
}
