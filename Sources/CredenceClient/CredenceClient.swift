/// A client for a Credence cluster. It verifies, issues and revokes tokens, and fails over between members.
///
/// Create one client and share it. Copies share their connections, and their knowledge of which member works.
///
/// ```swift
/// let credence = try CredenceClient(
///     members: ["https://10.0.0.1:8443", "https://10.0.0.2:8443"], trust: .caFile("ca.crt"))
/// switch try await credence.verify(token, audience: "api.example", scopes: ["orders:read"]) {
/// case .accepted(let caller): print("Hello, \(caller.subject)")
/// case .rejected(let rejection): print("Rejected: \(rejection.reason)")
/// }
/// ```
///
/// Every call throws ``CredenceError``, or `CancellationError` if its task is cancelled. A cancelled change may still
/// be applied. `whileValid` also throws a ``Rejection``. The members must run version 0.8.0 or later.
public struct CredenceClient: Sendable {
    let failover: Failover
    let api: ManagementAPI
    /// Nil if `cacheCapacity` is 0.
    let cache: AcceptanceCache?
    let watcher: StreamWatcher

    /// Creates a client that sends its requests through the given transport.
    ///
    /// - Parameters:
    ///   - members: The addresses of members or verifiers, in order of preference. ``Address`` lists the formats.
    ///   - transport: The HTTP implementation, or a fake in tests.
    ///   - credentials: The credentials for the management API. Verification needs none.
    ///   - configuration: The timeouts and the logger.
    public init(
        members: [String], transport: any CredenceTransport, credentials: Credentials = .connection,
        configuration: Configuration = Configuration()
    ) throws {
        try self.init(
            members: members, transport: transport, credentials: credentials, configuration: configuration,
            timing: SystemTiming())
    }

    init(
        members: [String], transport: any CredenceTransport, credentials: Credentials, configuration: Configuration,
        timing: any Timing
    ) throws {
        guard !members.isEmpty else { throw CredenceError(.invalidConfiguration, "members must not be empty") }
        try configuration.check()
        let addresses: [Address] = try members.enumerated().map { try Address($1, position: $0 + 1) }
        failover = Failover(members: addresses, transport: transport, configuration: configuration, timing: timing)
        api = try ManagementAPI(failover: failover, credentials: credentials)
        cache = configuration.cacheCapacity > 0 ? AcceptanceCache(capacity: configuration.cacheCapacity) : nil
        watcher = StreamWatcher(timing: timing)
    }
}

extension CredenceClient: CustomStringConvertible {
    /// The addresses of the members.
    public var description: String {
        "CredenceClient(\(failover.members.map(\.description).joined(separator: ", ")))"
    }
}
