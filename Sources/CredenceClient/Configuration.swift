public import Logging

extension CredenceClient {
    /// The timeouts, the cache and the logger of a client.
    public struct Configuration: Sendable {
        /// The time for one member to verify a token before the client tries the next member.
        ///
        /// It doubles after each pass through the members, so that a slow cluster can still respond. In the first
        /// pass, it is shortened if the total time would otherwise not suffice for up to three members.
        public var verificationAttemptTimeout: Duration = .seconds(1)

        /// The total time for a verification, across all members.
        public var verificationTimeout: Duration = .seconds(5)

        /// The time for one member to respond to any other request. It also doubles after each pass.
        public var attemptTimeout: Duration = .seconds(3)

        /// The total time for any other request, across all members.
        public var timeout: Duration = .seconds(30)

        /// The number of acceptances to cache, at most 1,000,000. The default is 0, which disables the cache.
        ///
        /// An acceptance is reused only for as long as the member allows, so a revocation still takes effect within
        /// the cluster's staleness bound. Waiting for a revocation with ``RevocationWait/everywhere`` does not cover
        /// the caches of other clients.
        public var cacheCapacity: Int = 0

        /// Receives a warning when a member stops working or a token cannot be renewed, and a debug message for each
        /// further failed attempt. Nothing is logged by default.
        public var logger: Logger?

        /// Creates the default configuration.
        public init() {}

        static let timeoutMax: Duration = .seconds(3_600)
        static let cacheCapacityMax = 1_000_000

        func check() throws {
            guard (0...Self.cacheCapacityMax).contains(cacheCapacity) else {
                throw CredenceError(.invalidConfiguration, "cacheCapacity must be between 0 and 1,000,000")
            }
            let timeouts: [Duration] = [verificationAttemptTimeout, verificationTimeout, attemptTimeout, timeout]
            guard timeouts.allSatisfy({ $0 > .zero && $0 <= Self.timeoutMax }) else {
                throw CredenceError(.invalidConfiguration, "each timeout must be positive and at most one hour")
            }
        }
    }
}
