import EventLoop
import JOSE

/// Keeps the last IP addresses of the peers' host names in `addresses.json`, so that a member can restart without DNS.
///
/// The file is only a hint. A lookup takes precedence, and each peer must still prove its key.
struct SavedAddresses: Sendable {
    static let bytesMax: Int = 4 << 20

    private let path: String
    private var hosts: Set<String> = []
    private var saved: [String: Set<String>] = [:]

    /// Passes the file's addresses to the resolver. A missing or damaged file has none.
    init(restoring path: String) {
        self.path = path
        let json: JSON? = try? JSON(parsing: PrivateFile.read(path, bytesMax: Self.bytesMax))
        for entry in json?.objectValue?.members ?? [] {
            let addresses: [String] = entry.value.arrayValue?.compactMap(\.stringValue) ?? []
            saved[entry.name] = Set(addresses)
            EventLoop.restoreLastAddresses(addresses, of: entry.name)
        }
    }

    /// Sets the peers' addresses. Only host names are tracked, because an IP address needs no lookup.
    mutating func follow(_ addresses: [String]) {
        let parsed: [HostPort] = addresses.compactMap { try? HostPort(parsing: $0) }
        let named: [HostPort] = parsed.filter { SocketAddress($0) == nil }
        hosts = Set(named.map(\.host))
    }

    /// Takes the resolver's current addresses, and returns true if they must be written.
    mutating func update() -> Bool {
        var current: [String: Set<String>] = [:]
        for host in hosts { current[host] = EventLoop.lastAddresses(of: host).map(Set.init) }
        let hasChanged = current != saved
        saved = current
        return hasChanged
    }

    func write() throws(FileError) {
        let entries: [JSONObject.Member] = saved.map { host, addresses in
            JSONObject.Member(name: host, value: .array(addresses.sorted().map(JSON.string)))
        }
        try PrivateFile.store(JSON.object(JSONObject(uniqueMembers: entries)).encoded(), at: path, replacing: true)
    }
}
