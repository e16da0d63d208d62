import Bodies
import HTTP
import HTTPTypes

/// A body of `application/x-www-form-urlencoded`, as the calls of OAuth 2 send it.
struct FormBody {
    /// Room for three tokens of the longest, and what goes with them.
    static let bytesMax = 64 << 10

    private let items: QueryItems

    init(_ request: IncomingRequest) throws(Problem) {
        let type = request.head.value(of: .contentType)?.prefix { $0 != ";" }.trimmingSpaces.lowercased()
        guard type == "application/x-www-form-urlencoded" else {
            throw Problem(.unsupportedMediaType, "the body must be sent as Content-Type: application/x-www-form-urlencoded")
        }
        guard request.body.count <= Self.bytesMax else { throw Problem(.contentTooLarge, "the form body must be at most \(Self.bytesMax) bytes long") }
        do throws(QueryItems.Failure) {
            items = try QueryItems(form: request.body)
        } catch {
            throw .badRequest("the body \(error.words)")
        }
    }

    /// RFC 6749 §3.2: a parameter without a value is absent, and none may be given twice.
    func value(_ name: String) throws(Problem) -> String? {
        let values = items.values(name)
        guard values.count <= 1 else { throw .badRequest("field \"\(name)\" is given more than once") }
        return values.first.flatMap { $0.isEmpty ? nil : $0 }
    }

    /// Of a parameter that RFC 8693 §2.1 lets stand several times, the values, each once.
    func values(_ name: String) -> [String] {
        items.values(name).reduce(into: []) { found, value in
            if !value.isEmpty, !found.contains(value) { found.append(value) }
        }
    }

    func value<Form: Fields>(_ field: KeyPath<Form, some NamedField>) throws(Problem) -> String? { try value(Body.name(of: field)) }

    func required<Form: Fields>(_ field: KeyPath<Form, Field<String>>) throws(Problem) -> String {
        let name = Body.name(of: field)
        guard let value = try value(name) else { throw .badRequest("field \"\(name)\" is required") }
        return value
    }
}

extension QueryItems.Failure {
    /// After "the query" or "the body".
    var words: String {
        switch self {
        case .tooManyItems: "has more than \(QueryItems.countMax) parameters"
        case .encoding(.tooManyMarks): "contains text with too many combining marks on one character"
        case .encoding: "contains invalid percent-encoding"
        }
    }
}
