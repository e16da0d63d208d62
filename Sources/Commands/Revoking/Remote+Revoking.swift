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

    /// The plan of a request that matches nothing. Nil if it matches something, even a secret outside the caller's role.
    func emptyPlan(of request: Body<RevokeRequestFields>) async throws(CommandFailure) -> Body<RevokeResultFields>? {
        do throws(CommandFailure) {
            let plan: Body<RevokeResultFields> = try await plan(request)
            return plan.outcome == .noMatch ? plan : nil
        } catch {
            guard error.code == .roleForbids else { throw error }
            return nil
        }
    }

    func rehearse(_ request: Body<RehearsalRequestFields>) async throws(CommandFailure) -> Body<RehearsalFields> {
        try await postLong(PlanRehearsal.path, request.object).decoded(as: RehearsalFields.self)
    }

    /// Only an administrator may plan the revocation of descendants.
    func isAdministrator(planning request: Body<RevokeRequestFields>) async throws(CommandFailure) -> Bool {
        var probe: Body<RevokeRequestFields> = request
        probe.withDescendants = true
        do throws(CommandFailure) {
            _ = try await plan(probe)
            return true
        } catch {
            guard error.code == .missingScope else { throw error }
            return false
        }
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
