import Bodies
import JOSE

extension Body<ChangeEffectFields> {
    /// Throws if the member reported that another one may not enforce the change.
    func requireEverywhere(_ change: String) throws(CommandFailure) {
        guard self.effectiveEverywhere == false else { return }
        let names: [String] = (self.members ?? []).filter { $0.reason == "unknown" }.map(\.name)
        let members = names.isEmpty ? "some members" : Table.cell(.strings(names))
        throw .refused(
            "the \(change) is committed, but \(members) may not enforce it yet; check `credence cluster status` and `credence doctor`"
        )
    }
}

extension Body<RotationResultFields> {
    /// Prints when the previous secrets expire. Call this after printing the new secret, which must not be lost if this
    /// method throws.
    func report() throws(CommandFailure) {
        guard let secrets: [Body<PreviousSecretFields>] = self.previousSecrets else {
            return Terminal.error("This member is too old to report when the previous secrets expire.")
        }
        for secret in secrets {
            let name: String =
                secret.lastFour.map { "The previous secret that ends in \(Table.printable($0))" } ?? "A previous secret"
            let use: String = secret.lastUsedOn.map { " It was last used on \(Table.printable($0))." } ?? ""
            Terminal.error("\(name) expires at \(Table.cell(secret[\.expiresAt])).\(use)")
        }
        do throws(CommandFailure) {
            try self.effect.requireEverywhere("rotation")
        } catch {
            // The command fails only if the previous secrets should stop working immediately.
            guard !secrets.isEmpty else { throw error }
            Terminal.error("WARNING: \(error.message)")
        }
        if secrets.isEmpty { Terminal.error("Every member rejects all previous secrets.") }
    }
}
