import FoundationEssentials
import JOSE

/// The tokens, API keys and certificates that a script has created, with the member's latest verdict on each.
struct CreatedCredentials {
    private struct Credential {
        /// Names the same credential in every run of the script, although its text differs.
        let label: String
        /// The request for a verdict, as lines of a configuration file for curl.
        let request: String
        var verdict: String?
    }

    private let member: Member
    private var credentials: [Credential] = []
    private var certificates: Set<String> = []

    init(of member: Member) { self.member = member }

    mutating func addSecrets(in output: String, origin: String) {
        let words = output.split { $0.isWhitespace || $0 == "\"" || $0 == "," }
        let secrets = words.filter { word in ["eyJ", "crd_", "sk_live_"].contains(where: word.hasPrefix) }
        for (index, secret) in secrets.enumerated() {
            let kind = secret.hasPrefix("eyJ") ? "token" : "API key"
            add(
                "\(kind) \(index + 1) of \(origin)", path: "tokens/verify?inspect=true",
                body: ["token": .string(String(secret))])
        }
    }

    mutating func addCertificates(in directory: String, origin: String) throws {
        for name in try FileManager.default.contentsOfDirectory(atPath: directory) where name.hasSuffix(".crt") {
            let text = Files.text("\(directory)/\(name)")
            // A command that fails can leave an empty file.
            guard !text.isEmpty, certificates.insert(text).inserted else { continue }
            add("certificate \(name) of \(origin)", path: "certificates/explain", body: ["certificate": .string(text)])
        }
    }

    private mutating func add(_ label: String, path: String, body: JSON) {
        let request = """
            url = http://localhost/1.0/\(path)
            unix-socket = \(JSON.string(member.socket).encodedString)
            json = \(JSON.string(body.encodedString).encodedString)
            write-out = "\\n"

            """
        credentials.append(Credential(label: label, request: request))
    }

    /// Verifies every credential. Returns the verdicts that differ from those of the previous call, by label.
    mutating func changedVerdicts() async throws -> [String: String] {
        var changed: [String: String] = [:]
        for (index, verdict) in try await verdicts().enumerated() where verdict != credentials[index].verdict {
            changed[credentials[index].label] = verdict
            credentials[index].verdict = verdict
        }
        return changed
    }

    /// Each verdict is `valid`, or the reason for the rejection. A script needs tens of thousands of them, so the requests
    /// share one connection, and the responses are not parsed by this process, which may be a debug build.
    private func verdicts() async throws -> [String] {
        guard !credentials.isEmpty else { return [] }
        let pipeline = #"""
            curl --silent --show-error --config - |
                LC_ALL=C sed -e '/"metadata":{"valid":true/c valid' -e 's/.*"metadata":{"valid":false,"reason":"\([a-z_]*\)".*/\1/'
            """#
        let sent = try await Command.run(
            "sh", ["-c", pipeline], input: credentials.map(\.request).joined(separator: "next\n"))
        let verdicts = sent.output.split(separator: "\n").map(String.init)
        let areAllVerdicts = verdicts.count == credentials.count && !verdicts.contains { $0.hasPrefix("{") }
        guard areAllVerdicts else { throw TestFailure(sent.transcript) }
        return verdicts
    }
}
