import JOSE

/// Finds differences that would break a client of the old response. Additions are allowed.
enum AnswerComparison {
    /// Fields with human-readable text. They must remain, but their wording may change.
    private static let prose: Set<String> = ["message", "detail", "advice"]

    /// The fields that `breaks.txt` lists as gone.
    static let removed: Set<String> = ["client_audiences"]

    /// The JSON paths at which `new` lacks a value of `old` or has a different value.
    static func lost(_ old: JSON, in new: JSON, at place: String = "") -> [String] {
        switch (old, new) {
        case (.object(let old), .object(let new)):
            old.members.filter { !removed.contains($0.name) }.flatMap { member -> [String] in
                let place = "\(place).\(member.name)"
                guard let value = new[member.name] else { return ["\(place) is gone"] }
                return prose.contains(member.name)
                    ? lostForm(member.value, in: value, at: place) : lost(member.value, in: value, at: place)
            }
        case (.array(let old), .array(let new)):
            old.enumerated().flatMap { index, element -> [String] in
                // Avoids comparing every pair in a long list that has kept its order.
                if index < new.count, lost(element, in: new[index]).isEmpty { return [] }
                let differences = new.map { lost(element, in: $0, at: "\(place)[\(index)]") }
                return differences.min { $0.count < $1.count } ?? ["\(place)[\(index)] is gone"]
            }
        default: old == new ? [] : ["\(place) was \(old.encodedString), is \(new.encodedString)"]
        }
    }

    /// Like `lost`, but compares only structure and types. Use it where values may differ, such as counters or the name
    /// of the responding member.
    static func lostForm(_ old: JSON, in new: JSON, at place: String = "") -> [String] {
        switch (old, new) {
        case (.object(let old), .object(let new)):
            old.members.filter { !removed.contains($0.name) }.flatMap { member in
                new[member.name].map { lostForm(member.value, in: $0, at: "\(place).\(member.name)") } ?? [
                    "\(place).\(member.name) is gone"
                ]
            }
        case (.array(let old), .array(let new)):
            if let first = old.first, let other = new.first { lostForm(first, in: other, at: "\(place)[]") } else { [] }
        case (.null, _), (_, .null), (.bool, .bool), (.string, .string), (.integer, .integer), (.double, .double),
            (.integer, .double),
            (.double, .integer):
            []
        default: ["\(place) was like \(old.encodedString), is like \(new.encodedString)"]
        }
    }
}
