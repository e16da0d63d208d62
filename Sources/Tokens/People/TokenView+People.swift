internal import HashTreeCollections
internal import JOSE
internal import Raft
package import TrustStore

/// A JWT acts as the issuer's user who creates it if it has no name, or if its subject is their address. No list shows which
/// of the unnamed ones are the user's own, so their suspension covers all of them.
extension TokenView {
    /// The value of `MintRequest.person` for a token that this caller creates.
    package func person(behind request: MintRequest, createdWith caller: VerifiedToken) -> String? {
        guard let digest: String = person(actingThrough: caller) else { return nil }
        let hasOwnAddress: Bool = state.people(withAddress: request.subject).contains {
            Principal.digest(of: $0.subject) == digest
        }
        return request.name == nil || hasOwnAddress ? digest : nil
    }

    /// The person as whom an unnamed token acts if this token creates it.
    package func person(actingThrough token: VerifiedToken) -> String? {
        guard state.supports(.people) else { return nil }
        if token.issuerRevocationName != nil { return Principal.digest(of: token.subject) }
        if let digest: String = token.lineage.person { return digest }
        if isEarlierTokenOfUser(token) { return origin(of: token) }
        // Someone else may have issued a token with the user's subject.
        return state.issuer(ofPrefixedSubject: token.subject) == nil ? nil : Principal.digest(of: token.subject)
    }

    /// An unnamed admin token from before `Feature.people` has no claim, but its record names its creator.
    private func isEarlierTokenOfUser(_ token: VerifiedToken) -> Bool {
        guard token.trace.steps.count == 1, let record: NamedTokenRecord = state.namedTokens[token.tokenID] else {
            return false
        }
        return Self.isUnnamed(record) && state.issuer(ofPrefixedSubject: record.createdBy) != nil
    }

    /// The change that suspends a subject. For an issuer's user, it also covers the tokens that act as them.
    package func suspending(_ subject: String, reason: String?) -> SuspendSubject {
        let isUser: Bool = state.issuer(ofPrefixedSubject: subject) != nil || state.person(subject) != nil
        guard isUser, state.supports(.people) else { return SuspendSubject(subject, reason: reason) }
        let person: String = Principal.digest(of: subject)
        return SuspendSubject(subject, reason: reason, person: person, aliases: aliases(of: person))
    }

    /// The suspension of the token's subject, or of the person as whom it acts.
    func suspension(of token: VerifiedToken) -> SuspensionRecord? {
        if let record: SuspensionRecord = state.suspensions[token.subjectRevocationName] { return record }
        guard let record: SuspensionRecord = origin(of: token).flatMap(state.suspension(ofPerson:)) else { return nil }
        return actsAsOrigin(token, aliases: record.aliases) ? record : nil
    }

    /// Whether a suspension of this subject covers the token.
    package func token(_ token: VerifiedToken, actsAs subject: String) -> Bool {
        if token.subject.hasSameBytes(as: subject) { return true }
        let isUser: Bool = state.supports(.people) && state.issuer(ofPrefixedSubject: subject) != nil
        guard isUser, let person: String = origin(of: token), person == Principal.digest(of: subject) else {
            return false
        }
        return actsAsOrigin(token, aliases: state.suspension(of: subject)?.aliases ?? aliases(of: person))
    }

    /// The principal as whom the token may act. A token from before `Feature.people` has no claim for it, but has a trace.
    private func origin(of token: VerifiedToken) -> String? {
        token.isAPIKey ? nil : token.lineage.person ?? token.trace.steps.first?.principal
    }

    private func actsAsOrigin(_ token: VerifiedToken, aliases: [String]) -> Bool {
        guard token.lineage.person == nil else { return true }
        let isUnnamed: Bool = state.namedTokens[token.tokenID].map(Self.isUnnamed) ?? true
        return isUnnamed && token.trace.steps.dropFirst().allSatisfy { aliases.contains($0.principal) }
    }

    /// See `SuspensionRecord.aliases`. A trace has only subjects, so a subject is left out if the person also gave it to a
    /// named token that can create others.
    private func aliases(of person: String) -> [String] {
        func isOfPerson(_ record: NamedTokenRecord) -> Bool { record.trace.steps.first?.principal == person }
        func isOfService(_ record: NamedTokenRecord) -> Bool {
            let createsTokens: Bool = record.scopes.contains {
                $0 == ScopeSet.administration || RoleScope.name(in: $0) != nil
            }
            return createsTokens && isOfPerson(record) && !Self.isUnnamed(record)
        }
        let records: [NamedTokenRecord] = state.administratorTokens.filter { isOfPerson($0) && Self.isUnnamed($0) }
        var aliases: Set<String> = []
        for record in records.sorted(by: { $0.trace.steps.count < $1.trace.steps.count }) {
            let alias: String = Principal.digest(of: record.subject)
            let actsAsPerson: Bool = record.trace.steps.dropFirst().allSatisfy { aliases.contains($0.principal) }
            guard actsAsPerson, !aliases.contains(alias), aliases.count < SuspensionRecord.aliasesMax else { continue }
            if !state.tokens(ofSubject: record.subject).contains(where: isOfService) { aliases.insert(alias) }
        }
        return aliases.sorted()
    }

    /// The subjects of a suspended person's unnamed admin tokens that are not among the aliases. Earlier tokens that those
    /// created work until the person's descendants are revoked.
    func omittedAliases(of suspension: SuspensionRecord) -> [String] {
        guard let person: String = suspension.person else { return [] }
        let subjects: [String] = state.administratorTokens.filter {
            $0.trace.steps.first?.principal == person && Self.isUnnamed($0)
                && state.revocation(covering: $0.trace) == nil
                && $0.trace.steps.dropFirst().allSatisfy { suspension.aliases.contains($0.principal) }
        }.map(\.subject)
        return Set(subjects).filter { !suspension.aliases.contains(Principal.digest(of: $0)) }.sorted()
    }

    /// The last second in which a suspended administrator can have issued a token that acts as them, but is no longer stored.
    /// The suspension cannot recognize what such a token created. Nil if all of that has ended.
    func unattributedTokensIssuedUntil(by suspension: SuspensionRecord, of subject: String, at now: Int64) -> Int64? {
        let mayAdminister: Bool = state.person(subject)?.scopes.contains(ScopeSet.administration) ?? true
        guard mayAdminister, let person: String = suspension.person, let until: Int64 = state.unattributedUntil,
            mayHaveValidTokens(issuedUntil: until, at: now)
        else { return nil }
        // A revocation that covers the earliest possible descendant of the person covers all of them.
        var earliestDescendant = IssuanceTrace()
        earliestDescendant.add(IssuanceTrace.Step(principal: person, index: .zero, seconds: 0))
        return state.revocation(covering: earliestDescendant) == nil ? until : nil
    }

    /// An admin token is always stored, and gets a default name if it has none.
    private static func isUnnamed(_ record: NamedTokenRecord) -> Bool { record.name == MintRequest.administratorName }
}
