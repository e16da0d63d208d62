internal import HashTreeCollections
internal import JOSE
package import TrustStore

/// A JWT acts as the issuer's user who creates it if it has no name, or if its subject is their address. No list shows which
/// of the unnamed ones are the user's own, so their suspension covers all of them.
extension TokenView {
    /// The value of `MintRequest.person` for a token that this caller creates.
    package func person(behind request: MintRequest, createdWith caller: VerifiedToken) -> String? {
        guard state.supports(.people), let digest: String = person(actingThrough: caller) else { return nil }
        let hasOwnAddress: Bool = state.people(withAddress: request.subject).contains {
            Principal.digest(of: $0.subject) == digest
        }
        return request.name == nil || hasOwnAddress ? digest : nil
    }

    private func person(actingThrough token: VerifiedToken) -> String? {
        if token.issuerRevocationName != nil { return Principal.digest(of: token.subject) }
        if let digest: String = token.lineage.person { return digest }
        // An unnamed admin token from before `Feature.people` has no claim, but its record names its creator.
        guard let record: NamedTokenRecord = state.namedTokens[token.tokenID], actsAsCreator(token),
            state.issuer(ofPrefixedSubject: record.createdBy) != nil
        else { return nil }
        return creator(of: token)
    }

    /// The change that suspends a subject. For an issuer's user, it also covers the tokens that act as them.
    package func suspending(_ subject: String, reason: String?) -> SuspendSubject {
        let isUser: Bool = state.issuer(ofPrefixedSubject: subject) != nil || state.person(subject) != nil
        return SuspendSubject(
            subject, reason: reason, person: isUser && state.supports(.people) ? Principal.digest(of: subject) : nil)
    }

    /// The suspension of the token's subject, or of the person as whom it acts.
    func suspension(of token: VerifiedToken) -> SuspensionRecord? {
        if let record: SuspensionRecord = state.suspensions[token.subjectRevocationName] { return record }
        guard let record: SuspensionRecord = creator(of: token).flatMap(state.suspension(ofPerson:)) else { return nil }
        return actsAsCreator(token) ? record : nil
    }

    /// Whether a suspension of this subject covers the token.
    package func token(_ token: VerifiedToken, actsAs subject: String) -> Bool {
        if token.subject.hasSameBytes(as: subject) { return true }
        let isUser: Bool = state.supports(.people) && state.issuer(ofPrefixedSubject: subject) != nil
        return isUser && creator(of: token) == Principal.digest(of: subject) && actsAsCreator(token)
    }

    /// A token from before `Feature.people` has no claim for this, but its trace shows who created it directly.
    private func creator(of token: VerifiedToken) -> String? {
        guard !token.isAPIKey else { return nil }
        return token.lineage.person ?? (token.trace.steps.count == 1 ? token.trace.steps[0].principal : nil)
    }

    private func actsAsCreator(_ token: VerifiedToken) -> Bool {
        guard token.lineage.person == nil, let record: NamedTokenRecord = state.namedTokens[token.tokenID] else {
            return true
        }
        return record.name == MintRequest.administratorName
    }
}
