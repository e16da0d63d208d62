import Bodies
import HTTPTypes
import JOSE

extension Remote {
    /// Sends a change that can take access away, and waits until every member enforces it. Prints a warning if one may
    /// not.
    ///
    /// - Returns: The result without that report.
    @discardableResult func confirm(_ method: HTTPRequest.Method, _ target: String, _ body: JSONObject? = nil)
        async throws(CommandFailure) -> JSON
    {
        try await call(method, Self.waitingEverywhere(target), body: body).reportingEffect()
    }

    static func waitingEverywhere(_ target: String) -> String {
        target + (target.contains("?") ? "&" : "?") + "wait=everywhere"
    }
}

extension JSON {
    /// Prints a warning if a member may not enforce the change, and returns the rest of the result.
    func reportingEffect() -> JSON {
        (try? Body<ChangeEffectFields>(response: self))?.warnUnlessEverywhere("change")
        return withoutEffect
    }

    /// The record in the result of a change.
    var withoutEffect: JSON {
        guard var object: JSONObject = objectValue else { return self }
        for field in ChangeEffectFields.responseProperties { object[field.name] = nil }
        return .object(object)
    }
}
