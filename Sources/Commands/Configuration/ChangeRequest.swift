import Bodies
import HTTP
import HTTPTypes
import JOSE

/// One API request of a planned change. The rehearsal and the real run send the same requests.
struct ChangeRequest: Sendable {
    let method: HTTPRequest.Method
    let path: String
    var body: JSONObject?

    var rehearsalStep: JSON {
        var step = Body<RehearsalStepFields>()
        step.method = method.rawValue
        step.target = path
        step.body = body
        return step.json
    }

    /// A new issuer gets its rules in a second request. Every other change is one request.
    static func all(for change: PlannedChange) -> [ChangeRequest] {
        switch change {
        case .settings(_, let new): return [ChangeRequest(method: .patch, path: ConfigCommand.path, body: new)]
        case .update(let old, let new): return [update(old, to: new)]
        case .remove(let entry): return [ChangeRequest(method: .delete, path: entry.path)]
        case .create(let entry):
            guard !entry.rules.isEmpty else { return [creation(of: entry)] }
            var withoutRules: ConfigurationEntry = entry
            withoutRules.values["rules"] = .array([])
            return [creation(of: entry), update(withoutRules, to: entry)]
        }
    }

    /// Omits an issuer's rules, and every field with its default value except `type`.
    static func creation(of entry: ConfigurationEntry) -> ChangeRequest {
        var body: JSONObject =
            ConfigurationText.withoutDefaults(entry.values, entry.kind.fields).objectValue ?? JSONObject()
        body["type"] = entry.values["type"]
        body["rules"] = nil
        return ChangeRequest(method: .post, path: entry.kind.path, body: body)
    }

    /// Sends the fields that differ. For an issuer, some fields must be sent together.
    static func update(_ old: ConfigurationEntry, to new: ConfigurationEntry) -> ChangeRequest {
        var body = JSONObject(uniqueMembers: new.values.members.filter { old.values[$0.name] != $0.value })
        guard new.kind == .issuers else { return ChangeRequest(method: .patch, path: old.path, body: body) }
        // The API would remove the previous client ID from the audiences.
        if body["client_id"] != nil { body["audiences"] = new.values["audiences"] }
        // A null `keys` means that the file no longer has static keys for this issuer.
        if body["keys"] == .null {
            // Any keys_url, even an empty one, makes the cluster fetch the keys again.
            body["keys"] = nil
            body["keys_url"] = new.values["keys_url"]
            body["refresh_seconds"] = new.values["refresh_seconds"]
        } else if body["keys"] != nil {
            body["keys_url"] = nil
        }
        if body["rules"] != nil { body["rules"] = .array(new.rules.map { requestForm(of: $0, in: old) }) }
        return ChangeRequest(method: .patch, path: old.path, body: body)
    }

    /// An unchanged rule is sent as the cluster stores it. With its lists in another order it would count as changed.
    private static func requestForm(of rule: JSON, in issuer: ConfigurationEntry) -> JSON {
        let unchanged = zip(issuer.rules, issuer.storedRules).first { canonical, _ in canonical == rule }
        let stored = unchanged.map { _, stored in stored }
        return stored ?? rule
    }
}

extension ConfigurationEntry {
    /// The path of the resource in the API.
    var path: String { "\(kind.path)/\(PercentEncoding.encode(id))" }
}
