import HTTP
import HTTPTypes
import JOSE

/// Carries out planned changes through the API.
///
/// Before it changes a resource, it reads the resource again and compares it with what the plan was made from. The write then carries the ETag
/// of that read, so the cluster rejects it if another caller changed the resource in between.
struct ChangeSender {
    let remote: Remote
    let now: Int64

    private struct TaggedResource {
        let json: JSON
        let entityTag: String
    }

    private static let conflict: CommandFailure = .refused("somebody else changed it after the plan was made")
    /// A CA certificate takes these over when the same plan removes another certificate of that CA.
    private static let inheritedFields: [String] = ["crl_url", "crl_refresh_seconds", "crl_ca"]

    /// Returns the member's response. For a new client, it contains the secret.
    func send(_ change: PlannedChange) async throws(CommandFailure) -> JSON {
        switch change {
        case .settings(let old, let new):
            let current = try await read(ConfigCommand.path)
            guard old.members.allSatisfy({ current.json[$0.name] == $0.value }) else { throw Self.conflict }
            return try await write(
                ChangeRequest(method: .patch, path: ConfigCommand.path, body: new), ifMatch: current.entityTag)
        case .create(let entry): return try await create(entry)
        case .update(let old, let new): return try await update(old, to: new)
        case .remove(let entry):
            let ignored: [String] = entry.kind == .authorities ? Self.inheritedFields : []
            return try await write(
                ChangeRequest(method: .delete, path: entry.path),
                ifMatch: try await tag(ofUnchanged: entry, ignoring: ignored))
        }
    }

    private func create(_ entry: ConfigurationEntry) async throws(CommandFailure) -> JSON {
        let request: ChangeRequest = .creation(of: entry)
        let result: JSON = try await remote.call(request.method, request.path, body: request.body)
        // Only an issuer has rules, and a new issuer gets them in a second request.
        guard !entry.rules.isEmpty else { return result }
        return try await update(ClusterConfiguration.entry(.issuers, result, now: now), to: entry)
    }

    private func update(_ old: ConfigurationEntry, to new: ConfigurationEntry) async throws(CommandFailure) -> JSON {
        try await write(.update(old, to: new), ifMatch: try await tag(ofUnchanged: old))
    }

    /// Reads the resource again and returns its ETag. Throws if it has changed since the plan was made.
    private func tag(ofUnchanged entry: ConfigurationEntry, ignoring ignored: [String] = [])
        async throws(CommandFailure) -> String
    {
        let resource = try await read(entry.path)
        let current: ConfigurationEntry = ClusterConfiguration.entry(entry.kind, resource.json, now: now)
        var actual: JSONObject = current.values
        var expected: JSONObject = entry.values
        for field in ignored {
            actual[field] = nil
            expected[field] = nil
        }
        guard actual == expected, current.unmanagedReason == nil else { throw Self.conflict }
        return resource.entityTag
    }

    private func read(_ target: String) async throws(CommandFailure) -> TaggedResource {
        let request = ClientRequest(
            method: .get, target: target + "?consistency=linearizable", body: .none)
        let response: ClientResponse = try await remote.send(request)
        let resource: JSON = try remote.metadata(of: response)
        guard let tag = response.fields[.eTag] else {
            throw .refused("the response has no ETag; upgrade the member, and check that no proxy removes the header")
        }
        return TaggedResource(json: resource, entityTag: tag)
    }

    private func write(_ request: ChangeRequest, ifMatch tag: String) async throws(CommandFailure) -> JSON {
        var fields: HTTPFields = [.ifMatch: tag]
        var content = ClientRequest.Body.none
        if let body = request.body {
            fields[.contentType] = "application/json"
            content = .bytes(JSON.object(body).encoded())
        }
        let response: ClientResponse = try await remote.send(
            ClientRequest(method: request.method, target: request.path, fields: fields, body: content))
        guard response.status != .preconditionFailed else { throw Self.conflict }
        return try remote.metadata(of: response)
    }
}
