// The lists that the indexes of stored tokens provide. The sequences are lazy.

extension TrustState {
    /// Stored tokens, sorted by creation time and then by ID.
    package func tokensByCreation(after last: NamedTokenRecord? = nil, newestFirst: Bool = false) -> AnySequence<
        NamedTokenRecord
    > {
        namedTokens.records(.creation, after: last, isDescending: newestFirst)
    }

    /// Stored tokens that expire after `time`, sorted by expiry time and then by ID. Keys without an expiry are omitted.
    package func tokensByExpiry(after time: Int64) -> AnySequence<NamedTokenRecord> {
        namedTokens.records(.expiry, in: min(time, .max - 1) + 1 ... .max)
    }

    /// False if no stored token has this name or subject. This costs much less than building an empty list.
    package func mayHaveTokens(withNameOrSubject text: String) -> Bool {
        let rank: Int64 = TokenIndex.rank(text)
        return namedTokens.has(.name, in: rank...rank) || namedTokens.has(.subject, in: rank...rank)
    }

    /// In the order of `tokensByCreation`.
    package func tokens(withNameOrID text: String, after last: NamedTokenRecord? = nil) -> AnySequence<NamedTokenRecord>
    {
        let named = AnySequence(tokens(.name, text, after: last).lazy.filter { $0.name == text })
        guard let token: NamedTokenRecord = namedTokens[text], token.name != text, last?.precedes(token) ?? true else {
            return named
        }
        return AnySequence { MergedSequence([named, AnySequence([token])]) { $0.precedes($1) } }
    }

    /// In the order of `tokensByCreation`.
    package func tokens(ofSubject subject: String, after last: NamedTokenRecord? = nil, newestFirst: Bool = false)
        -> AnySequence<NamedTokenRecord>
    {
        AnySequence(
            tokens(.subject, subject, after: last, newestFirst).lazy.filter { $0.subject == subject })
    }

    /// The stored tokens that were issued through these roles, in the order of `tokensByCreation`.
    package func tokens(issuedThrough roleIDs: [String], after last: NamedTokenRecord? = nil, newestFirst: Bool = false)
        -> AnySequence<NamedTokenRecord>
    {
        let lists: [AnySequence<NamedTokenRecord>] = roleIDs.map { id in
            AnySequence(tokens(.role, id, after: last, newestFirst).lazy.filter { $0.roleID == id })
        }
        return AnySequence { MergedSequence(lists) { newestFirst ? $1.precedes($0) : $0.precedes($1) } }
    }

    package func tokens(boundTo fingerprint: String) -> [NamedTokenRecord] {
        tokens(.certificate, fingerprint, after: nil).filter {
            $0.certificateFingerprint == fingerprint
        }
    }

    /// The stored tokens that are not API keys and whose status index is in the range.
    package func signedTokens(withStatusIndexIn range: Range<Int64> = 0..<Int64.max) -> AnySequence<NamedTokenRecord> {
        namedTokens.records(.statusIndex, in: ClosedRange(range))
    }

    /// The API keys that have a secret with these last characters, in the order of `tokensByCreation`.
    package func apiKeys(endingIn text: String, after last: NamedTokenRecord?, newestFirst: Bool) -> AnySequence<
        NamedTokenRecord
    > {
        tokens(.lastFour, text, after: last, newestFirst)
    }

    package var administratorTokens: AnySequence<NamedTokenRecord> { namedTokens.records(.administrators) }

    /// One stored token for each combination of a creator and the principals of a trace, in no particular order.
    package var oneTokenOfEachIssuer: [NamedTokenRecord] { namedTokens.firstOfEachRank(.issuer) }

    /// The stored tokens that have the same creator and the same principals as this one.
    package func tokens(withIssuerOf token: NamedTokenRecord) -> AnySequence<NamedTokenRecord> {
        let rank: Int64 = TokenIndex.issuerRank(of: token)
        return namedTokens.records(.issuer, in: rank...rank)
    }

    private func tokens(
        _ index: TokenIndex, _ text: String, after last: NamedTokenRecord?,
        _ newestFirst: Bool = false
    ) -> AnySequence<NamedTokenRecord> {
        let rank: Int64 = TokenIndex.rank(text)
        return namedTokens.records(index, in: rank...rank, after: last, isDescending: newestFirst)
    }
}

extension NamedTokenRecord {
    fileprivate func precedes(_ other: NamedTokenRecord) -> Bool { (createdAt, id) < (other.createdAt, other.id) }
}
