import HTTP
import JOSE

/// One member as a test talks to it: where it listens and where its files are. Whether it runs is `TestCluster`'s matter.
struct Member: Sendable, Equatable {
    let name: String
    let port: Int
    /// The test's own folder; everything of this member is below it.
    let directory: String

    var address: String { "127.0.0.1:\(port)" }
    var data: String { "\(directory)/\(name)" }
    var socket: String { "\(data)/credence.sock" }
    var log: String { "\(directory)/\(name).log" }
}

// MARK: - HTTP; through curl where `options`, which are curl's, name more than header fields

extension Member {
    /// Over TLS, as any client would. Whom curl trusts is another test's matter (`MintVerifyRevokeTests`).
    func call(
        _ method: String, _ path: String, _ body: JSON? = nil, token: String? = nil, options: [String] = []
    ) async throws -> Answer {
        let credential = token.map { ["--header", "Authorization: Bearer \($0)"] } ?? []
        if let fields = OwnClient.fields(in: credential + options) {
            return try await OwnClient.send(method, path, body, fields: fields, to: OwnClient.tls(port: port))
        }
        var arguments = ["--request", method, "--insecure"] + credential
        if body != nil { arguments += ["--header", "Content-Type: application/json", "--data-binary", "@-"] }
        arguments += options + ["https://\(address)\(path)"]
        return try await Self.curl(arguments, input: body?.encodedString)
    }

    /// Over the Unix socket, as a local operator: admin without any token.
    func callLocally(_ method: String, _ path: String, _ body: JSON? = nil, options: [String] = []) async throws -> Answer {
        if let fields = OwnClient.fields(in: options) {
            return try await OwnClient.send(method, path, body, fields: fields, to: .unix(path: socket))
        }
        var arguments = ["--request", method, "--unix-socket", socket]
        if body != nil { arguments += ["--header", "Content-Type: application/json", "--data-binary", "@-"] }
        return try await Self.curl(arguments + options + ["http://localhost\(path)"], input: body?.encodedString)
    }

    static func curl(_ arguments: [String], input: String? = nil) async throws -> Answer {
        let options = ["--silent", "--max-time", "30", "--write-out", Answer.writeOut]
        return Answer(try await Command.run("curl", options + arguments, input: input))
    }
}

// MARK: - What tests ask for all the time

extension Member {
    func isReady() async throws -> Bool {
        try await callLocally("GET", "/readyz").status == 200
    }

    /// `credence cluster transfer`, and again when a slow disk lets its second pass.
    func transfer(to heir: Member) async throws -> Command {
        try await eventually("\(heir.name) takes over in time") {
            let command = try await operate("cluster", "transfer", heir.name)
            return command.errorOutput.contains("not_taken_over") ? nil : command
        }
    }

    /// The verdict of `POST /1.0/tokens/verify`: `valid`, `reason`, `claims` and so on. Asked as a local operator, or over
    /// TLS by `caller`: a stranger is told less. With `index` the member answers once it has applied that entry.
    /// Like `credence token verify`, it accepts any audience.
    func verdict(on token: String, from index: Int64? = nil, by caller: String? = nil) async throws -> JSON {
        var options: [String] = []
        if let index { options += ["--header", "Credence-Min-Index: \(index)"] }
        let path = "/1.0/tokens/verify?inspect=true", body: JSON = ["token": .string(token)]
        let answer =
            if let caller {
                try await call("POST", path, body, token: caller, options: options)
            } else {
                try await callLocally("POST", path, body, options: options)
            }
        guard answer.status == 200 else { throw TestFailure("\(name) gave no verdict: \(answer.summary)") }
        return answer.metadata
    }

    /// `more` are further fields of the request, in place of those made here. A token whose scopes need an audience is for the cluster.
    func mint(
        _ subject: String, scopes: [String] = ["read"], by admin: String, algorithm: String? = nil, _ more: JSONObject = [:]
    ) async throws -> String {
        var request: JSONObject = ["subject": .string(subject), "scopes": .strings(scopes), "expires_in": 3600]
        request["algorithm"] = algorithm.map(JSON.string)
        let builtIn: [String] = ["read", "write", "sign"]
        if !scopes.contains("admin"), scopes.contains(where: { builtIn.contains($0) }) { request["audience"] = "@cluster" }
        for field in more.members { request[field.name] = field.value }
        let answer = try await call("POST", "/1.0/tokens", .object(request), token: admin)
        guard let token = answer.metadata["token"]?.stringValue else {
            throw TestFailure("\(name) minted nothing: \(answer.summary)")
        }
        return token
    }

    /// As a local operator, which takes no handshake for each.
    func mint(count: Int) async throws -> [String] {
        var tokens: [String] = []
        for number in 0..<count {
            let answer = try await callLocally("POST", "/1.0/tokens", ["subject": .string("victim \(number)"), "scopes": ["read"], "audience": "@cluster", "expires_in": 3600])
            guard let token = answer.metadata["token"]?.stringValue else { throw TestFailure("\(name) minted nothing: \(answer.summary)") }
            tokens.append(token)
        }
        return tokens
    }

    /// The index of the revocation; nil when this member did not acknowledge it.
    func revoke(_ token: String, by admin: String) async throws -> Int64? {
        let body: JSON = ["token": .string(token), "wait": "committed"]
        let answer = try await call("POST", "/1.0/revocations", body, token: admin)
        guard answer.status == 200 || answer.status == 201 else { return nil }
        return answer.metadata["index"]?.integerValue
    }
}

// MARK: - The command line

extension Member {
    /// The operator's command, towards this member's Unix socket.
    func operate(_ arguments: String...) async throws -> Command {
        try await operate(arguments)
    }

    func operate(_ arguments: [String]) async throws -> Command {
        try await Command.run(Binary.path, arguments, environment: ["CREDENCE_ADDRESS": "unix:\(socket)", "CREDENCE_TOKEN": nil])
    }

    /// What `serve` needs for this member, whatever else it is told.
    func serveArguments(_ more: [String] = []) -> [String] {
        ["serve", "--data", data, "--name", name, "--listen", address] + more
    }
}
