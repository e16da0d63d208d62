import Bodies
import HTTPTypes
import JOSE

/// The fields of a PATCH that are null and keep their values. Many serializers send null for every unset field.
struct NullFields {
    private let names: [String]

    init(in json: JSON, of document: EndpointDocument) {
        // The warning names only declared fields, because any other name is the caller's text.
        names = (document.body ?? []).map(\.name).filter(Self.ignored(in: json, of: document).contains)
    }

    /// The names of the nulls that have no effect.
    static func ignored(in json: JSON, of document: EndpointDocument) -> Set<String> {
        let nulls: [JSONObject.Member] = json.objectValue?.members.filter { $0.value == .null } ?? []
        let names: Set<String> = Set(nulls.map(\.name)).subtracting(document.acceptsNull)
        let isDeliberate: Bool = names.isSubset(of: document.clearedByDeliberateNull)
        return isDeliberate ? [] : names
    }

    func warning(in answer: Answer) -> Answer {
        guard !names.isEmpty else { return answer }
        return answer.with(
            .warning,
            "299 - \"null was ignored in \(names.joined(separator: ", ")); send the new value to change a field\"")
    }
}
