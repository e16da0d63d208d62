#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

extension CredenceClient {
    /// When a stored token or a certificate was last used. Each date is the start of a day in UTC.
    ///
    /// Members report use with a delay, and they do not see services that verify tokens offline with the JWKS.
    public struct Usage: Sendable, Hashable {
        /// The last day on which a member accepted the credential, or nil if none has since ``trackedSince``.
        public let lastUsedOn: Date?
        /// The day since which use has been tracked, or nil if it is not tracked.
        public let trackedSince: Date?

        /// Creates a record of use, for example in an application's own test double.
        public init(lastUsedOn: Date? = nil, trackedSince: Date? = nil) {
            self.lastUsedOn = lastUsedOn
            self.trackedSince = trackedSince
        }

        static func filter(_ unusedSince: Date?) -> (name: String, value: String?) {
            ("unused_since", unusedSince?.formatted(.iso8601.year().month().day()))
        }
    }
}
