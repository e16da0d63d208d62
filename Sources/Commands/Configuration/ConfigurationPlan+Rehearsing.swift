import JOSE

extension ConfigurationPlan {
    private struct Rehearsed {
        let plan: ConfigurationPlan
        /// The resources on which the caller's access would depend afterwards. Nil if no member predicted that.
        var sources: JSON?
    }

    /// Plans the changes for a cluster, and lets a member check them. A dry run and a real run both start here, so they agree.
    ///
    /// - Parameter path: The name of the file in messages.
    static func rehearsed(_ file: TrustConfiguration, named path: String, at remote: Remote, prunes: Bool, now: Int64)
        async throws(CommandFailure) -> ConfigurationPlan
    {
        var cluster = try await ClusterConfiguration(reading: remote, now: now)
        let first = try await rehearsed(file, named: path, for: cluster, at: remote, prunes: prunes, now: now)
        guard prunes, let sources = first.sources, cluster.caller.stopsDependingOnAuthority(with: sources) else {
            return first.plan
        }
        // The file gives the caller another credential. A second run would remove the previous CA, so this run does.
        cluster.caller = CallerAccess(sources)
        return try await rehearsed(file, named: path, for: cluster, at: remote, prunes: prunes, now: now).plan
    }

    private static func rehearsed(
        _ file: TrustConfiguration, named path: String, for cluster: ClusterConfiguration, at remote: Remote,
        prunes: Bool, now: Int64
    ) async throws(CommandFailure) -> Rehearsed {
        var plan: ConfigurationPlan
        do throws(ConfigurationProblems) {
            plan = try ConfigurationPlan(file, for: cluster, prunes: prunes, now: now)
        } catch {
            throw error.failure(in: path, status: error.all.allSatisfy(\.isDrift) ? .drift : .refused)
        }
        guard !plan.changes.isEmpty else { return Rehearsed(plan: plan) }
        let rehearsal = try await PlanRehearsal(of: plan.changes, at: remote)
        do throws(ConfigurationProblems) {
            try plan.adopt(rehearsal)
        } catch {
            throw error.failure(in: path, status: .refused)
        }
        guard case .done(_, let sources, _, _) = rehearsal else { return Rehearsed(plan: plan) }
        return Rehearsed(plan: plan, sources: sources)
    }
}
