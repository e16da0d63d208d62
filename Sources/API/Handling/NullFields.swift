import Bodies
import HTTPTypes
import JOSE

/// The fields of a PATCH that are null, although null does not clear them.
struct NullFields {
    /// The reason for the exception of the routes that were released with null as another way to omit a field.
    static let releasedMeaning: String =
        "Released clients send null for the fields that they keep. Such a null is ignored with a warning if another field has a value."

    private let names: [String]

    /// Throws unless the route may ignore them. Even then, a request that has only nulls must mean to clear something.
    init(in json: JSON, of document: EndpointDocument) throws(JSONFieldError) {
        let fields: [String] = (document.body ?? []).map(\.name)
        names = fields.filter { json[$0] == .null && !document.acceptsNull.contains($0) }
        guard let name: String = names.first else { return }
        let hasValue: Bool = fields.contains { (json[$0] ?? .null) != .null }
        guard hasValue, document.exceptions[.null] != nil else {
            throw JSONFieldError(
                field: name, "cannot be cleared with null; omit it to keep its value, or send the new value")
        }
    }

    func warning(in answer: Answer) -> Answer {
        guard !names.isEmpty else { return answer }
        return answer.with(
            .warning,
            "299 - \"null was ignored in \(names.joined(separator: ", ")); send the new value to change a field\"")
    }
}
