public import Logging

extension CredenceClient {
    /// The timeouts and the logger of a client.
    public struct Configuration: Sendable {
        /// The time for one member to verify a token before the client tries the next member.
        ///
        /// It doubles after each pass through the members, so that a slow cluster can still respond.
        public var verificationAttemptTimeout: Duration = .seconds(1)

        /// The total time for a verification, across all members.
        public var verificationTimeout: Duration = .seconds(5)

        /// The time for one member to respond to any other request. It also doubles after each pass.
        public var attemptTimeout: Duration = .seconds(3)

        /// The total time for any other request, across all members.
        public var timeout: Duration = .seconds(30)

        /// Receives a debug message for each failed attempt, and a warning if a token cannot be renewed.
        /// Nothing is logged by default.
        public var logger: Logger?

        /// Creates the default configuration.
        public init() {}

        static let timeoutMax: Duration = .seconds(3_600)

        func check() throws {
            let timeouts: [Duration] = [verificationAttemptTimeout, verificationTimeout, attemptTimeout, timeout]
            guard timeouts.allSatisfy({ $0 > .zero && $0 <= Self.timeoutMax }) else {
                throw CredenceError(.invalidConfiguration, "each timeout must be positive and at most one hour")
            }
        }
    }
}
