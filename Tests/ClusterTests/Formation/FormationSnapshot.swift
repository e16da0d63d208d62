/// Everything that the rules need to know about the hosts at one time.
struct FormationSnapshot {
    struct Identity: Hashable {
        let id: String
        let name: String
    }

    /// An entry in the cluster's member list.
    struct Member: Hashable {
        let identity: Identity
        let isVoter: Bool
        let address: String
    }

    enum Process: Hashable {
        case stopped(exitCode: Int32?)
        /// The member does not verify a token of the first member's cluster.
        case outOfContact
        case inContact
    }

    struct Host {
        var identity: Identity?
        var process: Process
        /// The output of `init` and of each start.
        var outputs: [String]

        var isRunning: Bool { process == .inContact || process == .outOfContact }
    }

    var hosts: [Host]
    var members: [Member]
    /// The reports of the running hosts for which `isMember` is true.
    var reports: [DoctorReport] = []

    var voters: [Member] { members.filter(\.isVoter) }

    /// Whether the member list has this host's identity, under the name that the operator intended.
    func isMember(_ host: Int) -> Bool {
        members.contains { $0.identity == hosts[host].identity && $0.identity.name == FormationPlan.name(host) }
    }

    /// The hosts that run with the identity of this member. A clone makes that more than one.
    func runningHosts(of member: Member) -> [Int] {
        hosts.indices.filter { hosts[$0].isRunning && hosts[$0].identity == member.identity }
    }

    /// The host that acts as this member: the original, or a clone that has locked it out.
    func actingHost(of member: Member) -> Int? {
        runningHosts(of: member).first(where: isMember) ?? runningHosts(of: member).first
    }

    /// A clone that starts can halt the original and other members. A clone that was rejected excuses nothing.
    var hasStartedClone: Bool {
        hosts.indices.contains { host in
            let isCopy = hosts[host].identity != nil && hosts[..<host].contains { $0.identity == hosts[host].identity }
            return isCopy && hosts[host].outputs.contains { $0.contains("member started") }
        }
    }
}

extension FormationSnapshot {
    init(of machines: [FormationHost], reader: FormationOperator.Reader) async throws {
        self.init(hosts: [], members: [])
        for machine in machines {
            try await machine.reap()
            let running: Process = try await machine.verifies(reader.token) ? .inContact : .outOfContact
            let process = machine.isRunning ? running : .stopped(exitCode: machine.exitCode)
            hosts.append(Host(identity: machine.identity, process: process, outputs: machine.outputs))
        }
        // The first member has no list if a clone has locked it out.
        let originals = machines.filter { $0.isRunning && $0.identity?.name == $0.name }
        let source = originals.first { hosts[$0.number].process == .inContact } ?? originals.first
        members = try await source?.members() ?? []
        for machine in machines where machine.isRunning && isMember(machine.number) {
            let local = try await machine.run("doctor", "--format", "json")
            let remote = try await machine.runOverTLS(
                "doctor", "--format", "json", token: reader.token, fingerprint: reader.fingerprint)
            reports.append(DoctorReport(host: machine.number, caller: .root, local))
            reports.append(DoctorReport(host: machine.number, caller: .reader, remote))
            reports.append(DoctorReport(host: machine.number, try await machine.get("/1.0/doctor")))
        }
    }
}
