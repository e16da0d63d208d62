import Bodies

extension Remote {
    func revoke(_ request: Body<RevokeRequestFields>) async throws(CommandFailure) -> Body<RevokeResultFields> {
        try await postLong("/1.0/revoke", request.object).decoded(as: RevokeResultFields.self)
    }

    /// Sends the request as a dry run, which changes nothing.
    func plan(_ request: Body<RevokeRequestFields>) async throws(CommandFailure) -> Body<RevokeResultFields> {
        var dryRun: Body<RevokeRequestFields> = request
        dryRun.dryRun = true
        return try await revoke(dryRun)
    }

    /// The credentials of one kind that a text identifies. Nil if the member runs a version before 0.4.0.
    func matches(of text: String, kind: String) async throws(CommandFailure) -> [Body<CredentialMatchFields>]? {
        do throws(CommandFailure) {
            return try await plan(
                Body {
                    $0.text = text
                    $0.kind = kind
                }
            ).matches
        } catch {
            guard error.code == .unknownRoute else { throw error }
            return nil
        }
    }
}
