import Bodies
import FoundationEssentials
import HTTPTypes
import JOSE
import Testing

@testable import API

@Suite("The OpenAPI document")
struct OpenAPITests {
    private static let file = URL(filePath: #filePath).deletingLastPathComponent()
        .appending(path: "../../docs/openapi.yaml").standardized

    /// Set `CREDENCE_WRITE_OPENAPI=1` to write the file anew after a change of the endpoint table.
    @Test("docs/openapi.yaml says what the server serves, to the letter")
    func fileAgrees() throws {
        let expected = YAMLText.of(OpenAPIDocument.document)
        if ProcessInfo.processInfo.environment["CREDENCE_WRITE_OPENAPI"] != nil {
            try Data(expected.utf8).write(to: Self.file)
        }
        let found = try String(decoding: Data(contentsOf: Self.file), as: UTF8.self)
        #expect(found == expected, "run this test with CREDENCE_WRITE_OPENAPI=1 and read the difference")
    }

    @Test("the ten examples match the declarations of their operations")
    func examples() throws {
        #expect(OperationExample.all.count == 10)
        for (id, example) in OperationExample.all {
            let endpoint = try #require(EndpointTable.all.endpoints.first { $0.document.id == id })
            let responses = OperationResponses(endpoint: endpoint)
            let schema = try #require(responses.statuses.min().flatMap { responses.bodies(of: $0).first?.schema })
            #expect(ResponseCheck.mismatches(of: example.response, with: schema, at: id) == [])
            let names = example.request?.objectValue?.members.map(\.name) ?? []
            #expect(Set(names).isSubset(of: endpoint.document.body?.map(\.name) ?? []), "\(id)")
        }
    }

    /// Reads the file by itself, so that a mistake in writing it cannot hide one in the table.
    @Test("the paths and methods in the file are those of the endpoint table, with their scopes, both ways")
    func pathsAgree() throws {
        var inFile: Set<String> = []
        var path = ""
        var method = ""
        for line in try String(decoding: Data(contentsOf: Self.file), as: UTF8.self).split(separator: "\n") {
            if line == "components:" { break }
            if line.hasPrefix("  \"/") { path = String(line.dropFirst(3).dropLast(2)) }
            if line.hasPrefix("    "), !line.hasPrefix("     ") { method = line.dropFirst(4).dropLast().uppercased() }
            if let scope = line.split(separator: "      x-credence-scope: ").first, line.hasPrefix("      x-credence-scope: ") {
                inFile.insert("\(method) \(path) \(scope.filter { $0 != "\"" })")
            }
        }
        let inTable = EndpointTable.all.endpoints.map { "\($0.method.rawValue) \($0.path.template) \($0.access.documentedScope)" }
        #expect(inFile == Set(inTable))
    }

    @Test("every operation has a unique ID, a tag, and a schema for its result and its errors")
    func operationsAreDescribed() throws {
        var ids: Set<String> = []
        for endpoint in EndpointTable.all.endpoints {
            let route: Comment = "\(endpoint.method.rawValue) \(endpoint.path.template)"
            let operation: JSON = try #require(OpenAPIDocument.document["paths"]?[endpoint.path.template]?[endpoint.method.rawValue.lowercased()])
            let id: String = operation["operationId"]?.stringValue ?? ""
            #expect(id.wholeMatch(of: /[a-z][A-Za-z0-9]+/) != nil, route)
            // Generators change the case of names.
            #expect(ids.insert(id.lowercased()).inserted, route)
            #expect(operation["tags"]?.arrayValue?.count == 1, route)
            #expect(endpoint.document.result != .any, route)
            let responses = OperationResponses(endpoint: endpoint)
            // Under /1.0, every response except a protocol upgrade has a body.
            for status in responses.statuses where endpoint.isUnderAPI ? status >= 200 : [400, 503].contains(status) {
                #expect(operation["responses"]?[String(status)]?["content"] != nil, route)
            }
        }
    }

    @Test("every component has one definition, and allows fields and values to be added")
    func componentsAreExtensible() {
        for (name, definition) in OpenAPIDocument.components {
            #expect(OpenAPIDocument.document["components"]?["schemas"]?[name] == .object(definition), "two components are named \(name)")
            let text: String = JSON.object(definition).encodedString
            #expect(!text.contains(#""additionalProperties":false"#) && !text.contains(#""enum":"#), "\(name)")
        }
    }

    @Test(
        "an operation declares the headers that the manual tells its callers to send",
        arguments: [
            ("post", "/1.0/tokens", ["Idempotency-Key", "Credence-Timeout", "X-Request-Id"]),
            ("patch", "/1.0/roles/{name}", ["Idempotency-Key", "If-Match"]), ("get", "/1.0/events", ["Last-Event-ID"]),
            ("get", "/1.0/tokens", ["Credence-Min-Index", "consistency"]), ("get", "/auth/verify", ["Credence-Min-Index"]),
            ("get", "/auth/envoy/{path}", ["Credence-Scope", "Credence-Audience", "Credence-Claims"]),
        ])
    func requestHeaders(method: String, path: String, expected: [String]) {
        let document: JSON = OpenAPIDocument.document
        let names: [String] = (document["paths"]?[path]?[method]?["parameters"]?.arrayValue ?? []).compactMap { parameter in
            guard let name = parameter["$ref"]?.stringValue?.split(separator: "/").last else { return parameter["name"]?.stringValue }
            return document["components"]?["parameters"]?[String(name)]?["name"]?.stringValue
        }
        #expect(Set(names).isSuperset(of: expected) && Set(names).count == names.count, "\(names)")
    }

    @Test("every reference in the document has a component")
    func referencesResolve() {
        let document: JSON = OpenAPIDocument.document
        let references = document.encodedString.matches(of: /"#\/components\/(\w+)\/([^"]+)"/)
        #expect(references.contains { $0.output.2 == "Credence-Valid-For" })
        for reference in Set(references.map { [String($0.output.1), String($0.output.2)] }) {
            #expect(document["components"]?[reference[0]]?[reference[1]] != nil, "\(reference)")
        }
    }

    @Test("the document is served as JSON", .timeLimit(.minutes(30)))
    func served() async throws {
        try await ServedMember.with { served async throws in
            let answer = try await served.send("GET", "/openapi.json")
            #expect(answer.status == 200 && answer.json == OpenAPIDocument.document)
        }
    }
}

/// JSON as YAML in block style; every text that is more than a plain word is quoted as in JSON,
/// which YAML 1.2 reads the same way.
enum YAMLText {
    static func of(_ value: JSON) -> String {
        var text = ""
        append(value, indent: 0, to: &text)
        return text
    }

    private static func append(_ value: JSON, indent: Int, to text: inout String) {
        let margin = String(repeating: " ", count: indent)
        switch value {
        case .object(let object):
            for member in object.members {
                text += "\(margin)\(scalar(.string(member.name))):"
                appendNested(member.value, indent: indent + 2, to: &text)
            }
        case .array(let elements):
            for element in elements {
                text += "\(margin)-"
                appendNested(element, indent: indent + 2, to: &text)
            }
        default: text += "\(margin)\(scalar(value))\n"
        }
    }

    private static func appendNested(_ value: JSON, indent: Int, to text: inout String) {
        switch value {
        case .object(let object) where !object.isEmpty:
            text += "\n"
            append(value, indent: indent, to: &text)
        case .array(let elements) where !elements.isEmpty:
            text += "\n"
            append(value, indent: indent, to: &text)
        default: text += " \(scalar(value))\n"
        }
    }

    private static func scalar(_ value: JSON) -> String {
        guard case .string(let text) = value else { return value.encodedString }
        let isPlain =
            text.first?.isLetter == true && !["true", "false", "null", "yes", "no", "on", "off"].contains(text)
            && text.utf8.allSatisfy { byte in
                switch byte {
                case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                    UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "_"), UInt8(ascii: "."):
                    true
                default: false
                }
            }
        return isPlain ? text : value.encodedString
    }
}
