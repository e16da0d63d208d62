import Tokens
import TrustStore

extension PersonAddress {
    /// Nil if no one has the address. Throws the choices if several people have it.
    func onlyPerson() throws(Problem) -> PersonRecord? {
        guard people.count > 1 else { return people.first }
        throw .conflict(
            "several people have this address; pass one of these subjects: \(people.map(\.subject).joined(separator: ", "))"
        )
    }
}
