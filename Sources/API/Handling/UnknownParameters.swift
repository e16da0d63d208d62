import Bodies
import Notation

/// The query parameters of a request under `/1.0` that its operation does not support.
///
/// One is an error if ignoring it would give a wrong result, such as a list with the items of every owner. Released
/// clients may send others, which only get a warning.
struct UnknownParameters: Sendable {
    /// Clients of Incus send most of these with every request.
    private static let common: Set<String> = [
        "recursion", "project", "all-projects", "target", "filter", "public", "consistency", "access_token",
    ]
    private static let paging: Set<String> = ["limit", "after", "before", "order", "resolve", "wait", "raw"]
    /// Other words for a filter, in the form that `folded` returns.
    private static let synonyms: Set<String> = [
        "sub", "subject", "subjectid", "owner", "ownerid", "user", "userid", "username", "customer", "customerid",
        "holder", "search", "query", "q", "last4", "expired", "active", "suspended", "enabled", "state",
    ]

    private var names: [String] = []

    /// This runs before the caller is authenticated, so it only collects the names.
    init(_ query: QueryParameters, of endpoint: borrowing Endpoint) {
        let given: [String] = query.names
        guard !given.isEmpty, endpoint.isUnderAPI else { return }
        let declared: [String] = endpoint.queryParameters.map(\.name)
        names = given.filter { !declared.contains($0) && !Self.isHarmless($0, in: query, of: endpoint) }
    }

    /// The value of a `Warning` header. It omits the names, because a misplaced secret could be one.
    func warning(for endpoint: borrowing Endpoint) -> String? {
        guard !names.isEmpty else { return nil }
        // Clients may take any warning on a verdict for that of a stale member.
        let isList: Bool = endpoint.isList
        let isChange: Bool = endpoint.isChange
        guard isList || isChange else { return nil }
        return "299 - \"unknown query parameters were ignored; \(Self.advice(for: endpoint))\""
    }

    /// Throws if ignoring one of the parameters would give a wrong result.
    func requireIgnorable(in query: QueryParameters, of endpoint: borrowing Endpoint) throws(Problem) {
        guard !names.isEmpty else { return }
        let rejected: String?
        if endpoint.isList {
            let filters: [String] = Self.filters(of: endpoint)
            let fields = Set<String>(endpoint.document.result.rowFields.map(Self.folded))
            rejected = names.first {
                !Self.namesFirstPage($0, in: query) && Self.selectsRows($0, filters: filters, foldedFields: fields)
            }
        } else {
            // An ignored `reason` is harmless, whereas an error would leave a credential valid.
            let fields: [String] = (endpoint.document.body ?? []).map(\.name).filter { $0 != "reason" }
            let decisive = Set<String>((fields + (endpoint.isChange ? ["dry_run"] : [])).map(Self.folded))
            rejected = names.first { decisive.contains(Self.folded($0)) }
        }
        guard let rejected else { return }
        throw .badRequest("unknown query parameter \"\(PrintableText.of(rejected))\"; \(Self.advice(for: endpoint))")
    }

    /// Says what the operation supports instead.
    private static func advice(for endpoint: borrowing Endpoint) -> String {
        guard endpoint.isList else {
            return "/openapi.json lists the parameters of this operation, and the fields of its body"
        }
        let filters: [String] = filters(of: endpoint)
        guard !filters.isEmpty else { return "this list has no filters" }
        return "the filters of this list are \(filters.joined(separator: ", "))"
    }

    private static func filters(of endpoint: borrowing Endpoint) -> [String] {
        endpoint.queryParameters.map(\.name).filter(isFilter)
    }

    private static func isHarmless(_ name: String, in query: QueryParameters, of endpoint: borrowing Endpoint) -> Bool {
        switch name {
        // Incus clients always send the parameter, and usually leave it empty.
        case "filter":
            !endpoint.isList || query.isGiven(name, as: "") || endpoint.document.exceptions[.filterExpression] != nil
        case "order": query.isGiven(name, as: "oldest")
        // A verification would ignore the required project.
        case "project": !(endpoint.document.body ?? []).contains { $0.name == name }
        default: common.contains(name)
        }
    }

    /// The result is right for a client of another paging scheme as long as it asks for the first page.
    private static func namesFirstPage(_ name: String, in query: QueryParameters) -> Bool {
        if name == "after", query.isGiven(name, as: "") { return true }
        if name == "page", query.isGiven(name, as: "1") { return true }
        return ["page", "offset"].contains(name) && query.isGiven(name, as: "0")
    }

    private static func isFilter(_ name: String) -> Bool {
        if paging.contains(name) { return false }
        return name == "filter" || !common.contains(name)
    }

    /// Whether the caller evidently expects the parameter to choose or to order the rows.
    private static func selectsRows(_ name: String, filters: [String], foldedFields: Set<String>) -> Bool {
        if ["after", "before", "order", "filter", "offset", "page"].contains(name) { return true }
        let word: String = folded(name)
        // In `metadata.plan` or `expires_at[lt]`, the first part names the field.
        let firstPart: String = folded(String(name.prefix { $0 != "." && $0 != "[" }))
        if foldedFields.contains(word) || foldedFields.contains(firstPart) { return true }
        guard !filters.isEmpty, !paging.contains(name) else { return false }
        return synonyms.contains(word)
            || filters.map(folded).contains { EditDistance.between(word, $0) <= min($0.count / 3, 2) }
    }

    private static func folded(_ name: String) -> String { name.lowercased().filter { $0.isLetter || $0.isNumber } }
}

extension Schema {
    /// The names of the fields of a list's rows. The rows are the result itself, or arrays within it.
    var rowFields: [String] {
        switch self {
        case .array(let row): row.fieldNames
        case .named(_, _, let inner), .nullable(let inner): inner.rowFields
        case .object(let properties): properties.flatMap(\.schema.rowFields)
        default: []
        }
    }

    private var fieldNames: [String] {
        switch self {
        case .object(let properties): properties.map(\.name)
        case .named(_, _, let inner), .nullable(let inner): inner.fieldNames
        case .either(let alternatives): alternatives.flatMap(\.fieldNames)
        default: []
        }
    }
}
