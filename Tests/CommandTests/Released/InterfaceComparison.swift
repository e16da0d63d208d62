import JOSE

/// Finds changes between two OpenAPI documents that would break existing clients. Each finding names its location, such
/// as `POST /1.0/tokens subject`. An addition is a breaking change only if it is required.
enum InterfaceComparison {
    private static let methods = ["get", "put", "post", "delete", "patch", "head", "options"]

    static func lost(from old: JSON, in new: JSON) -> [String] {
        let results = ResultComparison(oldDocument: old, newDocument: new)
        let routes = members(old["paths"]).flatMap { path in
            members(path.value).filter { methods.contains($0.name) }.flatMap { operation -> [String] in
                let route = "\(operation.name.uppercased()) \(path.name)"
                guard let now = new["paths"]?[path.name]?[operation.name] else { return ["\(route) is gone"] }
                return lost(route, operation.value, in: now) + results.lost(route, operation.value, in: now)
            }
        }
        let schemas = members(old["components"]?["schemas"]).flatMap { schema in
            results.lostFields(schema.name, schema.value, in: new["components"]?["schemas"]?[schema.name] ?? .null)
        }
        return routes + schemas
    }

    /// Returns true if every caller that had access still has it. Each scope includes those listed before it.
    private static func isLetIn(_ old: JSON?, by new: JSON?) -> Bool {
        let scopes = ["none", "read", "write", "sign", "admin"]
        func words(_ value: JSON?) -> [String] { (value?.stringValue ?? "").split(separator: " ").map(String.init) }
        let now = words(new)
        return words(old).allSatisfy { word in
            now.contains(word)
                || scopes.firstIndex(of: word).map { place in
                    now.contains { scopes.firstIndex(of: $0).map { $0 < place } ?? false }
                } ?? false
        }
    }

    private static func lost(_ route: String, _ old: JSON, in new: JSON) -> [String] {
        var lost: [String] = []
        if !isLetIn(old["x-credence-scope"], by: new["x-credence-scope"]) {
            lost.append("\(route) needs another scope")
        }
        let before = old["parameters"]?.arrayValue ?? []
        let now = new["parameters"]?.arrayValue ?? []
        for parameter in before where !now.contains(where: { isSame($0, parameter) }) {
            lost.append("\(route) parameter \(parameter["name"]?.stringValue ?? "") is gone")
        }
        for parameter in now
        where parameter["required"] == true
            && !before.contains(where: { isSame($0, parameter) && $0["required"] == true })
        {
            lost.append("\(route) parameter \(parameter["name"]?.stringValue ?? "") is required now")
        }
        for body in members(old["requestBody"]?["content"]) {
            guard let now = new["requestBody"]?["content"]?[body.name]?["schema"] else {
                lost.append("\(route) takes no \(body.name)")
                continue
            }
            lost += lostFields("\(route)", body.value["schema"] ?? .null, in: now)
        }
        if old["requestBody"] == nil,
            new["requestBody"]?["content"]?.objectValue?.members.contains(where: {
                $0.value["schema"]?["required"] != nil
            }) == true
        {
            lost.append("\(route) needs a body now")
        }
        return lost
    }

    private static func isSame(_ one: JSON, _ other: JSON) -> Bool {
        one["name"] == other["name"] && one["in"] == other["in"]
    }

    private static func lostFields(_ place: String, _ old: JSON, in new: JSON) -> [String] {
        var lost: [String] = []
        // A type that became nullable still accepts the old values.
        if old["type"] != new["type"] && new["type"]?.arrayValue?.first != old["type"] || old["format"] != new["format"]
        {
            lost.append("\(place) has another type")
        }
        if old["additionalProperties"] == true, new["additionalProperties"] == false {
            lost.append("\(place) refuses other fields now")
        }
        for value in old["enum"]?.arrayValue ?? [] where new["enum"]?.arrayValue?.contains(value) == false {
            lost.append("\(place) cannot be \(value.stringValue ?? "") any more")
        }
        for field in members(old["properties"]) {
            guard let now = new["properties"]?[field.name] else {
                lost.append("\(place) \(field.name) is gone")
                continue
            }
            lost += lostFields("\(place) \(field.name)", field.value, in: now)
        }
        if let items = old["items"] { lost += lostFields("\(place)[]", items, in: new["items"] ?? .null) }
        let required = old["required"]?.arrayValue ?? []
        for name in new["required"]?.arrayValue ?? [] where !required.contains(name) {
            lost.append("\(place) \(name.stringValue ?? "") is required now")
        }
        return lost
    }

    private static func members(_ json: JSON?) -> [JSONObject.Member] { json?.objectValue?.members ?? [] }
}
