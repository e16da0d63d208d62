import Bodies
import JOSE

extension Body<ChangeEffectFields> {
    /// Throws if the member reported that another one may not enforce the change.
    func requireEverywhere(_ change: String) throws(CommandFailure) {
        guard self.effectiveEverywhere == false else { return }
        let names: [String] = (self.members ?? []).filter { ["unknown", "waiting"].contains($0.reason) }.map(\.name)
        let members = names.isEmpty ? "some members" : Table.cell(.strings(names))
        throw .refused(
            "the \(change) is committed, but \(members) may not enforce it yet; check `credence cluster status` and `credence doctor`"
        )
    }

    /// For a command whose exit code does not depend on the other members.
    func warnUnlessEverywhere(_ change: String) {
        do throws(CommandFailure) {
            try requireEverywhere(change)
        } catch {
            Terminal.error("WARNING: \(error.message)")
        }
    }
}

extension Body<RotationResultFields> {
    /// Prints when the previous secrets expire. Call this after printing the new secret, which must not be lost if this
    /// method throws.
    func report() throws(CommandFailure) {
        let secrets: [Body<PreviousSecretFields>] = self.previousSecrets ?? []
        for secret in secrets {
            let name: String =
                secret.lastFour.map { "The previous secret that ends in \(Table.printable($0))" } ?? "A previous secret"
            let use: String = secret.lastUsedOn.map { " It was last used on \(Table.printable($0))." } ?? ""
            Terminal.error("\(name) expires at \(Table.cell(secret[\.expiresAt])).\(use)")
        }
        // The command fails only if the previous secrets should stop working immediately.
        guard secrets.isEmpty else { return self.effect.warnUnlessEverywhere("rotation") }
        try self.effect.requireEverywhere("rotation")
        Terminal.error("Every member rejects all previous secrets.")
    }
}
