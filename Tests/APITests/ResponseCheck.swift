import Bodies
import HTTP
import HTTPTypes
import JOSE
import Notation

@testable import API

/// Compares responses with what their endpoints declare. Unlike the published document, it does not allow undeclared fields.
enum ResponseCheck {
    /// The document's introduction lists these statuses once for all operations.
    private static let protocolStatuses: Set<Int> = [405, 408, 414, 431]

    /// Returns one message for each difference between the response and its declaration.
    static func mismatches(of response: Reception, to request: IncomingRequest) -> [String] {
        guard let path: [String] = try? PathSegments(request.head).segments,
            let route = try? EndpointTable.all.route(
                request.head.method, path: path, inClear: request.connection.isClear)
        else { return [] }
        return mismatches(of: response, from: route.endpoint).map {
            "\(route.endpoint.method.rawValue) \(route.endpoint.path.template) \(response.status): \($0)"
        }
    }

    static func mismatches(of response: Reception, from endpoint: Endpoint) -> [String] {
        let declared = OperationResponses(endpoint: endpoint)
        guard declared.statuses.union(protocolStatuses).contains(response.status) else {
            return ["the status is not declared"]
        }
        let bodies: [OperationResponses.Body] = declared.bodies(of: response.status)
        if bodies.isEmpty { return response.body.isEmpty ? [] : ["no body is declared"] }
        let mediaType = String(response.fields["content-type"]?.prefix { $0 != ";" } ?? "")
        guard let body = bodies.first(where: { [mediaType, "*/*"].contains($0.mediaType) }) else {
            return ["the media type \(mediaType) is not declared"]
        }
        if body.schema == .noJSON { return [] }
        return mismatches(of: response.json, with: body.schema, at: "body")
    }

    static func mismatches(of value: JSON, with schema: Schema, at place: String) -> [String] {
        switch (schema, value) {
        case (.any, _), (.nullable, .null), (.string, .string), (.integer, .integer), (.number, .integer),
            (.number, .double), (.boolean, .bool):
            return []
        case (.time, .string(let text)):
            return RFC3339.seconds(text) == nil ? ["\(place) is not an RFC 3339 time"] : []
        case (.values(let values), .string(let text)):
            return values.contains(text) ? [] : ["\(place) has the undeclared value \(text)"]
        case (.nullable(let inner), _), (.named(_, _, let inner), _):
            return mismatches(of: value, with: inner, at: place)
        case (.array(let element), .array(let elements)):
            return elements.lazy.map { mismatches(of: $0, with: element, at: "\(place)[]") }.first { !$0.isEmpty } ?? []
        case (.map(let inner), .object(let object)):
            return object.members.flatMap { mismatches(of: $0.value, with: inner, at: "\(place).\($0.name)") }
        case (.object(let properties), .object(let object)):
            return mismatches(of: object, with: properties, at: place)
        case (.either(let alternatives), _):
            let results: [[String]] = alternatives.map { mismatches(of: value, with: $0, at: place) }
            return results.contains([]) ? [] : results.flatMap(\.self)
        default:
            return [value == .null ? "\(place) is null" : "\(place) has the wrong type"]
        }
    }

    private static func mismatches(of object: JSONObject, with properties: [Schema.Property], at place: String)
        -> [String]
    {
        var found: [String] = object.names.filter { name in !properties.contains { $0.name == name } }.map {
            "\(place).\($0) is not declared"
        }
        for property in properties {
            if let value: JSON = object[property.name] {
                found += mismatches(of: value, with: property.schema, at: "\(place).\(property.name)")
            } else if property.isRequired {
                found.append("\(place).\(property.name) is missing")
            }
        }
        return found
    }
}
