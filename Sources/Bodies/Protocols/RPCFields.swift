package import JOSE

package struct RPCResponseFields: Fields {
    package static let summary: String = "The response to a JSON-RPC call. It has either result or error."

    package let jsonrpc = Field("jsonrpc", .string)
    package let result = OptionalField("result", .any)
    package let error = OptionalField("error", .object(RPCErrorFields.self))
    package let id = Field("id", .any, absent: .null)

    package init() {}
}

package struct RPCErrorFields: Fields {
    package static let summary: String = "The error of a JSON-RPC call."
    /// Lotus gives every failed call the same code, so its protocol marks this cause only by the start of the message.
    package static let missingPermissionPrefix: String = "missing permission"

    package let code = Field("code", .integer)
    package let message = Field("message", .string)

    package init() {}
}
