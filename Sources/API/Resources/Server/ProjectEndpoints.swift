import Bodies
import HTTP
import HTTPTypes
import HashTreeCollections
import JOSE
import Notation
import TrustStore

/// The projects of the Incus API, read-only. A project exists if it is `default`, or if a source of trust names it.
enum ProjectEndpoints {
    static let all: [Endpoint] = [
        .getWaiting(
            path,
            EndpointDocument(
                id: "listProjects", tag: .certificates, access: .scopeOrRestricted(.read),
                result: .array(.either([ProjectFields.schema, .string])),
                summary: "List the project names in use. A restricted client sees only its own",
                query: [.recursion] + EndpointDocument.Parameter.pageOfShortList,
                exceptions: [
                    .filterExpression: "Incus clients send their own expressions, and filter the result again."
                ])
        ) { (exchange) async throws(Problem) in
            guard try exchange.query.value("filter") == nil else { throw .badRequest("projects cannot be filtered") }
            let isRecursive: Bool = try exchange.isRecursive
            return try await exchange.list {
                let names: [String] = try Page.ofShort(visibleNames(exchange).sorted(), exchange.query, id: \.self)
                if isRecursive { return .array(names.map(describe)) }
                if wouldPrompt(names, exchange) { return .strings([]) }
                return .strings(names.map { "\(path)/\(PercentEncoding.encode($0))" })
            }
        },
        .getWaiting(
            path + "/{name}",
            EndpointDocument(
                id: "getProject", tag: .certificates, access: .scopeOrRestricted(.read), result: ProjectFields.schema,
                summary: "Get a project")
        ) { (exchange) async throws(Problem) in
            let name: String = exchange.parameter("name")
            guard try await exchange.offLoop({ visibleNames(exchange).contains(name) }) else {
                throw .notFound("Project", nil)
            }
            return .sync(describe(name))
        },
    ]

    private static let path: String = "/1.0/projects"
    private static let defaultName: String = "default"

    /// Reads every trust store entry, so it must not run on a request loop.
    private static func visibleNames(_ exchange: Exchange) -> Set<String> {
        if case .certificate(let own, _) = exchange.caller, own.isRestricted { return Set(own.projects) }
        let state: TrustState = exchange.state
        var names: Set<String> = [defaultName]
        for record in state.certificates.values { names.formUnion(record.projects) }
        for record in state.authorities.values { names.formUnion(record.projects) }
        for record in state.addTokens.values { names.formUnion(record.projects) }
        for rule in state.issuers.values.flatMap(\.rules) { names.formUnion(rule.projects) }
        return names
    }

    /// `remote add` of `incus` and `lxc` reads the list of URLs, and prompts for a project if it has several and lacks
    /// `default`. That would stop a script. With an empty list, it selects no project and continues.
    private static func wouldPrompt(_ names: [String], _ exchange: Exchange) -> Bool {
        let agent: String = exchange.request.head.value(of: .userAgent) ?? ""
        let isIncusCommand: Bool = agent.hasPrefix("Incus ") || agent.hasPrefix("LXD ")
        return isIncusCommand && names.count > 1 && !names.contains(defaultName)
    }

    private static func describe(_ name: String) -> JSON {
        var project = Body<ProjectFields>()
        project.name = name
        project.description = ""
        project.config = [:]
        project.usedBy = []
        return project.json
    }
}
