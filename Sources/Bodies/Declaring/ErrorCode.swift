/// The stable cause of an error. A member sends it in a header, so that programs need not match the message.
///
/// Besides these values, the header can have a `RefusalCode`, or the code with which the message of a 503 begins.
package struct ErrorCode: RawRepresentable, Equatable, Sendable {
    package static let headerName: String = "Credence-Error"

    /// The member does not have this route, usually because it runs an older version.
    package static let unknownRoute = ErrorCode(rawValue: "unknown_route")
    /// The member accepted the credential, but the operation needs a scope that it lacks.
    package static let missingScope = ErrorCode(rawValue: "missing_scope")
    /// The request exceeds the limits of the caller's role.
    package static let roleForbids = ErrorCode(rawValue: "role_forbids")
    package static let signingKeyExists = ErrorCode(rawValue: "signing_key_exists")

    package let rawValue: String

    package init(rawValue: String) { self.rawValue = rawValue }

    /// Recognizes the errors of members before 0.4.0, which send no code. Those messages are released and cannot change.
    package init?(ofOlderMember message: String, challenge: String) {
        if message == "not found" {
            self = .unknownRoute
        } else if message.hasPrefix("not authorized: this operation requires the ") {
            self = .missingScope
        } else if challenge.contains("limits of the role") {
            self = .roleForbids
        } else if message.contains("signing key with this kid") {
            self = .signingKeyExists
        } else {
            return nil
        }
    }
}
