import HTTP
import HTTPTypes
import JOSE

/// Carries out planned changes through the API.
///
/// Before it changes a resource, it reads the resource again and compares it with what the plan was made from. The write then carries the ETag
/// of that read, so the cluster rejects it if somebody else changed the resource in between.
struct ChangeSender {
    let remote: Remote
    let now: Int64

    private static let conflict: CommandFailure = .refused("somebody else changed it after the plan was made")

    /// Returns the result of a creation, which for a client contains its secret.
    func send(_ change: PlannedChange) async throws(CommandFailure) -> JSON {
        switch change {
        case .settings(let old, let new):
            let (current, tag) = try await read(ConfigCommand.path)
            guard old.members.allSatisfy({ current[$0.name] == $0.value }) else { throw Self.conflict }
            return try await write(.patch, ConfigCommand.path, new, ifMatch: tag)
        case .create(let entry): return try await create(entry)
        case .update(let old, let new): return try await update(old, to: new)
        case .remove(let entry):
            return try await write(.delete, target(entry), nil, ifMatch: try await tag(ofUnchanged: entry))
        }
    }

    private func create(_ entry: ConfigurationEntry) async throws(CommandFailure) -> JSON {
        var body: JSONObject =
            ConfigurationText.withoutDefaults(entry.values, entry.kind.fields).objectValue ?? JSONObject()
        body["type"] = entry.values["type"]
        body["rules"] = nil
        let result: JSON = try await remote.post(entry.kind.path, body)
        guard !entry.rules.isEmpty else { return result }
        return try await update(ClusterConfiguration.entry(.issuers, result, now: now), to: entry)
    }

    private func update(_ old: ConfigurationEntry, to new: ConfigurationEntry) async throws(CommandFailure) -> JSON {
        try await write(.patch, target(old), Self.patch(from: old, to: new), ifMatch: try await tag(ofUnchanged: old))
    }

    /// The body that changes one entry into the other.
    static func patch(from old: ConfigurationEntry, to new: ConfigurationEntry) -> JSONObject {
        var body = JSONObject(uniqueMembers: new.values.members.filter { old.values[$0.name] != $0.value })
        guard new.kind == .issuers else { return body }
        // The API would remove the previous client ID from the audiences.
        if body["client_id"] != nil { body["audiences"] = new.values["audiences"] }
        if body["keys"] == .null {
            // Any keys_url, even an empty one, makes the cluster fetch the keys again.
            body["keys"] = nil
            body["keys_url"] = new.values["keys_url"]
            body["refresh_seconds"] = new.values["refresh_seconds"]
        } else if body["keys"] != nil {
            body["keys_url"] = nil
        }
        return body
    }

    private func target(_ entry: ConfigurationEntry) -> String {
        "\(entry.kind.path)/\(PercentEncoding.encode(entry.id))"
    }

    private func tag(ofUnchanged entry: ConfigurationEntry) async throws(CommandFailure) -> String {
        let (resource, tag) = try await read(target(entry))
        let current: ConfigurationEntry = ClusterConfiguration.entry(entry.kind, resource, now: now)
        guard current.values == entry.values, current.unmanagedReason == nil else { throw Self.conflict }
        return tag
    }

    private func read(_ target: String) async throws(CommandFailure) -> (JSON, String) {
        let request = ClientRequest(
            method: .get, target: target + "?consistency=linearizable", fields: [.userAgent: "credence"], body: .none)
        let response: ClientResponse = try await remote.send(request)
        let resource: JSON = try remote.metadata(of: response)
        guard let tag = response.fields[.eTag] else {
            throw .refused("the response has no ETag; upgrade the member, and check that no proxy removes the header")
        }
        return (resource, tag)
    }

    private func write(_ method: HTTPRequest.Method, _ target: String, _ body: JSONObject?, ifMatch tag: String)
        async throws(CommandFailure) -> JSON
    {
        var fields: HTTPFields = [.userAgent: "credence", .ifMatch: tag]
        if body != nil { fields[.contentType] = "application/json" }
        let content: ClientRequest.Body = body.map { .bytes(JSON.object($0).encoded()) } ?? .none
        let response: ClientResponse = try await remote.send(
            ClientRequest(method: method, target: target, fields: fields, body: content))
        guard response.status != .preconditionFailed else { throw Self.conflict }
        return try remote.metadata(of: response)
    }
}
