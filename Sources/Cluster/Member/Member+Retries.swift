package import TrustStore

extension Member {
    /// The result of a successful request with one of these IDs that was committed before this call, if the cluster
    /// still remembers one. This member's view then contains its change.
    package func committedResult(ofAny requestIDs: [RequestID], timeout: Duration) async throws(ProposeError)
        -> CommandResult?
    {
        try await readBarrier(timeout: timeout)
        let found: CommandResult? = await driver.ask { core, _ in requestIDs.compactMap(core.result(of:)).first }
        if let found { try await waitUntilApplied(found.index, timeout: timeout) }
        return found
    }
}
