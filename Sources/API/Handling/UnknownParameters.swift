import Notation

/// The query parameters that a list does not support. Ignoring a filter would return the items of every owner, so one
/// that is evidently meant as a filter is an error. Released clients may send others, which only get a warning.
struct UnknownParameters: Sendable {
    /// Clients of Incus send most of these with every request.
    private static let common: Set<String> = [
        "recursion", "project", "all-projects", "target", "filter", "public", "consistency", "access_token",
    ]
    private static let paging: Set<String> = ["limit", "after", "before", "order", "resolve", "wait", "raw"]
    /// Other words for a filter, in the form that `folded` returns.
    private static let synonyms: Set<String> = [
        "sub", "subject", "subjectid", "owner", "ownerid", "user", "userid", "username", "customer", "customerid",
        "holder", "search", "query", "q", "last4",
    ]

    /// The unknown parameters of the request.
    private var names: [String] = []
    /// The filters that the list supports.
    private var filters: [String] = []

    init(_ givenNames: [String], of document: borrowing EndpointDocument) {
        guard !givenNames.isEmpty, document.id.hasPrefix("list") else { return }
        let declared: [String] = document.query.map(\.name)
        names = givenNames.filter { !declared.contains($0) && !Self.common.contains($0) && !Self.paging.contains($0) }
        filters = declared.filter(Self.isFilter)
    }

    private static func isFilter(_ name: String) -> Bool {
        if paging.contains(name) { return false }
        return name == "filter" || !common.contains(name)
    }

    /// The value of a `Warning` header. It omits the names, because a misplaced secret could be one.
    var warning: String? { names.isEmpty ? nil : "299 - \"unknown query parameters were ignored; \(supported)\"" }

    /// Throws if an unknown parameter resembles a filter of this list, or is a common word for a filter.
    func requireNoMisspelledFilter() throws(Problem) {
        for name in names where !filters.isEmpty {
            let word: String = Self.folded(name)
            let isSimilar: Bool = filters.map(Self.folded).contains {
                EditDistance.between(word, $0) <= min($0.count / 3, 2)
            }
            guard isSimilar || Self.synonyms.contains(word) else { continue }
            throw .badRequest("unknown query parameter \"\(PrintableText.of(name))\"; \(supported)")
        }
    }

    private var supported: String {
        filters.isEmpty ? "this list has no filters" : "the filters of this list are \(filters.joined(separator: ", "))"
    }

    private static func folded(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
}
