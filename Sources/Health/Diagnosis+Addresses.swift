import EventLoop

/// Checks the addresses that the cluster has stored for its members, without connecting to them.
extension Diagnosis {
    static let addressAdvice: String =
        "correct the options advertise and listen on the member with the wrong address, and restart it"

    func addressFindings(_ members: [ListedMember]) -> [Finding] {
        Self.addressProblems(members).sorted { $0.key < $1.key }.map { name, problem in
            Finding(
                check: "address of \(name)", outcome: .warning, detail: problem, advice: Self.addressAdvice,
                alarm: Self.linkAlarm)
        }
    }

    /// Describes the local and the shared addresses, by member name. Replicas that share a join token are left out,
    /// because a new one may reuse the address of an offline one.
    static func addressProblems(_ members: [ListedMember]) -> [String: String] {
        let addressed: [(name: String, address: String)] = members.filter { !$0.isReplaceable }.compactMap { member in
            member.address.map { (member.label, $0.lowercased()) }
        }
        let namesByAddress = Dictionary(addressed.map { ($0.address, [$0.name]) }, uniquingKeysWith: +)
        let spansMachines: Bool = addressed.contains { !isLocal($0.address) }
        var problems: [String: String] = [:]
        for (name, address) in addressed {
            if spansMachines, isLocal(address) {
                problems[name] = "\(address) does not lead to \(name) from another machine"
            } else if let other = namesByAddress[address]?.first(where: { $0 != name }) {
                problems[name] = "\(address) is also the address of \(other)"
            }
        }
        return problems
    }

    /// Whether the address leads every machine to itself.
    private static func isLocal(_ address: String) -> Bool {
        guard let host: String = try? HostPort(parsing: address).host.lowercased() else { return false }
        let isLoopbackLiteral: Bool = IPv4Host(host) != nil && host.hasPrefix("127.")
        return isLoopbackLiteral || ["localhost", "::1", "0.0.0.0", "::"].contains(host)
    }
}
