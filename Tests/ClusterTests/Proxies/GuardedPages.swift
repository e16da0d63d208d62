import FoundationEssentials
import Subprocess
import Testing

/// A proxy that runs one of the examples before an application, in front of a cluster. Made by `withGuardedPages`.
struct GuardedPages: Sendable {
    let cluster: TestCluster
    let port: Int
    let log: String
    let verifier: Member?

    /// A request by a client who also claims, in every spelling, to be somebody. `options` are curl's.
    func ask(
        _ token: String?, at address: String = "127.0.0.1", method: String = "GET", body: String? = nil, options: [String] = []
    ) async throws -> Answer {
        var arguments = ["http://\(address):\(port)/page?x=1"] + options
        if let token { arguments += ["--header", "Authorization: Bearer \(token)"] }
        for name in Self.claimedNames { arguments += ["--header", "\(name): mallory"] }
        // These get only two spellings, because several proxies allow 100 headers.
        for name in Self.certificateHeaders {
            arguments += ["--header", "\(name): mallory", "--header", "\(name.replacing("x-auth-", with: "X_Auth.")): mallory"]
        }
        if method == "HEAD" { arguments.append("--head") }
        if body != nil { arguments += ["--data-binary", "@-"] }
        return try await Member.curl(arguments, input: body)
    }
}

extension GuardedPages {
    /// Each as the proxies write it, and with every choice of underscores and dots for dashes: PHP takes them all for one.
    private static let claimedNames = ["X-Auth-Subject", "x-auth-scopes", "X-Auth-Token-Id", "X-Auth-Method", "X-Auth-Projects", "X-Auth-Claims"].flatMap { name in
        name.split(separator: "-").dropFirst().reduce([String(name.prefix { $0 != "-" })]) { spellings, part in
            spellings.flatMap { ["\($0)-\(part)", "\($0)_\(part)", "\($0).\(part)"] }
        }
    }

    /// These describe a client certificate, so a request with a token must arrive without them.
    static let certificateHeaders: [String] = ["x-auth-name", "x-auth-restricted", "x-auth-authority", "x-auth-uri", "x-auth-dns", "x-auth-email"]

    /// What the examples demand of a token.
    static let scope = "orders:read", audience = "api.example"

    fileprivate static func configuration(
        of kind: Guard, _ cluster: TestCluster, listen: Int, loopback: Int, application: Int, folder: String
    ) async throws -> GuardExample {
        var example = try GuardExample(kind.rawValue)
        let members = await cluster.members
        let (portMark, addressMark) = kind == .envoy ? ("port_value: ", "port_value: ") : (":", "127.0.0.1:")
        try example.replace("\(portMark)8080", by: "\(portMark)\(listen)")
        try example.replace("\(addressMark)9000", by: "\(addressMark)\(application)")
        let authority = "\(folder)/credence-authority.crt"
        switch kind {
        case .nginx, .haproxy, .caddy, .traefik, .envoy:
            try example.replace("\(portMark)8451", by: "\(portMark)\(loopback)")
        case .nginxTLS:
            for (index, port) in [8441, 8442, 8443].enumerated() {
                try example.replace("127.0.0.1:\(port)", by: members[index % members.count].address)
            }
            try example.replace("/etc/nginx/credence-authority.crt", by: authority)
        case .haproxyJWT:
            try example.replace("https://127.0.0.1:8441", by: "https://\(members[0].address)")
            try example.replace("/etc/haproxy/credence-key.pem", by: "\(folder)/credence-key.pem")
        case .apache, .apacheJWKS:
            try example.replace("https://127.0.0.1:8441", by: "https://\(members[0].address)")
            try example.replace("/etc/apache2/credence-authority.crt", by: authority)
            if kind == .apache { try example.replace("/etc/apache2/credence-token.conf", by: "\(folder)/credence-token.conf") }
        }
        return example
    }

    /// The files that the examples tell their readers to make, by the commands that they name.
    fileprivate static func writeFiles(for cluster: TestCluster, to folder: String) async throws {
        let member = await cluster[0], admin = await cluster.adminToken
        let authority = try await member.operate("cluster", "certificate", "--authority")
        try Files.write(authority.output, to: "\(folder)/credence-authority.crt")
        try Files.write(try await member.operate("key", "export").output, to: "\(folder)/credence-key.pem")
        _ = try await member.operate("role", "create", "proxy", "--allow", "introspect", "--audience", "**")
        let token = try await member.mint("apache", scopes: ["role:proxy"], by: admin)
        try Files.write("OIDCOAuthIntrospectionClientAuthBearerToken \"\(token)\"\n", to: "\(folder)/credence-token.conf")
        try Files.write(try GuardExample("credence.lua").text, to: "\(folder)/credence.lua")
    }
}

/// A cluster whose first member also listens on loopback, and pages that are guarded by `kind`, for the length of `body`.
///
/// - Parameter byVerifier: a verifier listens there in its place.
func withGuardedPages(
    _ kind: Guard, members names: [String] = ["m1"], byVerifier: Bool = false, _ body: (GuardedPages) async throws -> Void
) async throws {
    let loopback = try await FreePorts.take()
    let folder = try await GuardProgram.makeFolder()
    defer { try? FileManager.default.removeItem(atPath: folder) }
    try await withCluster(names, firstArguments: byVerifier ? [] : ["--listen-loopback", "\(loopback)"]) { cluster in
        let verifier = byVerifier ? try await cluster.joinVerifier("web7", port: loopback) : nil
        let application = try await Application.start(in: folder)
        let pages = GuardedPages(cluster: cluster, port: try await FreePorts.take(), log: "\(folder)/guard.log", verifier: verifier)
        let file = "\(folder)/\(kind.rawValue)"
        try await GuardedPages.writeFiles(for: cluster, to: folder)
        let example = try await GuardedPages.configuration(
            of: kind, cluster, listen: pages.port, loopback: loopback, application: application.port, folder: folder)
        try Files.write(example.text, to: file)
        let arguments = kind.arguments(port: pages.port, loopback: loopback)(folder, file)
        do {
            try await GuardProgram.run(kind.program, arguments, folder: folder, log: pages.log) {
                _ = try await eventually("\(kind.program) serves") {
                    // Traefik listens before it has read its routes.
                    try await [0, 404].contains(pages.ask(nil).status) ? nil : true
                }
                try await body(pages)
            }
        } catch {
            await application.end()
            throw error
        }
        await application.end()
    }
}
