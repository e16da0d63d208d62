/// The addresses and firewalls that result from the mistakes.
extension FormationPlan {
    static let port = 8443
    static let localAddress = "127.0.0.1:\(port)"

    static func address(_ host: Int) -> String { "\(MachineNetwork.address(host)):\(port)" }

    func advertisedAddress(of host: Int) -> String {
        guard let mistake = setupMistake(on: host) else { return Self.address(host) }
        switch mistake.kind {
        case .wrongHost: return Self.address(host + 100)
        case .wrongPort: return "\(MachineNetwork.address(host)):\(Self.port + 1)"
        case .sharedAddress: return Self.address(mistake.other)
        case .noTokenWithSharedAddress: return Self.address(0)
        case .localAddress: return Self.localAddress
        case .noAddress: return "\(MachineNetwork.hostName(host)):\(Self.port)"
        default: return Self.address(host)
        }
    }

    /// The nftables rules for the packets that the host receives.
    func firewallRules(of host: Int) -> [String] {
        mistakes.compactMap { mistake in
            let source = "ip saddr \(MachineNetwork.address(mistake.host))"
            switch mistake.kind {
            case .portDropped where mistake.host == host: return "tcp dport \(Self.port) drop"
            case .portRejected where mistake.host == host: return "tcp dport \(Self.port) reject with tcp reset"
            case .connectionsBlocked where mistake.other == host: return "\(source) tcp dport \(Self.port) drop"
            case .packetsDropped where mistake.other == host: return "\(source) drop"
            default: return nil
            }
        }
    }

    /// The host whose member receives a connection from `source` to the address, or nil if the connection fails.
    func destination(of address: String, from source: Int) -> Int? {
        if address == Self.localAddress { return source }
        guard let target = hosts.first(where: { Self.address($0) == address }) else { return nil }
        // `init` derives the listen address from a local advertised address.
        let listensLocally = methods[target] == .initialize && setupMistake(on: target)?.kind == .localAddress
        return listensLocally || isBlocked(from: source, to: target) ? nil : target
    }

    /// Whether any address that a member may learn leads from `source` to `target`.
    func canDial(from source: Int, to target: Int) -> Bool {
        hosts.contains { destination(of: advertisedAddress(of: $0), from: source) == target }
    }

    /// Whether the address in the join token leads to the first member.
    func canSendJoin(_ host: Int) -> Bool {
        destination(of: advertisedAddress(of: 0), from: host) == 0
    }

    private func isBlocked(from source: Int, to target: Int) -> Bool {
        guard source != target else { return false }
        return mistakes.contains { mistake in
            switch mistake.kind {
            case .portDropped, .portRejected: mistake.host == target
            case .connectionsBlocked: mistake.host == source && mistake.other == target
            case .packetsDropped: Set([mistake.host, mistake.other]) == [source, target]
            default: false
            }
        }
    }
}
