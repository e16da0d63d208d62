import JOSE

extension SettingsChange {
    /// Checks the values without a cluster. A setting that the change does not contain counts with its default value.
    package func checkValues() throws(CommandRefusal) {
        let settings: ClusterSettings = try applied(to: ClusterSettings())
        guard let issuer = values[.issuer] else { return }
        try ClusterSetting.issuer.bounds.check(issuer, "settings.issuer", in: settings)
    }
}
