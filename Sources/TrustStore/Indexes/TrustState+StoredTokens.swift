// The lists that the indexes of stored tokens provide. The sequences are lazy.

extension TrustState {
    /// Stored tokens, sorted by creation time and then by ID.
    package func tokensByCreation(
        after last: NamedTokenRecord? = nil, newestFirst: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        namedTokens.records(.creation, after: last, isDescending: newestFirst)
    }

    /// Continues `tokensByCreation` after a token that may have been deleted since.
    package func tokensByCreation(afterID id: String, createdAt: Int64) -> AnySequence<NamedTokenRecord> {
        var last = NamedTokenRecord(createdAt: createdAt)
        last.token.id = id
        return tokensByCreation(after: last)
    }

    /// Stored tokens that expire at or after `time`, sorted by expiry time and then by ID. Keys without an expiry are omitted.
    ///
    /// - Parameter id: skips the tokens up to this ID among those that expire exactly at `time`.
    package func tokensByExpiry(from time: Int64, afterID id: String = "") -> AnySequence<NamedTokenRecord> {
        namedTokens.records(.expiry, from: time, afterID: id)
    }

    /// False if no stored token has this name or subject. This costs much less than building an empty list.
    package func mayHaveTokens(withNameOrSubject text: String) -> Bool {
        let rank: Int64 = TokenIndex.rank(text)
        return namedTokens.has(.name, in: rank...rank) || namedTokens.has(.subject, in: rank...rank)
    }

    /// In the order of `tokensByCreation`.
    package func tokens(
        withNameOrID text: String, after last: NamedTokenRecord? = nil
    ) -> AnySequence<NamedTokenRecord> {
        let named = AnySequence(candidates(in: .name, for: text, after: last).lazy.filter { $0.name == text })
        // The token with this ID is added, unless its name already matches or it was on an earlier page.
        guard let withID: NamedTokenRecord = namedTokens[text], withID.name != text else { return named }
        if let last, !last.precedes(withID) { return named }
        return AnySequence { MergedSequence([named, AnySequence([withID])]) { $0.precedes($1) } }
    }

    /// In the order of `tokensByCreation`.
    package func tokens(
        ofSubject subject: String, after last: NamedTokenRecord? = nil, newestFirst: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        let tokens = candidates(in: .subject, for: subject, after: last, newestFirst: newestFirst)
        return AnySequence(tokens.lazy.filter { $0.subject == subject })
    }

    /// The stored tokens that were issued through these roles, in the order of `tokensByCreation`.
    package func tokens(
        issuedThrough roleIDs: [String], after last: NamedTokenRecord? = nil, newestFirst: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        let lists: [AnySequence<NamedTokenRecord>] = roleIDs.map { id in
            let tokens = candidates(in: .role, for: id, after: last, newestFirst: newestFirst)
            return AnySequence(tokens.lazy.filter { $0.roleID == id })
        }
        return AnySequence { MergedSequence(lists) { newestFirst ? $1.precedes($0) : $0.precedes($1) } }
    }

    /// The stored tokens that are bound to this certificate.
    package func tokens(boundTo fingerprint: String) -> [NamedTokenRecord] {
        candidates(in: .certificate, for: fingerprint, after: nil).filter { $0.certificateFingerprint == fingerprint }
    }

    /// The stored tokens that are not API keys and whose status index is in the range.
    package func signedTokens(withStatusIndexIn range: Range<Int64> = 0..<Int64.max) -> AnySequence<NamedTokenRecord> {
        namedTokens.records(.statusIndex, in: ClosedRange(range))
    }

    /// The API keys that have a secret with these last characters, in the order of `tokensByCreation`.
    package func apiKeys(
        endingIn text: String, after last: NamedTokenRecord?, newestFirst: Bool
    ) -> AnySequence<NamedTokenRecord> {
        candidates(in: .lastFour, for: text, after: last, newestFirst: newestFirst)
    }

    /// The stored tokens that have the admin scope.
    package var administratorTokens: AnySequence<NamedTokenRecord> { namedTokens.records(.administrators) }

    /// One stored token for each combination of a creator and the principals of a trace, in no particular order.
    package var oneTokenOfEachIssuer: [NamedTokenRecord] { namedTokens.firstOfEachRank(.issuer) }

    /// The stored tokens that have the same creator and the same principals as this one.
    package func tokens(withIssuerOf token: NamedTokenRecord) -> AnySequence<NamedTokenRecord> {
        let rank: Int64 = TokenIndex.issuerRank(of: token)
        return namedTokens.records(.issuer, in: rank...rank)
    }

    /// The tokens whose indexed value has the same hash as `text`. Different values can share a hash.
    private func candidates(
        in index: TokenIndex, for text: String, after last: NamedTokenRecord?, newestFirst: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        let rank: Int64 = TokenIndex.rank(text)
        return namedTokens.records(index, in: rank...rank, after: last, isDescending: newestFirst)
    }
}

extension NamedTokenRecord {
    fileprivate func precedes(_ other: NamedTokenRecord) -> Bool { (createdAt, id) < (other.createdAt, other.id) }
}
