/// One mistake that an operator makes on one host. Hosts are numbered from 0, which runs the first member.
struct FormationMistake: Equatable, CustomStringConvertible {
    enum Kind: CaseIterable {
        /// The member advertises an IP address that no host has.
        case wrongHost
        case wrongPort
        /// The member advertises the address of the other host.
        case sharedAddress
        case localAddress
        /// Without `--advertise`, the member advertises a host name that cannot be resolved.
        case noAddress
        case portDropped
        case portRejected
        /// The host cannot connect to the other host, but accepts connections from it.
        case connectionsBlocked
        /// The other host drops every packet from this host, so no connection works in either direction.
        case packetsDropped
        /// The host is a copy of the other host, taken between `init` and the first start.
        case cloneOfImage
        /// The host is a snapshot of the other host, taken while its member was running.
        case cloneOfRunning
        case emptyJoinVariable
        case noTokenWithPeer
        case noTokenWithServiceAddress
        /// The operator repeats the first member's command, including its `--advertise`.
        case noTokenWithSharedAddress
        case lostData
    }

    enum Category {
        case address, firewall, clone, missingToken, lostData
    }

    let kind: Kind
    let host: Int
    /// The second host, for the kinds that involve one.
    var other = 0

    var description: String {
        let target = kind.involvesOtherHost ? " -> \(FormationPlan.name(other))" : ""
        return "\(kind)(\(FormationPlan.name(host))\(target))"
    }
}

extension FormationMistake.Kind {
    var category: FormationMistake.Category {
        switch self {
        case .wrongHost, .wrongPort, .sharedAddress, .localAddress, .noAddress: .address
        case .portDropped, .portRejected, .connectionsBlocked, .packetsDropped: .firewall
        case .cloneOfImage, .cloneOfRunning: .clone
        case .emptyJoinVariable, .noTokenWithPeer, .noTokenWithServiceAddress, .noTokenWithSharedAddress: .missingToken
        case .lostData: .lostData
        }
    }

    var involvesOtherHost: Bool {
        category == .clone || [.sharedAddress, .connectionsBlocked, .packetsDropped].contains(self)
    }

    /// Whether the mistake only prevents connections in one direction, as NAT does.
    var isLikeNAT: Bool {
        category == .address || (category == .firewall && self != .packetsDropped)
    }
}
