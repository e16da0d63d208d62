#if canImport(FoundationEssentials)
    public import FoundationEssentials
#else
    public import Foundation
#endif

/// A failed call. An error never means that a token is valid or invalid, and it never contains a token or a secret.
public struct CredenceError: Error, Sendable, CustomStringConvertible {
    /// The kind of a failure. Later versions may add codes.
    public struct Code: Hashable, Sendable, CustomStringConvertible {
        /// The name of the code.
        public let description: String

        /// No member gave a usable response in time. Try again later.
        public static let unavailable = Code(description: "unavailable")
        /// The client was created with invalid arguments.
        public static let invalidConfiguration = Code(description: "invalidConfiguration")
        /// An argument of the call is invalid.
        public static let invalidRequest = Code(description: "invalidRequest")
        /// The client's own credentials are missing or invalid.
        public static let unauthenticated = Code(description: "unauthenticated")
        /// The client's credentials do not allow the operation.
        public static let forbidden = Code(description: "forbidden")
        /// The object does not exist.
        public static let notFound = Code(description: "notFound")
        /// The request conflicts with the cluster's state, or the object changed after it was read.
        public static let conflict = Code(description: "conflict")
        /// A revocation is committed, but the cluster could not confirm that every member enforces it.
        public static let notEffectiveEverywhere = Code(description: "notEffectiveEverywhere")
    }

    /// The kind of the failure.
    public let code: Code

    /// An explanation for people. The text may change between versions.
    public let message: String

    /// True if the call requested a change that may have been applied, or may still be applied, despite this error.
    public internal(set) var isOutcomeUnknown = false

    /// Creates an error, for example in an application's own test double.
    public init(_ code: Code, _ message: String) {
        self.code = code
        self.message = message
    }

    /// Creates an error for a change, for example in an application's own test double.
    public init(_ code: Code, _ message: String, isOutcomeUnknown: Bool) {
        self.init(code, message)
        self.isOutcomeUnknown = isOutcomeUnknown
    }

    /// The code and the message.
    public var description: String {
        "\(code): \(message)" + (isOutcomeUnknown ? " (the change may have been applied)" : "")
    }
}

extension CredenceError: LocalizedError {
    /// The same text as ``description``, which `localizedDescription` returns too.
    public var errorDescription: String? { description }
}
