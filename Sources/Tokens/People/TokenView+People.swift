internal import HashTreeCollections
internal import JOSE
internal import Raft
package import TrustStore

/// A JWT acts as the people who create it if it has no name, or if its subject is their address. No list shows which of the
/// unnamed ones are a person's own, so their suspension covers all of them.
extension TokenView {
    /// The value of `MintRequest.people` for a token that this caller creates.
    package func people(behind request: MintRequest, createdWith caller: VerifiedToken) -> [String] {
        let digests: [String] = people(actingThrough: caller)
        guard request.name != nil else { return digests }
        return state.people(withAddress: request.subject).map { Principal.digest(of: $0.subject) }
            .filter(digests.contains)
    }

    /// The people as whom an unnamed token acts if this token creates it. There are several if one person issued a token
    /// with the subject or the address of another.
    package func people(actingThrough token: VerifiedToken) -> [String] {
        guard state.supports(.people) else { return [] }
        if token.issuerRevocationName != nil { return [Principal.digest(of: token.subject)] }
        var names: [String] = [token.subject]
        // An unnamed admin token from before `Feature.people` has no claim, but its record names its creator.
        if let record: NamedTokenRecord = state.namedTokens[token.tokenID], Self.isUnnamed(record) {
            names.append(record.createdBy)
        }
        let digests: [String] = names.filter(state.mayBePerson).map { Principal.digest(of: $0) }
        return Set(token.lineage.people + digests).sorted()
    }

    /// The change that suspends a subject. For a person, it also covers the tokens that act as them.
    ///
    /// - Parameter isByRole: An address without a sign-in may be a service, whose tokens are outside the role's subjects.
    package func suspending(_ subject: String, reason: String?, isByRole: Bool = false) -> SuspendSubject {
        let isUnknownAddress: Bool =
            state.issuer(ofPrefixedSubject: subject) == nil && state.people(withAddress: subject).isEmpty
        guard isPerson(subject), !(isByRole && isUnknownAddress) else { return SuspendSubject(subject, reason: reason) }
        let person: String = Principal.digest(of: subject)
        return SuspendSubject(subject, reason: reason, person: person, aliases: aliases(of: person))
    }

    /// The suspension of the token's subject, or of a person as whom it acts.
    func suspension(of token: VerifiedToken) -> SuspensionRecord? {
        if let record: SuspensionRecord = state.suspensions[token.subjectRevocationName] { return record }
        for person in possiblePeople(of: token) {
            guard let record: SuspensionRecord = state.suspension(ofPerson: person) else { continue }
            if acts(token, asPossiblePerson: person, aliases: record.aliases) { return record }
        }
        return nil
    }

    /// Whether a suspension of this subject covers the token.
    package func token(_ token: VerifiedToken, actsAs subject: String) -> Bool {
        if token.subject.hasSameBytes(as: subject) { return true }
        let person: String = Principal.digest(of: subject)
        guard isPerson(subject), possiblePeople(of: token).contains(person) else { return false }
        let aliases: [String] = state.suspension(of: subject)?.aliases ?? aliases(of: person)
        return acts(token, asPossiblePerson: person, aliases: aliases)
    }

    private func isPerson(_ subject: String) -> Bool {
        state.supports(.people) && (state.mayBePerson(subject) || state.person(subject) != nil)
    }

    /// The principals as whom the token may act. A token from before `Feature.people` has no claim for them, but has a trace.
    private func possiblePeople(of token: VerifiedToken) -> [String] {
        guard !token.isAPIKey else { return [] }
        return token.lineage.people + token.trace.steps.prefix(1).map(\.principal)
    }

    private func acts(_ token: VerifiedToken, asPossiblePerson person: String, aliases: [String]) -> Bool {
        if token.lineage.people.contains(person) { return true }
        let isUnnamed: Bool = state.namedTokens[token.tokenID].map(Self.isUnnamed) ?? true
        return isUnnamed && token.trace.steps.dropFirst().allSatisfy { aliases.contains($0.principal) }
    }

    /// See `SuspensionRecord.aliases`. A trace has only subjects, so a subject is left out if the person also gave it to a
    /// named token that can create others.
    private func aliases(of person: String) -> [String] {
        func isOfPerson(_ record: NamedTokenRecord) -> Bool { record.trace.steps.first?.principal == person }
        func isOfService(_ record: NamedTokenRecord) -> Bool {
            record.mayIssueTokens && isOfPerson(record) && !Self.isUnnamed(record)
        }
        let records: [NamedTokenRecord] = state.administratorTokens.filter {
            isOfPerson($0) && Self.needsAlias($0, of: person)
        }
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
            $0.trace.steps.first?.principal == person && Self.needsAlias($0, of: person)
                && state.revocation(covering: $0.trace) == nil
                && $0.trace.steps.dropFirst().allSatisfy { suspension.aliases.contains($0.principal) }
        }.map(\.subject)
        return Set(subjects).filter { !suspension.aliases.contains(Principal.digest(of: $0)) }.sorted()
    }

    /// The last second in which the subject can have issued tokens that act as a person, but that its suspension cannot
    /// recognize. Nil if all of those have ended.
    func unattributedTokensIssuedUntil(by subject: String, at now: Int64) -> Int64? {
        guard let person: String = state.suspension(of: subject)?.person, let until: Int64 = state.unattributedUntil,
            mayHaveValidTokens(issuedUntil: until, at: now)
        else { return nil }
        // A revocation that covers the earliest possible descendant of the person covers all of them.
        var earliestDescendant = IssuanceTrace()
        earliestDescendant.add(IssuanceTrace.Step(principal: person, index: .zero, seconds: 0))
        return state.revocation(covering: earliestDescendant) == nil ? until : nil
    }

    /// False for a session, and for a token that names the person in the claim that it passes on.
    private static func needsAlias(_ record: NamedTokenRecord, of person: String) -> Bool {
        guard isUnnamed(record), Principal.digest(of: record.subject) != person else { return false }
        let claims: JSONObject? = record.originClaims.flatMap { try? JSON(parsing: $0) }?.objectValue
        return !TokenLineage(ofNodeToken: claims ?? [:]).people.contains(person)
    }

    /// An admin token is always stored, and gets a default name if it has none.
    private static func isUnnamed(_ record: NamedTokenRecord) -> Bool { record.name == MintRequest.administratorName }
}
