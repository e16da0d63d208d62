import JOSE

@testable import API

/// One operation of the route table, as the OpenAPI document publishes it.
struct PublishedOperation: Sendable {
    let method: String
    let path: String
    private let json: JSON

    static let all: [PublishedOperation] = operations(in: OpenAPIDocument.document)

    static func operations(in document: JSON) -> [PublishedOperation] {
        (document["paths"]?.objectValue?.members ?? []).flatMap { path in
            (path.value.objectValue?.members ?? []).map {
                PublishedOperation(method: $0.name.uppercased(), path: path.name, json: $0.value)
            }
        }
    }

    var id: String { json["operationId"]?.stringValue ?? "" }
    var tag: String { json["tags"]?.arrayValue?.first?.stringValue ?? "" }
    var scope: String { json["x-credence-scope"]?.stringValue ?? "" }
    var isUnderAPI: Bool { path.hasPrefix("/1.0") }
    var isList: Bool { method == "GET" && id.hasPrefix("list") }
    var isChange: Bool { declares(header: "Idempotency-Key") }
    var namesRecord: Bool { path.contains("{") }
    var queryNames: [String] { parameters.filter { $0["in"] == "query" }.compactMap { $0["name"]?.stringValue } }
    var bodyFields: JSONObject {
        json["requestBody"]?["content"]?["application/json"]?["schema"]?["properties"]?.objectValue ?? [:]
    }

    var nullableFields: [String] {
        bodyFields.members.filter { $0.value["type"]?.arrayValue?.contains("null") == true }.map(\.name)
    }

    /// The names of the fields of the result. For a list, they are those of its rows.
    var resultFields: [String] {
        let response = ["200", "201", "202"].compactMap { json["responses"]?[$0] }.first
        let envelope = Self.resolved(response?["content"]?["application/json"]?["schema"])
        let result = Self.resolved(envelope?["properties"]?["metadata"])
        guard isList else { return Self.fields(of: result) }
        let arrays = [result] + (result?["properties"]?.objectValue?.members.map(\.value) ?? [])
        return arrays.flatMap { Self.fields(of: $0?["items"]) }
    }

    func declares(header: String) -> Bool {
        parameters.contains { $0["$ref"] == .string("#/components/parameters/\(header)") }
    }

    /// The reason why the route does not follow a convention.
    func exception(_ convention: String) -> String? { json["x-credence-exceptions"]?[convention]?.stringValue }

    private var parameters: [JSON] { json["parameters"]?.arrayValue ?? [] }

    private static func fields(of given: JSON?) -> [String] {
        let schema = resolved(given)
        if let alternatives = (schema?["anyOf"] ?? schema?["oneOf"])?.arrayValue { return alternatives.flatMap(fields) }
        return schema?["properties"]?.objectValue?.names.map(\.self) ?? []
    }

    private static func resolved(_ schema: JSON?) -> JSON? {
        guard let name = schema?["$ref"]?.stringValue?.split(separator: "/").last else { return schema }
        return OpenAPIDocument.document["components"]?["schemas"]?[String(name)]
    }
}
