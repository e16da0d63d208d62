package import Bodies
import JOSE

extension Remote {
    package func get<Response>(_ target: String, as response: Response.Type) async throws(CommandFailure) -> Body<
        Response
    > {
        try await get(target).decoded(as: response)
    }

    /// A list that the member sends in one response.
    func getAll<Item>(_ target: String, of item: Item.Type) async throws(CommandFailure) -> [Body<Item>] {
        try await get(target).decodedList(of: item)
    }

    /// A list that comes in pages. `id` is the field with which the next page is requested.
    package func list<Item>(_ target: String, by id: KeyPath<Item, Field<String>>) async throws(CommandFailure)
        -> [Body<Item>]
    {
        try await list(target, id: Body.name(of: id)).decodedList(of: Item.self)
    }

    func server(linearizable: Bool = false) async throws(CommandFailure) -> Body<ServerFields> {
        try await get(linearizable ? "/1.0?consistency=linearizable" : "/1.0", as: ServerFields.self)
    }

    package func status() async throws(CommandFailure) -> Body<ClusterStatusFields> {
        try await get("/1.0/cluster/status", as: ClusterStatusFields.self)
    }

    /// Returns the cluster's time, and when each member last reported the use of credentials.
    func clusterTime() async throws(CommandFailure) -> Body<ClusterTimeFields> {
        try await get("/1.0/cluster/time", as: ClusterTimeFields.self)
    }

    /// The join tokens and enrollment tokens that can still be used.
    func operations() async throws(CommandFailure) -> [Body<OperationFields>] {
        let running: JSON? = try await get("/1.0/operations?recursion=1", as: OperationsByStatusFields.self).running
        return try running?.decodedList(of: OperationFields.self) ?? []
    }
}

extension JSON {
    func decoded<Response>(as response: Response.Type) throws(CommandFailure) -> Body<Response> {
        do throws(JSONFieldError) {
            return try Body(response: self)
        } catch {
            throw .unexpectedResponse(error.message)
        }
    }

    func decodedList<Item>(of item: Item.Type) throws(CommandFailure) -> [Body<Item>] {
        guard let elements = arrayValue else { throw .unexpectedResponse("it is not a list") }
        return try elements.map { (element) throws(CommandFailure) in try element.decoded(as: item) }
    }
}

extension CommandFailure {
    fileprivate static func unexpectedResponse(_ flaw: String) -> CommandFailure {
        .refused("cannot read the member's response: \(flaw); check that the CLI and the member run the same version")
    }
}
