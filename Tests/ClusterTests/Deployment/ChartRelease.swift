import JOSE
import Testing

/// The Helm release `credence` on an API server that has no controllers and no nodes.
struct ChartRelease {
    let url: String
    let token: String
    let home: String

    private static let core = "/api/v1/namespaces/default"

    private func call(_ method: String, _ path: String, _ body: String? = nil) async throws -> Answer {
        let type = method == "PATCH" ? "application/merge-patch+json" : "application/yaml"
        let content = body == nil ? [] : ["--header", "Content-Type: \(type)", "--data-binary", "@-"]
        return try await Member.curl(
            ["--insecure", "--request", method, "--oauth2-bearer", token, url + path] + content, input: body)
    }

    private func attempt(_ arguments: [String]) async throws -> Command {
        let connection = ["--kube-apiserver", url, "--kube-token", token, "--kube-insecure-skip-tls-verify"]
        return try await Chart.helm(arguments + connection + ["--namespace", "default"], home: home)
    }

    /// Also creates the service account that pods need.
    func awaitNamespace() async throws {
        _ = try await eventually("the API server has its default namespace") {
            try await call("POST", "\(Self.core)/serviceaccounts", "metadata: {name: default}").status == 201
                ? true : nil
        }
    }

    func helm(_ arguments: [String]) async throws {
        let done = try await attempt(arguments)
        try #require(done.exitCode == 0, "\(done.transcript)")
    }

    func upgrade(_ options: [String]) async throws {
        try await helm(["upgrade", "credence", Chart.path, "--reuse-values"] + options)
    }

    /// The error of an upgrade that must fail.
    func refusal(_ options: [String]) async throws -> String {
        let done = try await attempt(["upgrade", "credence", Chart.path, "--reuse-values"] + options)
        try #require(done.exitCode == 1, "\(done.transcript)")
        return done.errorOutput
    }

    func statefulSet() async throws -> JSON {
        try await call("GET", "/apis/apps/v1/namespaces/default/statefulsets/credence").json
    }

    /// The value of the generated Secret with this key, in base64.
    func secret(_ key: String) async throws -> String {
        try #require(try await call("GET", "\(Self.core)/secrets/credence-\(key)").json["data"]?[key]?.stringValue)
    }

    func replaceClusterSecret(with base64: String) async throws {
        let patch = #"{"data": {"cluster-secret": "\#(base64)"}}"#
        try #require(try await call("PATCH", "\(Self.core)/secrets/credence-cluster-secret", patch).status == 200)
    }

    func forbidsNewCluster() async throws -> Bool {
        let record: JSON = try await call("GET", "\(Self.core)/configmaps/credence-created").json
        return record["data"]?["createCluster"]?.stringValue == "false"
    }

    func setReadyReplicas(_ count: Int) async throws {
        let status = #"{"status": {"replicas": 3, "readyReplicas": \#(count)}}"#
        let patched = try await call("PATCH", "/apis/apps/v1/namespaces/default/statefulsets/credence/status", status)
        try #require(patched.status == 200, "\(patched.summary)")
    }

    /// Creates the pods and reports their readiness, as a controller and a kubelet would.
    func setPods(ready: [Bool]) async throws {
        for (number, isReady) in ready.enumerated() {
            let pod = "{metadata: {name: credence-\(number)}, spec: {containers: [{name: c, image: c}]}}"
            _ = try await call("POST", "\(Self.core)/pods", pod)
            let status = #"{"status": {"conditions": [{"type": "Ready", "status": "\#(isReady ? "True" : "False")"}]}}"#
            let patched = try await call("PATCH", "\(Self.core)/pods/credence-\(number)/status", status)
            try #require(patched.status == 200, "\(patched.summary)")
        }
    }
}
