extension Member {
    /// Asks the leader to refetch an issuer's keys because a token has an unknown key. Does not wait for the result.
    package func wantKeys(of issuer: String) { _ = driver.fetches.keyRefresh(for: issuer) }

    /// Like `wantKeys`, but returns once this member knows the result of the fetch.
    ///
    /// - Throws: If the result cannot be determined. That does not mean that the token is invalid.
    package func refreshedKeys(of issuer: String) async throws(ProposeError) {
        try await driver.fetches.keyRefresh(for: issuer)?.value.get()
    }
}
