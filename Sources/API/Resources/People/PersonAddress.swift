import Tokens
import TrustStore

/// A text that is either a subject or a person's verified address.
struct PersonAddress {
    private let text: String
    private let state: TrustState
    private let people: [PersonRecord]

    /// - Parameter roles: They limit which people the caller can find. Nil for a caller that may see all.
    init(_ text: String, in state: TrustState, roles: [RoleRecord]?) {
        self.text = text
        self.state = state
        people = state.people(withAddress: text).filter { person in
            roles?.contains { RolePattern.matches(person.subject, anyOf: $0.limits.subjects) } ?? true
        }
    }

    /// The subject of the only person with this address, or else the text. Throws if several people have the address.
    func subject() throws(Problem) -> String {
        guard people.count <= 1 else { throw ambiguity }
        return people.first?.subject ?? text
    }

    /// Also throws if the text is the subject of tokens that the person's suspension would not cover.
    ///
    /// - Parameter isLiteral: Whether the caller asked to take the text as a subject.
    func subjectToSuspend(isLiteral: Bool) throws(Problem) -> String {
        guard !people.isEmpty else { return text }
        let isOtherSubject: Bool =
            state.suspension(of: text) != nil
            || state.tokens(ofSubject: text).contains { $0.createdBy != people[0].subject }
        switch (isLiteral, isOtherSubject) {
        case (true, true): return text
        case (false, false): return try subject()
        case (true, false): throw ambiguity
        case (false, true):
            throw .conflict("\(ambiguity.message). It is also the subject of other tokens; for those, add --unseen")
        }
    }

    private var ambiguity: Problem {
        .conflict(
            "this address belongs to \(people.map(\.subject).joined(separator: " and to ")); pass the subject instead")
    }
}
