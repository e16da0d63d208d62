package import JOSE

/// What the CLI found at a member's address. No member can report this, because it depends on the caller's network.
package struct DirectQuery: Sendable {
    package enum Result: Sendable {
        /// The member itself returned its status.
        case status(JSON)
        /// The member itself responded. The caller cannot create the token that is needed to get its status.
        case identified
        /// Another member or another server responded. The text says which.
        case otherResponder(String)
        /// The request for the status failed.
        case failed(reason: String)
        /// The caller cannot create a token, and could not identify the member without one.
        case inconclusive(reason: String)
    }

    package let name: String
    package let result: Result

    package init(name: String, result: Result) {
        self.name = name
        self.result = result
    }

    /// Why the member was not found at its address. Nil if it was.
    var problem: String? {
        switch result {
        case .status, .identified: nil
        case .otherResponder(let text), .failed(let text), .inconclusive(let text): text
        }
    }

    /// Adds the links that members of 0.1.0 do not report to a status.
    package static func completing(_ status: JSON, with queries: [DirectQuery]) -> JSON {
        guard var completed: JSONObject = status.objectValue else { return status }
        let members: [JSON] = ListedMember.all(in: status).map { member in
            guard member.hears == nil, var entry: JSONObject = member.json.objectValue,
                case .status(let own)? = queries.first(where: { $0.name == member.name })?.result
            else { return member.json }
            let linked: [ListedMember] = ListedMember.all(in: own).filter { $0.isLinked && $0.name != member.name }
            entry["hears"] = .strings(linked.map(\.label))
            return .object(entry)
        }
        completed["members"] = .array(members)
        return .object(completed)
    }
}
