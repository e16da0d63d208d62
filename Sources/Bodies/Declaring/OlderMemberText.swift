package import JOSE

/// Recovers the codes that members before 0.8.0 do not send. No other Swift code may decide by the text of a member.
///
/// These texts are released, so they stay as they are when a current message is reworded. `OlderMemberTests` checks
/// them against the released binaries. The console has the same for its own requests in `older-members.js`.
package enum OlderMemberText {
    /// For a response without the header `Credence-Error`.
    package static func errorCode(of message: String, challenge: String) -> ErrorCode? {
        if message == "not found" { return .unknownRoute }
        if message.hasPrefix("not authorized: this operation requires the ") { return .missingScope }
        if challenge.contains("limits of the role") { return .roleForbids }
        if message.contains("signing key with this kid") { return .signingKeyExists }
        if message == "Client is already trusted" { return .certificateExists }
        if message.hasPrefix("Cluster member not found") { return .memberUnknown }
        if message.contains("later than the role or the setting api_key_seconds_max") { return .lifetimeExceeded }
        return nil
    }

    /// - Parameter reason: The error of `/readyz`, which begins with its code.
    package static func readinessCode(of reason: String) -> ErrorCode {
        ErrorCode(rawValue: String(reason.prefix { $0 != ":" }))
    }

    /// - Parameter reason: The field `halted` of the status, or the reason of `/readyz`.
    package static func haltCause(of reason: String) -> HaltCause? {
        guard reason.trimmingPrefix("out_of_service: ").hasPrefix("this member has been superseded") else { return nil }
        return reason.contains("if this verifier does not join it automatically") ? .supersededVerifier : .superseded
    }

    /// Adds `halt_cause` to the result of `GET /1.0/cluster/status`.
    package static func completing(status: JSON) -> JSON {
        guard var object: JSONObject = status.objectValue, object[HaltCause.fieldName] == nil,
            let cause: HaltCause = object["halted"]?.stringValue.flatMap(haltCause)
        else { return status }
        object[HaltCause.fieldName] = .string(cause.rawValue)
        return .object(object)
    }

    /// Whether a warning about a CA says that a setting of another of its certificates applies.
    package static func isAboutOverriddenSetting(_ warning: String) -> Bool {
        warning.contains("the CA's other certificate \"")
    }
}
