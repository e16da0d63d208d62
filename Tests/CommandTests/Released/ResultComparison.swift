import JOSE

/// Finds changes to responses that break a client of an older OpenAPI document. A response may gain fields and guarantees, but not lose any.
struct ResultComparison {
    let oldDocument: JSON
    let newDocument: JSON

    func lost(_ route: String, _ old: JSON, in new: JSON) -> [String] {
        members(old["responses"]).flatMap { response -> [String] in
            guard let now: JSON = new["responses"]?[response.name] else {
                return ["\(route) answers no \(response.name)"]
            }
            return members(response.value["content"]).flatMap { body -> [String] in
                guard let schema: JSON = now["content"]?[body.name]?["schema"] else {
                    return ["\(route) answers \(response.name) without the \(body.name) that it had"]
                }
                return lostFields("\(route) \(response.name)", body.value["schema"] ?? .null, in: schema)
            }
        }
    }

    func lostFields(_ place: String, _ oldSchema: JSON, in newSchema: JSON) -> [String] {
        // Components with the same name are compared once, not at each use.
        if oldSchema["$ref"] != nil, oldSchema["$ref"] == newSchema["$ref"] { return [] }
        let old: JSON = resolved(oldSchema, in: oldDocument)
        let new: JSON = resolved(newSchema, in: newDocument)
        var lost: [String] = []
        if ["type", "format"].contains(where: { old[$0] != nil && old[$0] != new[$0] }) {
            lost.append("\(place) has another type")
        }
        if let alternatives: [JSON] = old["anyOf"]?.arrayValue {
            let now: [JSON] = new["anyOf"]?.arrayValue ?? []
            if now.count != alternatives.count { lost.append("\(place) has another type") }
            lost += zip(alternatives, now).flatMap { lostFields(place, $0, in: $1) }
        }
        for field in members(old["properties"]) {
            let now: JSON? = new["properties"]?[field.name]
            lost +=
                now.map { lostFields("\(place) \(field.name)", field.value, in: $0) } ?? [
                    "\(place) \(field.name) is gone"
                ]
        }
        if let items: JSON = old["items"] { lost += lostFields("\(place)[]", items, in: new["items"] ?? .null) }
        for name in old["required"]?.arrayValue ?? [] where new["required"]?.arrayValue?.contains(name) != true {
            lost.append("\(place) \(name.stringValue ?? "") may be absent now")
        }
        return lost
    }

    private func resolved(_ schema: JSON, in document: JSON) -> JSON {
        guard let name: Substring = schema["$ref"]?.stringValue?.split(separator: "/").last else { return schema }
        return document["components"]?["schemas"]?[String(name)] ?? .null
    }

    private func members(_ json: JSON?) -> [JSONObject.Member] { json?.objectValue?.members ?? [] }
}
