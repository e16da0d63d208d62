import Intake

/// Where a command sends its requests.
enum Destination: Equatable {
    case remote(RemoteStore.Entry)
    /// `unix:PATH` or a network address, as the user wrote it.
    case address(String)
    /// The entries of `CREDENCE_API_INFO`. The token of an entry is sent only to its own address.
    case apiInfo(first: APIInfo, others: [APIInfo])

    static func socket(in directory: String) -> Destination {
        .address("unix:" + MemberContact.socketPath(dataDirectory: directory))
    }

    /// Nil for a network address.
    static func socketPath(_ address: String) -> String? {
        if address.hasPrefix("unix:") { return String(address.dropFirst("unix:".count)) }
        return address.hasPrefix("/") ? address : nil
    }

    var socketPath: String? {
        guard case .address(let address) = self else { return nil }
        return Self.socketPath(address)
    }

    /// The name of the remote, or the first address.
    var name: String {
        switch self {
        case .remote(let entry): entry.name
        case .address(let address): address
        case .apiInfo(let first, _): first.address.authority
        }
    }

    var entry: RemoteStore.Entry? {
        guard case .remote(let entry) = self else { return nil }
        return entry
    }

    var description: String { entry == nil ? name : "the remote \(name)" }

    /// Whether this is the same address in another spelling.
    func isAt(_ address: String) -> Bool {
        guard entry == nil else { return false }
        if let socketPath { return socketPath == Self.socketPath(address) }
        return AddressText.normalized(name).lowercased() == AddressText.normalized(address).lowercased()
    }
}
