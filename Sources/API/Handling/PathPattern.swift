/// The path of an endpoint, such as `/1.0/tokens/{id}`. Matches whole segments, never prefixes.
struct PathPattern: Sendable {
    enum Segment: Sendable, Hashable {
        case literal(String)
        case parameter(String)
    }

    /// As written in the OpenAPI file.
    let template: String
    let segments: [Segment]

    init(_ template: String) {
        self.template = template
        let named = template.split(separator: "/").map { part -> Segment in
            part.first == "{" ? .parameter(String(part.dropFirst().dropLast())) : .literal(String(part))
        }
        // As `PathSegments` reads a slash at the end.
        segments = named.isEmpty || template.last != "/" ? named : named + [.literal("")]
    }

    var parameterNames: [String] {
        segments.compactMap { if case .parameter(let name) = $0 { name } else { nil } }
    }

    /// The values of the parameters when `path` (split and decoded) has this shape.
    func match(_ path: [String]) -> [String: String]? {
        guard path.count == segments.count else { return nil }
        var values: [String: String] = [:]
        for (segment, part) in zip(segments, path) {
            switch segment {
            case .literal(let text):
                guard text == part else { return nil }
            case .parameter(let name):
                // `/1.0/tokens/` is no token.
                guard !part.isEmpty else { return nil }
                values[name] = part
            }
        }
        return values
    }
}
