import EventLoop
import JOSE
import Testing
import YAMLSyntax

/// What a shipped file tells an orchestrator to run for one member.
struct Container: Sendable {
    var name: String
    /// The DNS name and port at which the orchestrator makes the container reachable.
    var address: String
    var arguments: [String]
    var environment: [String: String]
    /// The paths at which the orchestrator provides the passphrase and the cluster secret.
    var secretFiles: [String]
    /// The image's entry point, unless the pod replaces it.
    var command = ["credence"]

    /// The pods of the plain manifest, which `ChartTests` compares with the rendered chart.
    static func pods(count: Int = 3) throws -> [Container] {
        try pods(
            in: Chart.objects(Files.text("\(PythonTool.repository)/cluster/kubernetes/credence.yaml")), count: count)
    }

    /// The first pods of the StatefulSet among these objects.
    static func pods(in objects: [JSON], count: Int = 3) throws -> [Container] {
        let set = try #require(objects.first { $0["kind"] == "StatefulSet" }?["spec"])
        return try (0..<count).map { number in
            var pod = try Container(
                pod: #require(set["template"]?["spec"]), named: "credence-\(number)", among: objects)
            pod.address = "\(pod.name).\(try #require(set["serviceName"]?.stringValue)).default.svc:8443"
            return pod
        }
    }

    /// The services of compose.yaml, as Docker Compose resolves them.
    static func services() async throws -> [Container] {
        let file = "\(PythonTool.repository)/cluster/compose.yaml"
        let config = try await Command.run(
            #require(GuardProgram.path("docker-compose")), ["--file", file, "config", "--format", "json"])
        try #require(config.exitCode == 0, "\(config.transcript)")
        return try #require(try JSON(parsing: config.output)["services"]?.objectValue).members.map { service in
            // The image sets the data directory.
            var environment = ["CREDENCE_DATA": "/var/lib/credence"]
            for variable in service.value["environment"]?.objectValue?.members ?? [] {
                environment[variable.name] = variable.value.stringValue
            }
            return Container(
                name: service.name, address: "\(service.name):8443",
                arguments: service.value["command"]?.arrayValue?.compactMap(\.stringValue) ?? [],
                environment: environment,
                secretFiles: service.value["secrets"]?.arrayValue?.compactMap { $0["target"]?.stringValue } ?? [])
        }
    }
}

extension Container {
    /// Resolves the downward API and `$(VARIABLE)` references as a kubelet does.
    ///
    /// - Parameter wanted: The name of the container. By default, it is the first one that is not an init container.
    init(pod: JSON, named name: String, container wanted: JSON? = nil, among objects: [JSON] = []) throws {
        let all = (pod["containers"]?.arrayValue ?? []) + (pod["initContainers"]?.arrayValue ?? [])
        let container = try #require(all.first { wanted == nil || $0["name"] == wanted })
        let fields = ["metadata.name": name, "metadata.namespace": "default"]
        var environment: [String: String] = [:]
        func expanded(_ text: String) -> String {
            environment.reduce(text) { $0.replacing("$(\($1.key))", with: $1.value) }
        }
        for source in container["envFrom"]?.arrayValue ?? [] {
            let map = objects.first {
                $0["kind"] == "ConfigMap" && $0["metadata"]?["name"] == source["configMapRef"]?["name"]
            }
            for variable in try #require(map?["data"]?.objectValue).members {
                environment[variable.name] = variable.value.stringValue
            }
        }
        for variable in container["env"]?.arrayValue ?? [] {
            // A rendered chart lacks the optional key that its Job adds.
            if variable["valueFrom"]?["configMapKeyRef"] != nil { continue }
            let field = variable["valueFrom"]?["fieldRef"]?["fieldPath"]?.stringValue
            let value = field.flatMap { fields[$0] } ?? variable["value"]?.stringValue.map(expanded)
            environment[try #require(variable["name"]?.stringValue)] = value
        }
        // The manifest's header creates the Secret credence-KEY with the single key KEY.
        let secretFiles = (container["volumeMounts"]?.arrayValue ?? []).compactMap { mount -> String? in
            let volume = pod["volumes"]?.arrayValue?.first { $0["name"] == mount["name"] }
            guard let secret = volume?["secret"]?["secretName"]?.stringValue, let path = mount["mountPath"]?.stringValue
            else { return nil }
            return "\(path)/\(secret.trimmingPrefix("credence-"))"
        }
        let arguments = (container["args"]?.arrayValue ?? []).compactMap(\.stringValue).map(expanded)
        self.init(name: name, address: "", arguments: arguments, environment: environment, secretFiles: secretFiles)
        if let words = container["command"]?.arrayValue { command = words.compactMap(\.stringValue).map(expanded) }
    }
}

/// The Helm chart, and the objects that it renders.
enum Chart {
    static let path = "\(PythonTool.repository)/cluster/helm/credence"
    /// Enables both CronJobs.
    static let jobs = [
        "--set", "tls.existingSecret=own,backup.enabled=true,backup.existingClaim=backups,backup.existingSecret=admin",
    ]

    /// Ignores the user's own Helm and Kubernetes configuration.
    static func helm(_ arguments: [String], home: String = "/nonexistent") async throws -> Command {
        try await Command.run(
            #require(GuardProgram.path("helm")), arguments,
            environment: ["HOME": home, "KUBECONFIG": "\(home)/kubeconfig"])
    }

    /// The objects of the release `credence` in the namespace `default`.
    static func render(_ options: [String] = []) async throws -> [JSON] {
        let rendered = try await helm(["template", "credence", path, "--namespace", "default"] + options)
        try #require(rendered.exitCode == 0, "\(rendered.transcript)")
        return try objects(rendered.output)
    }

    /// Every scalar becomes a string.
    static func objects(_ text: String) throws -> [JSON] {
        try text.split(separator: "\n---\n").compactMap { try YAML.document(String($0)).map(json) }
    }

    private static func json(_ yaml: YAML) -> JSON {
        switch yaml.content {
        case .scalar(let text, _): .string(text)
        case .sequence(let elements): .array(elements.map(json))
        case .mapping(let pairs): .object(JSONObject(pairs.map { ($0.key.text ?? "", json($0.value)) }))
        }
    }
}
