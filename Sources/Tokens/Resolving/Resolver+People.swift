internal import TrustStore

/// Identifies people by their verified addresses.
extension Resolver {
    func people(withAddress text: String) -> [Match] {
        PersonAddress(text, in: view.state, roles: roles).people.map {
            Match(kind: .owner, id: $0.subject, name: $0.email ?? text, way: .address)
        }
    }

    /// The person with this address, and the subjects that equal it. They are all meant together.
    ///
    /// - Returns: Nil unless exactly one person has the address, and the text identifies nothing but owners.
    func ownersOfAddress(_ text: String, among found: [Match]) -> [Match]? {
        let address = PersonAddress(text, in: view.state, roles: roles)
        let isOfAddress: Bool = found.allSatisfy { $0.kind == .owner && $0.way != .subjectWithoutIssuer }
        guard address.people.count == 1, isOfAddress else { return nil }
        let spellings: [Match] = address.spellings.map { Match(kind: .owner, id: $0, name: $0, way: .name) }
        return (found.filter { $0.way == .address } + spellings).map { match in
            var joint: Match = match
            joint.isJoint = true
            return joint
        }
    }
}
