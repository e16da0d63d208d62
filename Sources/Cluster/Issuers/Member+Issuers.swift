extension Member {
    /// Has the leader ask an issuer whether it has a key that nobody here knows. Who verifies does not wait for that.
    package func wantKeys(of issuer: String) { _ = driver.fetches.keyRefresh(for: issuer) }

    /// The same, for who can wait: returns when this member knows what has come of it.
    ///
    /// - Throws: when it cannot find out, which says nothing of the token.
    package func refreshedKeys(of issuer: String) async throws(ProposeError) {
        try await driver.fetches.keyRefresh(for: issuer)?.value.get()
    }
}
