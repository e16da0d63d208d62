import JOSE
import Testing

/// A voter, a replica and both kinds of verifier, with a backup directory that the package's script fills.
struct RecoverySite {
    let cluster: TestCluster
    let shell: ClusterShell
    private(set) var voter: Member
    private(set) var replica: Member
    let permanent: Member
    let ephemeral: Member
    private var memberCount = 2

    var verifiers: [Member] { [permanent, ephemeral] }

    static func with(_ body: (inout RecoverySite) async throws -> Void) async throws {
        try await withCluster(["m1"], below: TestCluster.undisturbedFolder) { cluster in
            var site = try await RecoverySite(cluster)
            try await body(&site)
        }
    }

    private init(_ cluster: TestCluster) async throws {
        self.cluster = cluster
        shell = try await ClusterShell(cluster, directory: "\(cluster.directory)/shell")
        voter = await cluster[0]
        replica = try await cluster.newMember("m2")
        permanent = try await cluster.newMember("web")
        ephemeral = try await cluster.newMember("edge")
        // This token lacks the replica's address.
        let token = try await cluster.joinToken(for: "edge", madeOn: voter, options: ["--verifier", "--ephemeral"])
        try await join(replica)
        try await cluster.start(ephemeral, arguments: ["--join", token])
        let ownToken = try await run(
            """
            token=$(credence token create --subject ops --scope admin)
            CREDENCE_TOKEN=$token credence cluster add web --verifier --address \(voter.address) --ca ca.crt
            """)
        try await cluster.start(permanent, arguments: ["--join", ownToken])
        try await run("echo a-long-passphrase > backup.passphrase; mkdir backups; timer save")
    }

    /// Runs a script in which `credence` calls the voter, and `timer` is the script of the systemd units.
    @discardableResult
    func run(_ script: String) async throws -> String { try await shell.run(preamble + script) }

    func attempt(_ script: String) async throws -> Command { try await shell.attempt(preamble + script) }

    private var preamble: String {
        """
        export CREDENCE_ADDRESS=unix:\(voter.socket) BACKUP_DIRECTORY=backups KEEP_DAYS=7 CREDENTIALS_DIRECTORY=.
        timer() { CREDENCE_BINARY=credence \(PythonTool.repository)/cluster/systemd/backup "$1"; }
        restore() { credence snapshot restore "$@" --snapshot-passphrase-file backup.passphrase --encrypt-keystore false --yes; }
        key() { credence token create --api-key --audience api --subject "$1" --name "$1" > "$1.key"; }

        """
    }

    // MARK: - Disasters

    /// - Parameter keepsDisks: Whether the logs of the stopped members are exported, as the manual says.
    func stopMembers(keepingDisks keepsDisks: Bool) async throws {
        for member in [voter, replica] { try await cluster.kill(member) }
        if keepsDisks {
            try await run("credence audit export backups --since-backup backups --from-directory \(voter.data)")
        }
    }

    /// Starts a new voter at the address of the voter or the replica. Returns the output of the restore.
    @discardableResult
    mutating func restore(_ arguments: String, atReplica: Bool = false) async throws -> String {
        let member = newMember(at: atReplica ? replica : voter)
        let other = atReplica ? voter : replica
        let output = try await run(
            "restore \(arguments) --data \(member.data) --name \(member.name) --advertise \(member.address) 2>&1")
        try await continueOn(member, replicaAt: other)
        return output
    }

    mutating func recoverReplica() async throws {
        try await run("credence member recover --data \(replica.data) --yes")
        try await continueOn(replica, replicaAt: voter)
    }

    mutating func newMember(at previous: Member) -> Member {
        memberCount += 1
        return Member(name: "m\(memberCount)", port: previous.port, directory: cluster.directory)
    }

    private mutating func continueOn(_ member: Member, replicaAt previous: Member) async throws {
        voter = member
        replica = newMember(at: previous)
        try await cluster.start(voter)
        try await run("credence cluster declare-gone --all")
        try await join(replica)
    }

    private func join(_ replica: Member) async throws {
        let token = try await cluster.joinToken(for: replica.name, madeOn: voter, options: ["--replicas", "1"])
        try await cluster.start(replica, arguments: ["--join", token])
    }

    // MARK: - Observing

    /// The last file of each history, or only the directory if it has one history.
    func histories(in directory: String = "backups") async throws -> [(file: String, line: String)] {
        let inspection = try await attempt("credence snapshot inspect \(directory) --accept-loss")
        if inspection.exitCode == 0 { return [(directory, "")] }
        let listed = inspection.errorOutput.matches(of: /(?m)^  (\S+)  \(.*/).map { (String($0.1), String($0.0)) }
        try #require(listed.count > 1, "\(inspection.transcript)")
        return listed
    }

    func doctor() async throws -> String { try await voter.callLocally("GET", "/1.0/doctor").body }

    func awaitDoctor(_ text: String, isSaid: Bool = true) async throws {
        _ = try await eventually("the doctor \(isSaid ? "says" : "does not say") “\(text)”") {
            try await doctor().contains(text) == isSaid ? true : nil
        }
    }

    func isFollowing(_ verifier: Member) async throws -> Bool { try await verifier.follows(voter) }

    func awaitFollowing(_ verifiers: [Member]) async throws {
        for verifier in verifiers {
            do {
                _ = try await eventually("\(verifier.name) follows", within: .seconds(90)) {
                    try await isFollowing(verifier) ? true : nil
                }
            } catch {
                throw TestFailure("\(error)\n\(try await doctor())\n\(Files.tail(verifier.log))")
            }
        }
    }

    /// The names of the keys that the member accepts.
    func acceptedKeys(on member: Member) async throws -> [String] {
        var accepted: [String] = []
        for file in try Files.all(below: shell.directory).sorted() where file.hasSuffix(".key") {
            let key = Files.text(file).filter { !$0.isWhitespace }
            let status: Int = try await eventually("\(member.name) decides") {
                let options = ["--header", "Authorization: Bearer \(key)"]
                let status = try await member.callLocally("GET", "/auth/verify?audience=api", options: options).status
                return status == 200 || status == 401 ? status : nil
            }
            if status == 200 { accepted.append(String(file.dropFirst(shell.directory.count + 1).dropLast(4))) }
        }
        return accepted
    }

    func expectEverywhere(accepted keys: [String]) async throws {
        try await awaitFollowing(verifiers)
        for member in [voter] + verifiers { #expect(try await acceptedKeys(on: member) == keys, "\(member.name)") }
    }
}

extension TestCluster {
    /// Kills a verifier once its log has every entry that it has applied. A verifier acknowledges an entry before it
    /// writes it, so `kill` can lose the newest entries.
    func killAfterWriting(_ verifier: Member) async throws {
        // The verifier writes its backlog before it responds.
        let head = try await verifier.callLocally("GET", "/1.0/audit/head")
        guard head.status == 200, head.metadata["unstored"] == nil else {
            throw TestFailure("\(verifier.name) has not written its entries: \(head.summary)")
        }
        try await kill(verifier)
    }
}

extension Member {
    /// Whether this verifier is a member of the voter's cluster, and has all of its entries since the last rebuild.
    func follows(_ voter: Member) async throws -> Bool {
        guard try await isReady() else { return false }
        let head = try await callLocally("GET", "/1.0/audit/head")
        guard head.status == 200, let firstIndex = head.metadata["from_index"]?.integerValue else { return false }
        let rebuilds = try await voter.callLocally("GET", "/1.0/cluster/join").metadata["rebuilds"]?.arrayValue
        let rebuildIndex = rebuilds?.last?.stringValue?.split(separator: ".").last.flatMap { Int64($0) }
        guard firstIndex < rebuildIndex ?? .max else { return false }
        return try await head.metadata["chain"] == voter.callLocally("GET", "/1.0/audit/head").metadata["chain"]
    }
}
