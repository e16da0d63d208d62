extension Step {
    /// Whether the secret of a join token or an enrollment token can be stored with the token.
    ///
    /// This is false if the secret was encrypted with a previous data key. The token then cannot be displayed, but is
    /// still valid.
    func canStore(sealedSecret: [UInt8]?) -> Bool {
        guard let sealedSecret else { return true }
        return (try? checkSealing(sealedSecret)) != nil
    }
}
