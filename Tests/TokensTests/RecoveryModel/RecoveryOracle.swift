/// What an operator's steps mean for API keys and for the clients of CAs. It imports nothing from the product.
struct RecoveryOracle {
    enum Setting: Hashable, CaseIterable {
        case projects, overdue, url, refresh, serverAuthorities
    }

    enum Step {
        /// One step for a list, and another for a single key.
        case revokeKeys([Int])
        case revokeKey(Int)
        case revokeOwner(Int)
        case suspend(owner: Int, Bool)
        case disable(key: Int, Bool)
        case revokeClient(Int)
        case importList(authority: Int, listed: Set<Int>, number: Int)
        /// A higher value is stricter.
        case set(Setting, authority: Int, value: Int)
        case removeAuthority(Int)
    }

    static let keys = 0..<8
    static let owners = 0..<4
    static let authorities = 0..<2
    /// The serial numbers of the clients.
    static let clients = 10..<18

    private var revokedKeys: Set<Int> = []
    private var disabledKeys: Set<Int> = []
    private var suspendedOwners: Set<Int> = []
    private var revokedClients: Set<Int> = []
    private(set) var removedAuthorities: Set<Int> = []
    private(set) var lists: [Int: (listed: Set<Int>, number: Int)] = [:]
    private(set) var settings: [[Setting: Int]] = authorities.map { _ in [:] }

    init(_ steps: some Sequence<Step>) { for step in steps { take(step) } }

    static func owner(of key: Int) -> Int { key % owners.count }
    static func authority(of client: Int) -> Int { client % authorities.count }

    func accepts(key: Int) -> Bool {
        !revokedKeys.contains(key) && !disabledKeys.contains(key) && !suspendedOwners.contains(Self.owner(of: key))
    }

    func isRevokedInCluster(client: Int) -> Bool {
        revokedClients.contains(client) || removedAuthorities.contains(Self.authority(of: client))
    }

    func isListed(client: Int) -> Bool { lists[Self.authority(of: client)]?.listed.contains(client) ?? false }

    private mutating func take(_ step: Step) {
        switch step {
        case .revokeKeys(let keys): revokedKeys.formUnion(keys)
        case .revokeKey(let key): revokedKeys.insert(key)
        case .revokeOwner(let owner): revokedKeys.formUnion(Self.keys.filter { Self.owner(of: $0) == owner })
        case .suspend(let owner, true): suspendedOwners.insert(owner)
        case .suspend(let owner, false): suspendedOwners.remove(owner)
        case .disable(let key, true): disabledKeys.insert(key)
        case .disable(let key, false): disabledKeys.remove(key)
        case .revokeClient(let client): revokedClients.insert(client)
        case .importList(let authority, let listed, let number): lists[authority] = (listed, number)
        case .set(let setting, let authority, let value): settings[authority][setting] = value
        case .removeAuthority(let authority): removedAuthorities.insert(authority)
        }
    }
}
