package import Bodies
package import JOSE

/// Why `GET /readyz` failed.
package struct Unreadiness: Sendable {
    package let reason: String
    let code: ErrorCode?
    package let isSuperseded: Bool

    /// - Parameters:
    ///   - code: The header `Credence-Error`.
    ///   - metadata: The metadata in the response's envelope.
    package init(reason: String, code: ErrorCode?, metadata: JSON?) {
        self.reason = reason
        self.code = code
        isSuperseded = metadata?[HaltCause.fieldName] != nil
    }
}
