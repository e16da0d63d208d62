import JOSE
import Subprocess
import Testing

/// Checks the route `/events` of the example services against real members.
final class ExampleStreams {
    /// A curl process that writes the events of one stream to a file.
    private struct Reader {
        let service: ExampleService
        let file: String
        let process: Server

        var eventCount: Int { Files.text(file).split(separator: "\n").count { $0.hasPrefix("data:") } }
    }

    /// Forwards the connections of one port to another. Suspending it partitions the member behind it.
    private static let relay: String = """
        import asyncio, sys
        async def copy(reader, writer):
            try:
                while data := await reader.read(65536):
                    writer.write(data)
            finally:
                writer.close()
        async def forward(reader, writer):
            reader_behind, writer_behind = await asyncio.open_connection("127.0.0.1", sys.argv[2])
            await asyncio.gather(copy(reader, writer_behind), copy(reader_behind, writer))
        async def main():
            await (await asyncio.start_server(forward, "127.0.0.1", sys.argv[1])).serve_forever()
        asyncio.run(main())
        """

    private let cluster: TestCluster
    private var services: [ExampleService] = []
    private var processes: [Server] = []

    private init(_ cluster: TestCluster) { self.cluster = cluster }

    static func check(_ files: [String]) async throws {
        try await withCluster(below: TestCluster.undisturbedFolder) { cluster in
            let streams = ExampleStreams(cluster)
            await streams.cleaningUp { try await streams.checkElectionAndRevocations(files) }
        }
        let port: Int = try await FreePorts.take()
        let cluster = try TestCluster(keystore: .openKeyFile, below: TestCluster.undisturbedFolder)
        let streams = ExampleStreams(cluster)
        await streams.cleaningUp { try await streams.checkPartition(files, relayPort: port) }
        await cluster.endAll()
    }

    private func checkElectionAndRevocations(_ files: [String]) async throws {
        let members: [Member] = await cluster.members
        let leader: Member = try await cluster.leader(accordingTo: members[0], of: members)
        let others: [Member] = members.filter { $0 != leader }
        // A slow election on a busy machine must not make the members stale.
        _ = try await operate(leader, "config", "set", "max_staleness_milliseconds=10000")
        try await start(files, calling: ([leader] + others).map { "https://\($0.address)" })
        let valid: [Reader] = try await open(token(for: "valid"))

        let single: String = try await token(for: "single")
        try await expectEnd(of: single, by: ["revoke", single])
        try await expectEnd(of: token(for: "leaver"), by: ["revoke", "--kind", "owner", "--unseen", "leaver"])
        try await expectEnd(of: tokenOfClient(named: "app"), by: ["revoke", "app"])
        let ancestor: String = try await leader.mint("issuer", scopes: ["admin"], by: cluster.adminToken)
        let descendant: String = try await token(for: "descendant", by: ancestor)
        try await expectEnd(of: descendant, by: ["revoke", ancestor, "--with-descendants", "--accept-remaining"])

        try await cluster.suspend(leader)
        // Events are at least 200 ms apart, so these outlast every acceptance from before the election.
        let counts: [Int] = valid.map { $0.eventCount + 55 }
        for (reader, count) in zip(valid, counts) { try await awaitEvents(count, from: reader) }
    }

    /// The services know only a verifier, which never hears of the revocation.
    private func checkPartition(_ files: [String], relayPort: Int) async throws {
        try await cluster.found("m1", arguments: ["--advertise", "127.0.0.1:\(relayPort)"])
        let member: Member = await cluster[0]
        let relay = try await Server.start(
            ["-c", Self.relay, "\(relayPort)", "\(member.port)"], log: "\(cluster.directory)/relay.log",
            binary: Python.program)
        processes.append(relay)
        _ = try await eventually("the relay listens") {
            try await Member.curl(["--insecure", "https://127.0.0.1:\(relayPort)/readyz"]).status == 200 ? true : nil
        }
        let verifier: Member = try await cluster.joinVerifier("v1")
        // Under this policy, the verifier keeps accepting the token. Only the lapse can end the streams.
        _ = try await operate(member, "config", "set", "staleness_policy=serve")
        try await start(files, calling: ["http://\(verifier.address)"])
        let token: String = try await token(for: "alice")
        let readers: [Reader] = try await open(token)
        relay.send(.suspend)
        _ = try await eventually("the relay is suspended") {
            Files.text("/proc/\(relay.processID)/status").contains("(stopped)") ? true : nil
        }
        #expect(try await member.callLocally("POST", "/1.0/revocations", ["token": .string(token)]).status == 201)
        try await awaitEnd(of: readers, "a partition")
        for service in services { #expect(try await service.decision(on: token, "partitioned").status == 200) }
    }

    private func start(_ files: [String], calling members: [String]) async throws {
        let authorities: String = "\(cluster.directory)/ca.crt"
        try Files.write(try await operate(cluster[0], "cluster", "certificate", "--authority"), to: authorities)
        for file in files {
            services.append(
                try await ExampleService(file, members: members, authorities: authorities, in: cluster.directory))
        }
    }

    private func operate(_ member: Member, _ arguments: String...) async throws -> String {
        let command: Command = try await member.operate(arguments)
        guard command.exitCode == 0 else { throw TestFailure(command.transcript) }
        return command.output
    }

    private func token(for subject: String, by issuer: String? = nil) async throws -> String {
        let admin: String = await cluster.adminToken
        return try await cluster[0].mint(
            subject, scopes: ["orders:read"], by: issuer ?? admin, ["audience": "api.example"])
    }

    private func tokenOfClient(named name: String) async throws -> String {
        let member: Member = await cluster[0]
        let created: String = try await operate(
            member, "client", "create", name, "--scope", "orders:read", "--audience", "api.example")
        let form: [String] =
            created.split(separator: "\n").map(String.init) + [
                "grant_type=client_credentials", "audience=api.example",
            ]
        let grant: Answer = try await member.call("POST", "/oauth2/token", options: form.flatMap { ["--data", $0] })
        guard let token = grant.json["access_token"]?.stringValue else { throw TestFailure(grant.summary) }
        return token
    }

    /// Opens one stream at each service, and waits for its first event.
    private func open(_ token: String) async throws -> [Reader] {
        var readers: [Reader] = []
        for service in services {
            _ = try await eventually("\(service.file) accepts the token", within: .seconds(60)) {
                try await service.get(token).status == 200 ? true : nil
            }
            let file: String = "\(cluster.directory)/stream\(processes.count)"
            let process = try await Server.start(
                ["--silent", "--no-buffer", "--oauth2-bearer", token, "http://127.0.0.1:\(service.port)/events"],
                log: file, binary: "curl")
            processes.append(process)
            let reader = Reader(service: service, file: file, process: process)
            try await awaitEvents(1, from: reader)
            readers.append(reader)
        }
        return readers
    }

    private func awaitEvents(_ count: Int, from reader: Reader) async throws {
        _ = try await eventually("\(reader.service.file) sends \(count) events") {
            guard reader.process.isRunning else {
                throw TestFailure("\(reader.service.file) ended a valid stream\n\(Files.tail(reader.service.log))")
            }
            return reader.eventCount >= count ? true : nil
        }
    }

    private func expectEnd(of token: String, by revocation: [String]) async throws {
        let readers: [Reader] = try await open(token)
        let revoked: Command = try await cluster[0].operate(revocation)
        guard revoked.exitCode == 0 else { throw TestFailure(revoked.transcript) }
        try await awaitEnd(of: readers, "a revocation")
    }

    private func awaitEnd(of readers: [Reader], _ cause: String) async throws {
        for reader in readers {
            _ = try await eventually("\(reader.service.file) ends its stream after \(cause)", within: .seconds(30)) {
                reader.process.isRunning ? nil : true
            }
        }
    }

    private func cleaningUp(_ body: () async throws -> Void) async {
        do {
            try await body()
        } catch {
            Issue.record(error)
        }
        for process in processes { _ = try? await process.end(by: .kill) }
        for service in services { try? await service.stop() }
    }
}
