internal import HashTreeCollections
package import TrustStore

/// Reads a text as a verified address. It stands for the person who has it, and for the subject that equals it, because
/// people often give their own tokens that subject.
package struct PersonAddress: Sendable {
    /// Several if the address was reused, or if one person signs in at several issuers.
    package let people: [PersonRecord]
    private let text: String
    private let state: TrustState
    private let roles: [RoleRecord]?

    /// - Parameter roles: They limit the subjects that the caller can find. Nil for a caller that may see all.
    package init(_ text: String, in state: TrustState, roles: [RoleRecord]? = nil) {
        self.text = text
        self.state = state
        self.roles = roles
        people = state.people(withAddress: text).filter { Self.isVisible($0.subject, to: roles) }
    }

    /// The subjects that equal the address in any letter case: as given, as providers write it, in lower case, and as stored
    /// tokens and suspensions have it. It reads all of those, so do not call it on the event loop.
    package var spellings: [String] {
        let address: String = text.lowercased()
        func isSpelling(_ subject: String) -> Bool {
            subject.utf8.count == address.utf8.count && subject.lowercased() == address
        }
        var subjects: Set<String> = Set([text, address] + people.compactMap(\.email))
        subjects.formUnion(state.namedTokens.values.lazy.map(\.subject).filter(isSpelling))
        subjects.formUnion(state.suspensions.values.lazy.map(\.subject).filter(isSpelling))
        return subjects.filter { Self.isVisible($0, to: roles) }.sorted()
    }

    /// What to tell a user whose text has matched nothing. Nil unless it could be the address of a person who signs in.
    package var adviceIfUnknown: String? {
        let isPrefixedSubject: Bool = text.contains(":")
        let hasSignIn: Bool = state.issuers.values.contains { $0.clientID != nil }
        guard text.contains("@"), !isPrefixedSubject, hasSignIn else { return nil }
        let cause: String =
            state.supports(.people)
            ? "No one who has signed in has this verified address."
            : "The cluster records addresses only from feature level 9."
        return cause + " Look for the person's subject in `credence audit list`."
    }

    private static func isVisible(_ subject: String, to roles: [RoleRecord]?) -> Bool {
        roles?.contains { RolePattern.matches(subject, anyOf: $0.limits.subjects) } ?? true
    }
}
