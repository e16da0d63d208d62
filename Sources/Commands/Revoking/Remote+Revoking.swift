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
}
