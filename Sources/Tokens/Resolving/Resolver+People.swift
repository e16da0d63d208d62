internal import HashTreeCollections
package import TrustStore

/// Identifies people by their verified addresses.
extension Resolver {
    package static let unknownAddress: String =
        "No one who has signed in has this verified address. Look for the person's subject in `credence audit list` or on the console's People page."

    /// Whether the text could be the address of a person who signs in to this cluster.
    package static func mayBeAddress(_ text: String, in state: TrustState) -> Bool {
        let isPrefixedSubject: Bool = text.contains(":")
        return text.contains("@") && !isPrefixedSubject && state.issuers.values.contains { $0.clientID != nil }
    }

    /// The owners that the caller may see.
    func people(withAddress text: String) -> [Match] {
        view.state.people(withAddress: text).filter { isVisible($0.subject) }.map {
            Match(kind: .owner, id: $0.subject, name: $0.email ?? text, way: .address)
        }
    }
}
