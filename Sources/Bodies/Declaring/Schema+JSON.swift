package import JOSE

extension Schema {
    /// The schema in JSON Schema 2020-12, the dialect of OpenAPI 3.1. Components appear as references.
    package var json: JSONObject {
        switch self {
        case .string: ["type": "string"]
        case .integer: ["type": "integer", "format": "int64"]
        case .number: ["type": "number"]
        case .boolean: ["type": "boolean"]
        case .time: ["type": "string", "format": "date-time"]
        case .values(let values): ["type": "string", "x-extensible-enum": .strings(values)]
        case .any, .noJSON: [:]
        case .array(let element): ["type": "array", "items": .object(element.json)]
        case .map(.any): ["type": "object", "additionalProperties": true]
        case .map(let value): ["type": "object", "additionalProperties": .object(value.json)]
        case .object(let properties): Self.json(of: properties)
        case .nullable(let schema): Self.json(ofNullable: schema)
        case .either(let alternatives): ["anyOf": .array(alternatives.map { .object($0.json) })]
        case .named(let name, _, _): ["$ref": .string("#/components/schemas/\(name)")]
        }
    }

    /// Every component that this schema uses, including itself. A component that is used twice is listed twice.
    package var components: [(name: String, definition: JSONObject)] {
        switch self {
        case .string, .integer, .number, .boolean, .time, .values, .any, .noJSON: []
        case .array(let inner), .map(let inner), .nullable(let inner): inner.components
        case .object(let properties): properties.flatMap(\.schema.components)
        case .either(let alternatives): alternatives.flatMap(\.components)
        case .named(let name, let summary, let schema): [(name, schema.json(describedAs: summary))] + schema.components
        }
    }

    private func json(describedAs summary: String?) -> JSONObject {
        var described: JSONObject = json
        described["description"] = summary.map(JSON.string)
        return described
    }

    private static func json(of properties: [Property]) -> JSONObject {
        var json: JSONObject = ["type": "object"]
        let required: [String] = properties.filter(\.isRequired).map(\.name)
        if !required.isEmpty { json["required"] = .strings(required) }
        var fields = JSONObject()
        for property in properties {
            fields[property.name] = .object(property.schema.json(describedAs: property.summary))
        }
        if !properties.isEmpty { json["properties"] = .object(fields) }
        return json
    }

    private static func json(ofNullable schema: Schema) -> JSONObject {
        var json: JSONObject = schema.json
        guard let type = json["type"] else { return ["anyOf": [.object(json), ["type": "null"]]] }
        json["type"] = [type, "null"]
        return json
    }
}
