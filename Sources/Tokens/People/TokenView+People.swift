internal import HashTreeCollections
package import TrustStore

/// A JWT acts as the person who creates it if it has no name, or if its subject is their address. No list shows which of
/// the unnamed ones are the person's own, so their suspension covers all of them.
extension TokenView {
    /// The value of `MintRequest.person` for a token that this caller creates.
    package func person(behind request: MintRequest, createdWith caller: VerifiedToken) -> String? {
        let signedIn: PersonRecord? = caller.issuerRevocationName == nil ? nil : state.person(caller.subject)
        guard let digest: String = signedIn.map({ Principal.digest(of: $0.subject) }) ?? caller.lineage.person else {
            return nil
        }
        let hasOwnAddress: Bool = state.people(withAddress: request.subject).contains {
            Principal.digest(of: $0.subject) == digest
        }
        return request.name == nil || hasOwnAddress ? digest : nil
    }

    /// The change that suspends a subject. For an issuer's user, it also covers the tokens that act as them.
    package func suspending(_ subject: String, reason: String?) -> SuspendSubject {
        let isUser: Bool = state.issuer(ofPrefixedSubject: subject) != nil || state.person(subject) != nil
        return SuspendSubject(
            subject, reason: reason, person: isUser && state.supports(.people) ? Principal.digest(of: subject) : nil)
    }

    /// The suspension of the token's subject, or of the person as whom it acts.
    func suspension(of token: VerifiedToken) -> SuspensionRecord? {
        state.suspensions[token.subjectRevocationName] ?? token.lineage.person.flatMap(state.suspension(ofPerson:))
    }
}
