import Bodies
import JOSE

/// The Incus envelope, which wraps every answer under `/1.0` (docs/guides/compatible-apis.md).
enum Envelope {
    /// `status_code` stays 200 when HTTP says 201.
    static func sync(_ metadata: JSON) -> JSON {
        make(type: "sync", status: "Success", code: 200, metadata: metadata)
    }

    static func async(_ metadata: JSON, operation: String) -> JSON {
        make(type: "async", status: "Operation created", code: 100, operation: operation, metadata: metadata)
    }

    /// Without `"type":"error"` the client takes an error for success.
    static func error(_ message: String, code: Int, metadata: JSON = .null) -> JSON {
        make(type: "error", status: "", code: 0, errorCode: code, error: message, metadata: metadata)
    }

    /// Earlier versions of the document used this component for every response, so it remains for clients that refer to it.
    static let untypedSchema: Schema = .component("Envelope", "The wrapper of every response under /1.0.", properties(metadata: .any))

    static let errorSchema: Schema = .component(
        "ErrorResponse", "An error. The field error has the message, and error_code repeats the HTTP status.", properties(metadata: .any))

    /// The envelope around a result. It repeats the common fields, because generators produce awkward types for `allOf`.
    static func schema(of result: Schema, operationID: String) -> Schema {
        let name: String =
            switch result {
            case .named(let name, _, _): name
            case .array(.named(let name, _, _)): name + "List"
            default: operationID.prefix(1).uppercased() + operationID.dropFirst()
            }
        return .component(name + "Response", "An envelope whose metadata field holds the result.", properties(metadata: result))
    }

    private static func properties(metadata: Schema) -> [Schema.Property] {
        [
            .required("type", .string), .required("status", .string), .required("status_code", .integer), .required("operation", .string),
            .required("error_code", .integer), .required("error", .string), .required("metadata", metadata),
        ]
    }

    private static func make(
        type: String, status: String, code: Int64, operation: String = "", errorCode: Int = 0, error: String = "",
        metadata: JSON
    ) -> JSON {
        .object([
            "type": .string(type), "status": .string(status), "status_code": .integer(code),
            "operation": .string(operation), "error_code": .integer(Int64(errorCode)), "error": .string(error),
            "metadata": metadata,
        ])
    }
}
